package io.pinfold.locks;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Determines the slot of a job that is due. Immutable.
 *
 * @param slots divides time into slots
 * @param catchUp the number of missed slots before the current one that are made up for
 */
record JobSchedule(JobSlots slots, int catchUp) {
    JobSchedule {
        if (catchUp < 0) {
            throw new IllegalArgumentException("The number of missed slots must not be negative: " + catchUp);
        }
    }

    /**
     * {@return the earliest slot that is due, or empty}
     *
     * @param last the record of the last completed slot, if there is one
     * @param now the time by this process's clock
     */
    OptionalLong due(Optional<JobRecord> last, Instant now) {
        long current = slots.slotAt(now);
        if (last.isEmpty()) {
            return OptionalLong.of(current);
        }
        JobRecord record = last.get();
        if (isFromAWrongClock(record, now)) {
            return OptionalLong.of(current);
        }
        long next = Math.max(slotOf(record) + 1, current - catchUp);
        return next <= current ? OptionalLong.of(next) : OptionalLong.empty();
    }

    /** {@return whether a record is more than a slot ahead of a clock} Smaller differences are normal. */
    boolean isAhead(JobRecord record, Instant time) {
        return slotOf(record) > slots.slotAt(time) + 1;
    }

    /**
     * {@return whether a later slot was completed by a process whose clock was ahead} The server's clock at that time
     * decides, because this process's clock may be behind instead.
     */
    boolean isFromAWrongClock(JobRecord record, Instant now) {
        return isAhead(record, now) && isAhead(record, record.written());
    }

    /** If the schedule has changed, slot numbers cannot be compared, but times can. */
    private long slotOf(JobRecord record) {
        return record.begin().map(slots::slotAt).orElse(record.slot());
    }
}
