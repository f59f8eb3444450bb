package io.pinfold.queue;

import java.util.Comparator;
import java.util.Locale;

/**
 * The parsed name of an item's znode: {@code PRIORITY.DUE.KEY.ID.SEQUENCE}. Immutable.
 *
 * @param bucket the number of its directory
 * @param priority the priority; smaller numbers come first
 * @param due the time when it may be delivered, in milliseconds since 1970 by the leader's clock; 0 for at once
 * @param keyToken see {@link KeyToken}; {@value #NO_KEY} for none
 * @param id the GUID
 * @param sequence the sequence number within the bucket
 * @param name the complete name
 */
record Item(int bucket, int priority, long due, String keyToken, String id, int sequence, String name) {
    static final String NO_KEY = "_";

    // A consumer may have to sort all items, so these avoid chains of comparators.

    /** The order of the puts. */
    static final Comparator<Item> BY_ARRIVAL = Item::compareArrival;
    /** The order of delivery. */
    static final Comparator<Item> BY_PRIORITY =
            (a, b) -> a.priority == b.priority ? a.compareArrival(b) : Integer.compare(a.priority, b.priority);
    /** The order in which items become due. */
    static final Comparator<Item> BY_DUE = Comparator.comparingLong(Item::due).thenComparing(BY_ARRIVAL);

    /** {@return the name for the creation, to which the server appends the sequence} */
    static String request(int priority, long due, String keyToken, String id) {
        return String.format(Locale.ROOT, "%03d.%s.%s.%s.", priority, Long.toHexString(due), keyToken, id);
    }

    private int compareArrival(Item other) {
        if (bucket != other.bucket) {
            return Integer.compare(bucket, other.bucket);
        }
        return sequence == other.sequence ? name.compareTo(other.name) : Integer.compare(sequence, other.sequence);
    }

    boolean hasKey() {
        return !keyToken.equals(NO_KEY);
    }

    /**
     * {@return the name of the marker that excludes other consumers: one for each item, or one for all items of a key}
     */
    String marker() {
        return hasKey() ? keyToken : id;
    }
}
