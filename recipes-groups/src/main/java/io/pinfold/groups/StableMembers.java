package io.pinfold.groups;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.internal.Timers;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects the members among which a {@link Partitioner} divides its resources. These are all members once the group has
 * settled. If it does not settle, for example because a member is in a restart loop, they are the members that have stayed
 * for {@value #MAX_SETTLING_TIMES} settling times.
 *
 * <p>Members need not agree. Each one selects itself, and selects others only if they have been present for long enough
 * to do the same, so every resource is requested by at least one member.
 *
 * <p>Confined to the partitioner's executor.
 */
final class StableMembers {
    private static final int MAX_SETTLING_TIMES = 10;

    /** Receives each selection. */
    interface Listener {
        /** The group has settled with these members. */
        void settled(Members<String> members);

        /** The group does not settle, and other members may select differently. */
        void unsettled(Set<String> stayed);
    }

    /** A period in which the group has not settled, with the members at its start. */
    private record Churn(long sinceNanos, Map<String, Long> joinZxids) {}

    private final ClientRuntime runtime;
    private final Executor executor;
    private final String self;
    private final Duration settlingTime;
    private final Listener listener;

    /** By member ID. A member that has restarted has another zxid. */
    private Map<String, Long> joinZxids = Map.of();

    private @Nullable Churn churn;
    private ClientRuntime.Cancellable timer = () -> {};

    StableMembers(ClientRuntime runtime, Executor executor, String self, Duration settlingTime, Listener listener) {
        this.runtime = runtime;
        this.executor = executor;
        this.self = self;
        this.settlingTime = settlingTime;
        this.listener = listener;
    }

    void changed(Members<String> members) {
        Map<String, Long> now = members.all().stream().collect(Collectors.toMap(Member::id, Member::joinedAt));
        if (now.equals(joinZxids)) {
            return;
        }
        joinZxids = now;
        timer.cancel();
        timer = Timers.schedule(runtime, settlingTime, executor, () -> settled(now, members));

        if (churn == null) {
            churn = new Churn(runtime.nanoTime(), now);
        } else if ((runtime.nanoTime() - churn.sinceNanos()) / MAX_SETTLING_TIMES >= Blocking.toNanos(settlingTime)) {
            listener.unsettled(stayedThroughout(churn));
            churn = new Churn(runtime.nanoTime(), now);
        }
    }

    private void settled(Map<String, Long> expected, Members<String> members) {
        if (expected.equals(joinZxids)) {
            churn = null;
            listener.settled(members);
        }
    }

    private Set<String> stayedThroughout(Churn period) {
        return joinZxids.entrySet().stream()
                .filter(member -> member.getKey().equals(self)
                        || period.joinZxids().entrySet().contains(member))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
