package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.StalledWork;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;

class PartitionerInSimulationTest {
    @SimulatedTest(members = 1)
    void lostResourcesAreOwnedOnlyForTheThreadThatRevokesThem(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        List<Set<String>> seenByListener = new ArrayList<>();
        AtomicReference<Partitioner> member = new AtomicReference<>();
        member.set(Partitioner.builder(client, "/shards")
                .resources(Set.of("a"))
                .onRevoking(partition -> seenByListener.add(member.get().owned()))
                .join("member"));
        ensemble.until(() -> !member.get().owned().isEmpty());

        ensemble.faults().pause(client, Duration.ofMinutes(1));
        ensemble.advance(Duration.ofSeconds(59));

        assertEquals(Set.of(), member.get().owned());
        ensemble.until(() -> !seenByListener.isEmpty());
        assertEquals(List.of(Set.of("a")), seenByListener);
    }

    @SimulatedTest(members = 1)
    void askingForTheResourcesAfterAStepOfTheClockEndsNoLease(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        List<Partition> revoked = new ArrayList<>();
        Partitioner member = Partitioner.builder(client, "/shards")
                .resources(Set.of("a"))
                .onRevoking(partition -> revoked.add(partition))
                .join("member");
        ensemble.until(() -> !member.owned().isEmpty());
        ensemble.advance(Duration.ofSeconds(1));

        ensemble.faults().setWallClockForward(client, Duration.ofMinutes(1));

        assertEquals(Set.of("a"), member.owned());
        ensemble.advance(Duration.ofMinutes(1));
        assertEquals(List.of(), revoked);
    }

    @SimulatedTest
    void memberThatNobodyReceivesLeavesAgain(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("impatient");

        Partitioner.builder(client, "/abandoned")
                .joinAsync("late")
                .thenAccept(member -> {})
                .cancel(false);

        ensemble.advance(Duration.ofSeconds(10));
        assertEquals(Optional.empty(), client.exists("/abandoned/members/late"));
    }

    @SimulatedTest
    void resourceIsAssignedAlthoughTheWallClockWasSetForward(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Set<String> shards = Set.of("a", "b", "c", "d", "e", "f", "g", "h");
        Set<String> assigned = new TreeSet<>();
        Partitioner.builder(client, "/shards")
                .resources(shards)
                .onAssigned(partition -> {
                    if (assigned.isEmpty()) {
                        ensemble.faults().setWallClockForward(client, Duration.ofMinutes(1));
                    }
                    assigned.add(partition.resource());
                })
                .join("member");

        ensemble.advance(Duration.ofMinutes(1));

        assertEquals(shards, assigned);
    }

    @SimulatedTest
    void requestThatIsNotNeededAnyMoreIsNoStalledWork(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other) throws Exception {
        Set<String> shards = Set.of("a", "b", "c", "d", "e", "f", "g", "h");
        Partitioner owner =
                Partitioner.builder(client, "/shards").resources(shards).join("owner");
        ensemble.until(() -> owner.owned().equals(shards));
        ensemble.faults().isolate(client); // so it keeps its resources for a while
        Partitioner next =
                Partitioner.builder(other, "/shards").resources(shards).join("next");
        ensemble.advance(Duration.ofMillis(1500));
        assertEquals(Set.of("next", "owner"), next.members());

        next.close();
        ensemble.advance(Duration.ofMillis(50));

        assertEquals(List.of(), StalledWork.of(other));
    }

    @SimulatedTest
    void requestIsStalledWorkWhileTheDisksAreFull(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other)
            throws Exception {
        Set<String> shards = Set.of("a", "b");
        Partitioner owner =
                Partitioner.builder(client, "/shards").resources(shards).join("owner");
        Partitioner next =
                Partitioner.builder(other, "/shards").resources(shards).join("next");
        ensemble.until(() -> owner.owned().size() + next.owned().size() == shards.size());
        setDisksFull(ensemble, true);

        owner.close();
        ensemble.until(() -> !StalledWork.of(other).isEmpty());

        setDisksFull(ensemble, false);
        ensemble.until(() -> next.owned().equals(shards));
        assertEquals(List.of(), StalledWork.of(other));
    }

    private static void setDisksFull(SimulatedEnsemble ensemble, boolean full) {
        for (int member = 1; member <= ensemble.size(); member++) {
            ensemble.faults().setDiskFull(member, full);
        }
    }
}
