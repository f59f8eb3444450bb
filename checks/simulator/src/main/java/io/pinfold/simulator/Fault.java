package io.pinfold.simulator;

import java.util.Locale;
import java.util.TreeMap;

/**
 * A fault at a certain time. Immutable; can be converted to a line of text and back.
 *
 * @param atMillis the time
 * @param kind the kind of fault
 * @param member the affected member; {@link #LEADER} for the leader at that time, {@link #NEXT_LEADER} for the member
 *     that is elected next. In that case the fault occurs {@code detail} milliseconds after the election
 * @param other the other affected member, if any
 * @param forMillis the duration
 * @param detail additional data, depending on the kind
 */
public record Fault(long atMillis, Kind kind, int member, int other, long forMillis, int detail) {
    /** The leader at the time of the fault. */
    public static final int LEADER = 0;
    /** The member that is elected next. */
    public static final int NEXT_LEADER = -1;

    /** The kinds of faults. */
    public enum Kind {
        /** The process ends, and is restarted later. */
        KILL,
        /** The machine has a power failure; its connections stay half open. */
        POWER,
        /** Like POWER, but during a disk operation, after {@code detail} others. */
        POWER_IN_CALL,
        /** No traffic from one member to another. */
        CUT,
        /** No traffic between two members. */
        PART,
        /** No traffic between a member and all others. */
        ISOLATE,
        /** Two groups are connected only through one member. */
        BRIDGE,
        /** A connection between two members breaks. */
        DROP,
        /** All network delays grow by the factor {@code detail}. */
        SLOW_NET,
        /** The process is suspended. */
        PAUSE,
        /** The wall clock jumps by {@code detail} minutes. */
        WALL,
        /** The disk is slow. */
        SLOW_DISK,
        /** The next fsync fails. */
        FAIL_FORCE,
        /** The disk is full. */
        FULL_DISK,
        /** A bit of a file is flipped. */
        ROT,
        /** The member restarts with an empty directory. */
        WIPE,
        /** All members have a power failure. A majority restarts with empty directories, the others only later. */
        DISASTER,
        /** The connections of all clients to the member break. */
        CLIENTS,
        /** The leader transfers its leadership. */
        HAND_OVER,
        /** The voters become those whose bits are set in {@code detail}. */
        RECONFIGURE,
        /** A sector of a file becomes unreadable. */
        BAD_SECTOR,
        /** The member restarts with the directory that it had before an empty one. */
        FORMER_DISK,

        // Tasks of operators, who do one after the other.
        /** All members restart, one after the other. */
        ROLLING_RESTART,
        /** All machines that never were members are added by configuration files. */
        ADD_LISTED,
        /** A member is added by reconfig, with an empty directory. */
        ADD,
        /** A member is removed by reconfig. */
        REMOVE,
        /** A member gets an empty disk. */
        NEW_DISK,
        /** A member's directory is copied. */
        COPY_DISK,
        /** A member's directory is replaced by its last copy. */
        OLD_COPY,
        /** A member's disk is damaged. */
        DAMAGED_DISK,

        // Mistakes of operators.
        /** A member restarts with a configuration file that lists the first members. */
        OLD_FILE,
        /** Two members get the number of each other. */
        WRONG_NUMBER,
        /** A member gets a copy of the directory of another one. */
        COPIED_DISK,
        /** Two members get empty disks, the second one before the first one is ready. */
        HASTY_DISK,

        // Tasks and mistakes that only edit the configuration files.
        /** Two members, or one, are deleted from all files, if three remain. */
        REMOVE_LISTED,
        /** All files list a machine that is no member instead of a member. */
        REPLACE_LISTED,
        /** All files list a member with another host. */
        MOVE_LISTED,
        /** The file of one member lacks another member. */
        FILE_TYPO,
        /** All files list an unusable host for every member, or for one if the detail is odd. */
        WRONG_HOSTS;

        boolean isTask() {
            return compareTo(ROLLING_RESTART) >= 0;
        }

        boolean isEdit() {
            return compareTo(REMOVE_LISTED) >= 0;
        }
    }

    Fault at(long millis) {
        return new Fault(millis, kind, member, other, forMillis, detail);
    }

    Fault lasting(long millis) {
        return new Fault(atMillis, kind, member, other, millis, detail);
    }

    /** {@return the text for {@link #parse}} */
    public String line() {
        return "at=" + atMillis + " " + kind.name().toLowerCase(Locale.ROOT) + " member=" + member + " other=" + other
                + " for=" + forMillis + " detail=" + detail;
    }

    /**
     * {@return the fault of a line}
     *
     * @param line the result of {@link #line}
     */
    public static Fault parse(String line) {
        TreeMap<String, Long> numbers = new TreeMap<>();
        Kind kind = null;
        for (String word : line.trim().split(" +")) {
            int equals = word.indexOf('=');
            if (equals < 0) {
                kind = Kind.valueOf(word.toUpperCase(Locale.ROOT));
            } else {
                numbers.put(word.substring(0, equals), Long.valueOf(word.substring(equals + 1)));
            }
        }
        if (kind == null) {
            throw new IllegalArgumentException("The line is not a fault: " + line);
        }
        return new Fault(
                number(numbers, "at"),
                kind,
                (int) number(numbers, "member"),
                (int) number(numbers, "other"),
                number(numbers, "for"),
                (int) number(numbers, "detail"));
    }

    private static long number(TreeMap<String, Long> numbers, String name) {
        return numbers.getOrDefault(name, 0L);
    }
}
