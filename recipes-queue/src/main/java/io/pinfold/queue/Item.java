package io.pinfold.queue;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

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

    // Each consumer parses and sorts all items, so this class avoids chains of comparators and most regular
    // expressions.

    /** The order of the puts. */
    static final Comparator<Item> BY_ARRIVAL = Item::compareArrival;
    /** The order of delivery. */
    static final Comparator<Item> BY_PRIORITY =
            (a, b) -> a.priority == b.priority ? a.compareArrival(b) : Integer.compare(a.priority, b.priority);
    /** The order in which items become due. */
    static final Comparator<Item> BY_DUE = Comparator.comparingLong(Item::due).thenComparing(BY_ARRIVAL);

    private static final Pattern KEY = Pattern.compile("[=~][\\w-]{1,64}");
    private static final String DIGITS = "0123456789";
    private static final int HEX = 16;

    /** {@return the name for the creation, to which the server appends the sequence} */
    static String request(int priority, long due, String keyToken, String id) {
        return String.format(Locale.ROOT, "%03d.%s.%s.%s.", priority, Long.toHexString(due), keyToken, id);
    }

    /** {@return the item of a znode; empty for other names} */
    static Optional<Item> parse(int bucket, String name) {
        String[] parts = name.split("\\.", -1);
        boolean isItem = parts.length == 5
                && consistsOf(parts[0], DIGITS, 3, 3)
                && (parts[1].equals("0") || consistsOf(parts[1], DIGITS + "abcdef", 1, 15) && parts[1].charAt(0) != '0')
                && (parts[2].equals(NO_KEY) || KEY.matcher(parts[2]).matches())
                && consistsOf(parts[3], DIGITS + "abcdef-", 36, 36)
                && consistsOf(parts[4], DIGITS, 10, 10)
                && Long.parseLong(parts[4]) <= Integer.MAX_VALUE;
        if (!isItem) {
            return Optional.empty();
        }
        int priority = Integer.parseInt(parts[0]);
        long due = Long.parseLong(parts[1], HEX);
        return Optional.of(new Item(bucket, priority, due, parts[2], parts[3], Integer.parseInt(parts[4]), name));
    }

    private static boolean consistsOf(String text, String alphabet, int minLength, int maxLength) {
        int end = 0;
        while (end < text.length() && alphabet.indexOf(text.charAt(end)) >= 0) {
            end++;
        }
        return end == text.length() && minLength <= end && end <= maxLength;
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
