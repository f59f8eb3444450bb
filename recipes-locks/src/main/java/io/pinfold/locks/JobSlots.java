package io.pinfold.locks;

import io.pinfold.client.Blocking;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.Period;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;

/** Divides time into numbered slots, one for each run of a job. Immutable. */
interface JobSlots {
    /** {@return the number of the slot that contains a time} */
    long slotAt(Instant time);

    /** {@return the beginning of a slot} */
    Instant beginOf(long slot);

    /** {@return the time by which a record identifies a slot} Every release must find that time in the same slot. */
    default Instant recordedBeginOf(long slot) {
        return beginOf(slot);
    }

    /** {@return whether a new job has to wait for slot 0 at this time} */
    default boolean isBeforeStart(Instant time) {
        return false;
    }

    /**
     * Slots of a fixed length.
     *
     * @param length the length of a slot, at least a millisecond; treated as a century if it is longer
     * @param offset the beginning of slot 0, after 1970-01-01T00:00Z
     */
    record Fixed(Duration length, Duration offset) implements JobSlots {
        private static final long NANOS_PER_MILLI = 1_000_000;

        public Fixed {
            if (length.compareTo(Duration.ofMillis(1)) < 0) {
                throw new IllegalArgumentException("A period must last at least 1 ms, not " + length);
            }
        }

        @Override
        public long slotAt(Instant time) {
            return Math.floorDiv(time.toEpochMilli() - offset.toMillis(), millis());
        }

        @Override
        public Instant beginOf(long slot) {
            return Instant.ofEpochMilli(Math.addExact(Math.multiplyExact(slot, millis()), offset.toMillis()));
        }

        private long millis() {
            return Blocking.toNanos(length) / NANOS_PER_MILLI;
        }

        @Override
        public String toString() {
            return length.toString();
        }
    }

    /**
     * Slots that follow the calendar of a time zone: a day may have 23 or 25 hours.
     *
     * @param length days, months or years
     * @param first the beginning of slot 0
     */
    record Calendar(Period length, ZonedDateTime first) implements JobSlots {
        public Calendar {
            if (length.isNegative() || length.isZero()) {
                throw new IllegalArgumentException("A period must be positive, not " + length);
            }
        }

        @Override
        public long slotAt(Instant time) {
            long averageSeconds =
                    length.toTotalMonths() * ChronoUnit.MONTHS.getDuration().toSeconds()
                            + length.getDays() * ChronoUnit.DAYS.getDuration().toSeconds();
            long slot = Math.floorDiv(time.getEpochSecond() - first.toEpochSecond(), averageSeconds);
            while (beginOf(slot).isAfter(time)) {
                slot--;
            }
            while (!beginOf(slot + 1).isAfter(time)) {
                slot++;
            }
            return slot;
        }

        /** If the clock skips a slot's time of day, the slot begins at the end of that gap, when schedulers run what they have missed. */
        @Override
        public Instant beginOf(long slot) {
            LocalDateTime local = first.toLocalDateTime().plus(length.multipliedBy(Math.toIntExact(slot)));
            ZoneOffsetTransition change = first.getZone().getRules().getTransition(local);
            return change != null && change.isGap() ? change.getInstant() : recordedBeginOf(slot);
        }

        /** Before 4.0.0, a gap delayed a slot by its whole length, so those releases would take its true beginning for the previous slot. */
        @Override
        public Instant recordedBeginOf(long slot) {
            return first.plus(length.multipliedBy(Math.toIntExact(slot)))
                    .withEarlierOffsetAtOverlap() // the end of daylight saving time repeats an hour
                    .toInstant();
        }

        @Override
        public boolean isBeforeStart(Instant time) {
            return time.isBefore(beginOf(0));
        }

        @Override
        public String toString() {
            return length + " from " + first;
        }
    }
}
