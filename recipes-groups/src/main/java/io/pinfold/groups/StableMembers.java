package io.pinfold.groups;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.internal.Timers;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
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
 * <p>Once a member has left, its resources have no owner, and a rolling restart may keep the group from settling for a long
 * time. So there is also an <i>interim</i> selection one settling time after each change, which only adds requests.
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

        /** Resources may have no owner, so this member also requests its share among the selected members. */
        void interim(Set<String> selected, Members<String> present);
    }

    /** A change of the group, with the IDs of the members after it, and of those that it has removed. */
    private record Change(long number, List<String> members, List<String> departed) {}

    /** A period in which the group has not settled, with the members at its start. */
    private record Churn(long sinceNanos, Map<String, Long> joinZxids) {}

    private final ClientRuntime runtime;
    private final Executor executor;
    private final String self;
    private final Duration settlingTime;
    private final Listener listener;

    /** By member ID. A member that has restarted has another zxid. */
    private Map<String, Long> joinZxids = Map.of();

    private Members<String> present = new Members<>(Collections.emptySortedMap(), 0, true);
    private long changes;

    /** Whether a member has left or restarted since the group last settled. */
    private boolean hasLostMember;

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
        List<String> departed =
                joinZxids.keySet().stream().filter(id -> !now.containsKey(id)).toList();
        Change change = new Change(++changes, List.copyOf(members.ids()), departed);
        hasLostMember |= !now.entrySet().containsAll(joinZxids.entrySet());
        joinZxids = now;
        present = members;
        timer.cancel();
        timer = Timers.schedule(runtime, settlingTime, executor, () -> settled(now, members));
        Timers.schedule(runtime, settlingTime, executor, () -> interim(change));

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
            hasLostMember = false;
            listener.settled(members);
        }
    }

    /** Members that have joined since the change are left out, because they do not request anything yet. */
    private void interim(Change change) {
        if (!hasLostMember || change.number() == changes) {
            return; // after the latest change, the group settles
        }
        Set<String> selected = new HashSet<>(change.members());
        selected.addAll(change.departed());
        // If the departed members are back, this is a quick restart, in which resources are kept for absent members.
        if (!present.ids().containsAll(change.departed())) {
            selected.retainAll(present.ids());
        }
        listener.interim(selected, present);
    }

    private Set<String> stayedThroughout(Churn period) {
        return joinZxids.entrySet().stream()
                .filter(member -> member.getKey().equals(self)
                        || period.joinZxids().entrySet().contains(member))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
