package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.QuotaExceededException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.StalledWork;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** What the manual says about groups, partitions and services in deployments and incidents. */
@Tag("slow")
class GroupAdviceTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @SimulatedTest(members = 1)
    void firstJoinFailsOnAFullDisk(SimulatedEnsemble ensemble, PinfoldClient client) {
        client.sync("/");
        ensemble.faults().setDiskFull(1, true);

        assertThrows(
                QuotaExceededException.class,
                () -> Group.at(client, "/group", Codec.TEXT).join("a", ""));
        assertThrows(
                QuotaExceededException.class,
                () -> Partitioner.builder(client, "/shards").join("a", MINUTE));
        assertThrows(QuotaExceededException.class, () -> register(client, "a"));
    }

    @SimulatedTest(members = 1)
    void successorOfACrashedMemberMustWaitForItsName(
            SimulatedEnsemble ensemble, PinfoldClient crashed, PinfoldClient successor) throws Exception {
        Group.at(crashed, "/group", Codec.TEXT).join("worker-7", "old");
        ensemble.faults().kill(crashed);
        Group<String> group = Group.at(successor, "/group", Codec.TEXT);

        assertThrows(DuplicateMemberException.class, () -> group.join("worker-7", "new"));
        assertEquals("/group/worker-7", group.join("worker-7", "new", MINUTE).path());
    }

    @SimulatedTest(members = 1)
    void restartLoopKeepsOnSettledFromReportingALoss(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Group<String> group = Group.at(client, "/group", Codec.TEXT);
        List<Set<String>> reports = new ArrayList<>();
        Membership<String> lost = group.join("lost", "");
        group.onSettled(MINUTE, change -> reports.add(change.members().ids()));
        ensemble.advance(MINUTE.plus(SECOND));

        lost.close();
        for (int i = 0; i < 120; i++) {
            try (Membership<String> looping = group.join("looping", "", MINUTE)) {
                ensemble.advance(MINUTE.dividedBy(2));
            }
        }

        assertEquals(List.of(Set.of("lost")), reports);
        assertFalse(group.members().ids().contains("lost"));
    }

    @SimulatedTest(members = 1)
    void memberWhoseWorkFailsKeepsItsShardsUntilItLeaves(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Set<String> shards = Set.of("a", "b");
        Partitioner.Builder builder =
                Partitioner.builder(client, "/shards").resources(shards).balanced();
        Partitioner healthy = builder.join("healthy");
        Partitioner broken = builder.onAssigned(shard -> {
                    throw new IOException("the database is down");
                })
                .join("broken");

        ensemble.advance(Duration.ofHours(1));
        assertEquals(1, healthy.owned().size());
        assertEquals(1, StalledWork.of(client).size());

        broken.close();
        ensemble.until(() -> healthy.owned().equals(shards));
    }

    @SimulatedTest(members = 1)
    void drainingTakesEffectOnlyIfThePoolsHaveTimeToSeeIt(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient caller) throws Exception {
        Registration hasty = register(client, "hasty");
        Registration patient = register(client, "patient");
        ServicePool pool = ServiceRegistry.at(caller, "/services")
                .pool("payments")
                .keepFor(MINUTE)
                .build();
        pool.awaitReady(MINUTE);

        var _ = hasty.update(instance -> instance.withEnabled(false));
        hasty.close();
        ensemble.await(patient.update(instance -> instance.withEnabled(false)));
        ensemble.advance(SECOND);
        patient.close();
        ensemble.advance(SECOND);

        assertEquals(
                List.of("hasty"),
                pool.candidates().stream().map(ServiceInstance::address).toList());
    }

    @SimulatedTest(members = 1)
    void poolRecoversFromAnHourInWhichAllRequestsFail(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        register(client, "a");
        register(client, "b");
        ServicePool pool =
                ServiceRegistry.at(client, "/services").pool("payments").build();
        pool.awaitReady(MINUTE);
        for (int i = 0; i < 3600; i++) {
            pool.noteFailure(pool.choose().orElseThrow());
            ensemble.advance(SECOND);
        }

        ensemble.advance(Duration.ofSeconds(30));
        assertEquals(2, pool.candidates().size());
    }

    private static Registration register(PinfoldClient client, String host) throws InterruptedException {
        return ServiceRegistry.at(client, "/services").register(ServiceInstance.of("payments", host, 8080));
    }
}
