/**
 * A consumer's copy of a queue, and its choice of the next item. Begin with {@link io.pinfold.queue.source.ItemSource}.
 * This package is not exported, and depends on no other package of the queue than {@code format}.
 */
@NullMarked
package io.pinfold.queue.source;

import org.jspecify.annotations.NullMarked;
