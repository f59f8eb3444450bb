package io.pinfold.runner.closing;

import java.util.ArrayList;
import java.util.List;

/** What an application saw, with times in simulated milliseconds. Confined to the programs of one simulation. */
final class History {
    static final long NEVER = Long.MAX_VALUE;

    enum Kind {
        /** The code of {@code withLock} or of a job. */
        LOCKED_WORK,
        /** An at-most-once job that no running work has started. */
        AT_MOST_ONCE_JOB,
        /** The call of a queue handler. */
        HANDLER,
        /** An item that a subscriber or a loop has received, until it is settled. */
        TAKEN_ITEM,
        /** A leadership. */
        TERM,
        /** A partition, or a lock from {@code acquire()}. */
        OTHER_LEASE
    }

    /** A time during which the application runs work or holds a lease. */
    static final class Span {
        final String actor;
        final Kind kind;
        /** When the application called the method that has started it, or otherwise its start. */
        final long requested;

        final long start;
        long end = NEVER;
        /** When an injected fault took its lease. */
        long lostToFault = NEVER;
        /** When the closing first took its lease, or refused something that it needed. */
        long cutOff = NEVER;

        String how = "";

        Span(String actor, Kind kind, long requested, long start) {
            this.actor = actor;
            this.kind = kind;
            this.requested = requested;
            this.start = start;
        }

        void cutOff(long now, String reason) {
            if (now < cutOff && now <= end) {
                cutOff = now;
                how = reason;
            }
        }

        @Override
        public String toString() {
            return kind + " of " + actor + " from " + start + (end == NEVER ? "" : " to " + end)
                    + (cutOff == NEVER ? "" : ", cut off at " + cutOff + " because " + how);
        }
    }

    /**
     * A take without a result.
     *
     * @param untouched the number of items that nobody had received by its end
     */
    record EmptyTake(String actor, long end, int untouched) {}

    final List<Span> spans = new ArrayList<>();
    final List<EmptyTake> emptyTakes = new ArrayList<>();
    /** The signal, or the call of {@code close()} if there is no signal. */
    long signal = NEVER;
    /** The first call of {@code close()} by the application's hook. */
    long hook = NEVER;
    /** When all hooks had returned. Later events do not count. */
    long halt = NEVER;
}
