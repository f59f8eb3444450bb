package io.pinfold.locks;

import java.time.Instant;

/** Why the record of a job is more than a period ahead of this process's clock. */
enum WrongClock {
    /** The record was ahead of the leader's clock when it was written. */
    WRITER_WAS_AHEAD("a process whose clock is ahead ran the job at %2$s, so its run is ignored."
            + " Set the clock of that process"),
    /** The record agreed with the leader's clock then, but is ahead of it now. */
    BOTH_WERE_AHEAD("the job last ran at %2$s, which is in the future for both this process (%1$s) and the ensemble's"
            + " leader, so that run is ignored. If their clocks are behind, set them, or periods will be repeated"),
    /** The leader's clock agrees with the record. */
    PROCESS_IS_BEHIND("the clock of this process says %1$s, but the job last ran at %2$s, so this process runs nothing."
            + " Set its clock"),
    /** The leader's time is not known, or must not decide. */
    UNDECIDED("the clock of this process says %1$s, but the job last ran at %2$s, so this process runs nothing until"
            + " then. Either its clock is behind: set it. Or the clocks were ahead at that run: clear the data of the"
            + " job's znode if the job may run again");

    /** A format for the time of this process and the time of the record. */
    private final String reason;

    WrongClock(String reason) {
        this.reason = reason;
    }

    boolean ignoresRecord() {
        return this == WRITER_WAS_AHEAD || this == BOTH_WERE_AHEAD;
    }

    String reason(JobRecord record, Instant now) {
        return reason.formatted(now, record.written());
    }
}
