package io.pinfold.framework;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The names of the znodes in one queue: {@code _c_GUID-MARKERsequence}, Apache Curator's layout. Immutable.
 *
 * <p>A name belongs to the queue if it consists of the marker and a sequence, with or without the guard before it. All
 * other children of the directory are ignored, such as {@code block-0000000003}, which may be another application's
 * lock. Curator sorts those, too, by their whole name. Ignoring them cannot break exclusion: a contender that Curator
 * counts as the first is also the first among the places.
 *
 * <p>With the marker {@code lock-}, the places of kazoo's {@code Lock} for Python belong to the queue as well: {@code
 * GUID__lock__sequence}.
 *
 * <p>Sequences come from a 32-bit counter of the directory, which does not wrap around. At its end, Apache ZooKeeper
 * repeats {@link Integer#MAX_VALUE} or uses negative numbers. Such places come after all others, but their order among
 * themselves need not be that of their creation.
 *
 * @param marker the text before the sequence, such as {@code lock-}; not only digits, which would look like a part of the sequence
 */
public record PlaceNames(String marker) {
    private static final String GUARD = "_c_";
    /** The position of the version in a GUID of this library. */
    private static final int OWN_VERSION_AT = GUARD.length() + 14;

    private static final char OWN_VERSION = '8';
    private static final String LOCK = "lock-";
    private static final String KAZOOS_LOCK = "__lock__";
    /** The length of kazoo's GUIDs, which have no hyphens. */
    private static final int KAZOOS_LOCK_AT = 32;

    /**
     * Creates the names of a queue.
     *
     * @param marker the text before the sequence
     * @throws IllegalArgumentException if the marker cannot be told from the sequence: no name would belong to the queue, and each
     *     contender would be the first
     */
    public PlaceNames {
        if (marker.chars().allMatch(character -> character >= '0' && character <= '9')) {
            throw new IllegalArgumentException(
                    "Expected a marker with a non-digit character, such as \"lock-\", got \"" + marker + "\"");
        }
    }

    /**
     * {@return the name for the creation, to which the server appends the sequence}
     *
     * @param guid a GUID that is used once
     */
    public String request(String guid) {
        return GUARD + guid + '-' + marker;
    }

    /**
     * {@return whether a name contains this GUID}
     *
     * @param name a child's name
     * @param guid an identity
     */
    public boolean bears(String name, String guid) {
        return name.startsWith(GUARD + guid + '-');
    }

    /** {@return the name that contains this GUID} */
    Optional<String> find(Collection<String> names, String guid) {
        return names instanceof PlaceListing listing
                ? listing.find(GUARD + guid + '-')
                : names.stream().filter(name -> bears(name, guid)).findFirst();
    }

    /**
     * {@return whether a client of this library created a name, judging by its GUID}
     *
     * @param name a child's name
     * @see io.pinfold.client.ClientRuntime#newGuid()
     */
    public static boolean isOurs(String name) {
        return name.startsWith(GUARD) && name.length() > OWN_VERSION_AT && name.charAt(OWN_VERSION_AT) == OWN_VERSION;
    }

    /**
     * {@return the sequence in a name, or empty if the name does not belong to the queue}
     *
     * @param name a child's name
     */
    public OptionalInt sequence(String name) {
        int from = endOfMarker(name);
        if (from < 0) {
            return OptionalInt.empty();
        }
        int length = name.length() - from;
        boolean negative = length > 0 && name.charAt(from) == '-';
        // The server formats with %010d: ten characters including the sign, or eleven for the most negative numbers.
        if (length != 10 && !(negative && length == 11)) {
            return OptionalInt.empty();
        }
        long value = 0;
        for (int i = negative ? from + 1 : from; i < name.length(); i++) {
            int digit = name.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return OptionalInt.empty();
            }
            value = value * 10 + digit;
        }
        long signed = negative ? -value : value;
        return signed == (int) signed ? OptionalInt.of((int) signed) : OptionalInt.empty();
    }

    /** {@return where the sequence begins, or -1 if the name does not belong to the queue} */
    private int endOfMarker(String name) {
        int at = name.lastIndexOf(marker);
        boolean isGuarded = at > 0 && name.startsWith(GUARD) && name.charAt(at - 1) == '-';
        if (at == 0 || isGuarded) {
            return at + marker.length();
        }
        boolean isKazoos = marker.equals(LOCK) && name.startsWith(KAZOOS_LOCK, KAZOOS_LOCK_AT);
        return isKazoos ? KAZOOS_LOCK_AT + KAZOOS_LOCK.length() : -1;
    }

    /**
     * {@return whether the first name comes before the second in the queue}
     *
     * @param first a name with a sequence
     * @param second a name with a sequence
     */
    public boolean before(String first, String second) {
        int order = Integer.compareUnsigned(
                sequence(first).orElseThrow(), sequence(second).orElseThrow());
        return order != 0 ? order < 0 : first.compareTo(second) < 0;
    }

    /**
     * {@return the names that belong to the queue, in order}
     *
     * @param names the names of all children
     */
    public List<String> inOrder(Collection<String> names) {
        return names instanceof PlaceListing listing ? listing.queue(this, this::sorted) : sorted(names);
    }

    private List<String> sorted(Collection<String> names) {
        String[] places = new String[names.size()];
        // Each place's sequence, then its index: numbers are sorted much faster than objects.
        long[] keys = new long[places.length];
        int count = 0;
        for (String name : names) {
            OptionalInt sequence = sequence(name);
            if (sequence.isPresent()) {
                // Flipping the sign bit puts the negative sequences last.
                keys[count] = (long) (sequence.getAsInt() ^ Integer.MIN_VALUE) << Integer.SIZE | count;
                places[count++] = name;
            }
        }
        Arrays.sort(keys, 0, count);
        String[] order = new String[count];
        int sameFrom = 0;
        for (int i = 0; i < count; i++) {
            order[i] = places[(int) keys[i]];
            if (i + 1 == count || keys[i] >> Integer.SIZE != keys[i + 1] >> Integer.SIZE) {
                Arrays.sort(order, sameFrom, i + 1);
                sameFrom = i + 1;
            }
        }
        return List.of(order);
    }
}
