package io.pinfold.console.history;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A change of the leader, the members, the configuration or the alarms, as this member saw it. Immutable.
 *
 * @param atMillis when, by the clock of this member
 * @param kind what happened
 * @param member the new leader, or the member that it is about; 0 for none
 * @param epoch the epoch of a leader; otherwise 0
 * @param gapMillis for how long this member knew no leader before a new one; negative if that is not known
 * @param detail the reason, or what changed, as a part of a sentence; may be empty
 */
public record Event(long atMillis, Kind kind, int member, long epoch, long gapMillis, String detail) {
    /** Events of one lane do not push those of another out of the file. */
    public enum Lane {
        LEADER,
        MEMBERS,
        CONFIGURATION,
        ALARMS
    }

    /** What happened. */
    public enum Kind {
        /** The former leader chose the new one. */
        HAND_OVER('h', Lane.LEADER),
        /** The leader was lost, and the members elected one. */
        FAILURE('f', Lane.LEADER),
        /** The members elected a leader before this one had known any. */
        START('s', Lane.LEADER),
        /** This member did not see how the leader was elected. */
        UNKNOWN('u', Lane.LEADER),
        /** This member had lost its leader, and found the same one again. */
        SAME_LEADER('r', Lane.LEADER),
        NO_LEADER('n', Lane.LEADER),
        MEMBER_STARTED('S', Lane.MEMBERS),
        MEMBER_DOWN('D', Lane.MEMBERS),
        MEMBER_UP('U', Lane.MEMBERS),
        MEMBERSHIP('M', Lane.CONFIGURATION),
        SETTINGS('C', Lane.CONFIGURATION),
        ALARM_RAISED('A', Lane.ALARMS),
        ALARM_CLEARED('a', Lane.ALARMS);

        private final byte code;
        private final Lane lane;

        Kind(char code, Lane lane) {
            this.code = (byte) code;
            this.lane = lane;
        }

        /** {@return the lane of such events} */
        public Lane lane() {
            return lane;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** {@return an event that is not about a leader} */
    public static Event of(long atMillis, Kind kind, int member, String detail) {
        return new Event(atMillis, kind, member, 0, -1, detail);
    }

    /** {@return the event as a sentence without its full stop} */
    public String sentence() {
        String who = "Member " + member;
        String gap = gapMillis < 0 ? "" : String.format(Locale.ROOT, "; %,d ms without a leader", gapMillis);
        return switch (kind) {
            case HAND_OVER -> who + " leads after a planned hand-over" + gap;
            case FAILURE -> who + " leads after a failure: " + detail + gap;
            case START -> who + " leads, elected after this member started";
            case UNKNOWN -> who + " leads; whether that was planned is unknown: " + detail;
            case SAME_LEADER -> who + " still leads, and this member follows it again" + gap;
            case NO_LEADER -> "This member has no leader" + (detail.isEmpty() ? "" : ": " + detail);
            case MEMBER_STARTED -> who + " (this one) started";
            case MEMBER_DOWN -> who + " cannot be reached";
            case MEMBER_UP -> who + " can be reached again";
            case MEMBERSHIP -> "The members changed: " + detail;
            case SETTINGS -> who + " started with a different configuration: " + detail;
            case ALARM_RAISED -> "Alarm raised: " + detail;
            case ALARM_CLEARED -> "Alarm cleared: " + detail;
        };
    }

    /** Cuts the detail if it does not fit. */
    void write(ByteBuffer out) {
        out.putLong(atMillis).put(kind.code).putInt(member).putLong(epoch).putLong(gapMillis);
        StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(detail), out, true);
    }

    /** {@return an event; null for a kind of a later version} */
    static @Nullable Event read(ByteBuffer in) {
        long atMillis = in.getLong();
        byte code = in.get();
        for (Kind kind : Kind.values()) {
            if (kind.code == code) {
                return new Event(atMillis, kind, in.getInt(), in.getLong(), in.getLong(), text(in));
            }
        }
        return null;
    }

    /** {@return the rest of a slot, without the zeros that fill it} */
    static String text(ByteBuffer in) {
        return StandardCharsets.UTF_8.decode(in).toString().replace("\0", "");
    }
}
