package io.pinfold.queue;

import java.util.BitSet;
import java.util.Optional;

/**
 * Parses the name of an {@link Item}. Every consumer parses every name in a backlog, and a regular expression would be
 * its largest single cost. Stateless.
 */
final class ItemNameParser {
    private static final BitSet DIGITS = setOf("0123456789");
    private static final BitSet HEX_DIGITS = setOf("0123456789abcdef");
    private static final BitSet GUID = setOf("0123456789abcdef-");
    private static final BitSet KEY = setOf("0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-");

    private ItemNameParser() {}

    /** {@return the item of a znode; empty for other names} */
    static Optional<Item> parse(int bucket, String name) {
        String[] fields = name.split("\\.", -1);
        if (fields.length != 5) {
            return Optional.empty();
        }
        String priority = fields[0];
        String due = fields[1];
        String key = fields[2].equals(Item.NO_KEY) ? Item.NO_KEY : fields[2]; // saves a string for each item
        String id = fields[3];
        String sequence = fields[4];
        if (!matches(priority, DIGITS, 3, 3)
                || !isTime(due)
                || !isKeyToken(key)
                || !matches(id, GUID, 36, 36)
                || !isSequence(sequence)) {
            return Optional.empty();
        }
        return Optional.of(new Item(
                bucket,
                Integer.parseInt(priority),
                Long.parseLong(due, 16),
                key,
                id,
                Integer.parseInt(sequence),
                name));
    }

    private static boolean isTime(String field) {
        return field.equals("0") || (!field.startsWith("0") && matches(field, HEX_DIGITS, 1, 15));
    }

    private static boolean isKeyToken(String field) {
        boolean hasPrefix = field.startsWith("=") || field.startsWith("~");
        return hasPrefix ? matches(field.substring(1), KEY, 1, 64) : field.equals(Item.NO_KEY);
    }

    private static boolean isSequence(String field) {
        return matches(field, DIGITS, 10, 10) && Long.parseLong(field) <= Integer.MAX_VALUE;
    }

    private static boolean matches(String field, BitSet characters, int minLength, int maxLength) {
        for (int i = 0; i < field.length(); i++) {
            if (!characters.get(field.charAt(i))) {
                return false;
            }
        }
        return field.length() >= minLength && field.length() <= maxLength;
    }

    private static BitSet setOf(String characters) {
        return characters.chars().collect(BitSet::new, BitSet::set, BitSet::or);
    }
}
