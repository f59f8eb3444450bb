package io.pinfold.internal.core;

/**
 * Marks a ranking that grants only the first lock node, and depends only on the nodes before the contender's own. Those were
 * all created earlier, so a partial listing that ends at the contender's node is enough for it.
 */
public interface AcceptsPartialListing {}
