package io.pinfold.console.history;

import io.pinfold.console.history.Event.Kind;
import io.pinfold.server.engine.stats.LeaderPeriod;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds the changes of the leader to the history, each with its cause as far as this member saw it. Not thread-safe.
 *
 * <p>If this member was not asked to vote in the election, the cause is shown as unknown.
 */
final class LeaderEvents {
    /** A shorter time without a leader is only mentioned with the next leader. */
    private static final long LONG_GAP_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A member that starts dials its peers while they dial it, and loses the leader briefly if they close the spare link. */
    private static final long SETTLING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final History history;
    private @Nullable LeaderPeriod last;
    private boolean isGapRecorded;
    /** The first leader that this member has had since it started; null before that. */
    private @Nullable LeaderPeriod first;

    LeaderEvents(History history) {
        this.history = history;
    }

    /** Records the periods that are new since the last call. */
    void update(List<LeaderPeriod> periods, long nowNanos, long nowMillis) {
        int known = last == null ? 0 : periods.lastIndexOf(last) + 1;
        for (LeaderPeriod period : periods.subList(known, periods.size())) {
            if (period.leader() != 0) {
                found(period, millis(period, nowNanos, nowMillis));
            }
            last = period;
            isGapRecorded = false;
        }
        if (last != null && last.leader() == 0 && !isGapRecorded && nowNanos - last.sinceNanos() >= LONG_GAP_NANOS) {
            isGapRecorded = true;
            String reason = first == null ? "none was found after the start" : last.reason();
            history.add(new Event(millis(last, nowNanos, nowMillis), Kind.NO_LEADER, 0, last.epoch(), -1, reason));
        }
    }

    private static long millis(LeaderPeriod period, long nowNanos, long nowMillis) {
        return nowMillis - TimeUnit.NANOSECONDS.toMillis(nowNanos - period.sinceNanos());
    }

    private void found(LeaderPeriod period, long atMillis) {
        boolean hadLeader = first != null;
        LeaderPeriod gap = hadLeader && last != null && last.leader() == 0 ? last : null;
        Kind kind = kind(period);
        String detail = switch (kind) {
            case UNKNOWN ->
                hadLeader ? "this member was not asked to vote" : "it was elected before this member joined";
            case FAILURE -> gap == null ? "the former leader was lost" : gap.reason();
            case SAME_LEADER -> "it led throughout, but this member had no contact with it";
            default -> "";
        };
        first = first == null ? period : first;
        boolean isSettling =
                period.epoch() == first.epoch() && period.sinceNanos() - first.sinceNanos() < SETTLING_NANOS;
        if (kind != Kind.SAME_LEADER || !isSettling || isGapRecorded) { // a restart of a follower changes no leader
            long gapMillis = gap == null ? -1 : TimeUnit.NANOSECONDS.toMillis(period.sinceNanos() - gap.sinceNanos());
            history.add(new Event(atMillis, kind, period.leader(), period.epoch(), gapMillis, detail));
        }
    }

    private Kind kind(LeaderPeriod period) {
        if (history.events(Event.Lane.LEADER).stream()
                .anyMatch(event -> event.member() == period.leader() && event.epoch() == period.epoch())) {
            return Kind.SAME_LEADER;
        }
        return switch (period.succession()) {
            case HAND_OVER -> Kind.HAND_OVER;
            case ELECTION -> first == null ? Kind.START : Kind.FAILURE;
            case UNKNOWN -> Kind.UNKNOWN;
        };
    }
}
