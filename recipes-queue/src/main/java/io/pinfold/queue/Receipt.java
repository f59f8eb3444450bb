package io.pinfold.queue;

/**
 * The result of a successful put. Immutable.
 *
 * @param id the unique id of the item; for a duplicate the id of the existing item
 * @param duplicate whether nothing was put, because an item with the same dedup key is in the queue, or because
 *     another item has won against {@link WorkQueue#replace} or {@link WorkQueue#putUnlessWaiting}
 */
public record Receipt(String id, boolean duplicate) {}
