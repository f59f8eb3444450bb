package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.ConfigValue;
import io.pinfold.config.Rollout;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockSet;
import io.pinfold.locks.SizeMismatchException;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The procedures that the recipes' pages recommend for deployments and incidents. */
@Tag("slow")
class DeploymentAdviceTest {
    private static final Duration WAIT = Duration.ofSeconds(5);

    @SimulatedTest
    void releaseWithBothLocksExcludesThePreviousAndTheNextOne(PinfoldClient bridging, PinfoldClient other)
            throws Exception {
        LockSet both = LockSet.builder(bridging).write("/old").lock("/new").build();

        Lease previous = DistributedReadWriteLock.at(other, "/old").read().acquire();
        assertFalse(both.tryWithLock(WAIT, leases -> {}));
        previous.close();
        Lease next = DistributedLock.at(other, "/new").acquire();
        assertFalse(both.tryWithLock(WAIT, leases -> {}));
        next.close();
        assertTrue(both.tryWithLock(WAIT, leases -> {}));
    }

    @SimulatedTest
    void resizeLetsBothReleasesUseASemaphore(PinfoldClient a, PinfoldClient b) throws Exception {
        var previous = DistributedSemaphore.builder(a, "/printers").permits(8).build();
        var next = DistributedSemaphore.builder(b, "/printers").permits(12).build();
        previous.acquire().close();
        assertThrows(SizeMismatchException.class, next::acquire);

        previous.resize(12);

        assertTrue(previous.tryWithLock(WAIT, permit -> {}));
        assertTrue(next.tryWithLock(WAIT, permit -> {}));
    }

    @SimulatedTest
    void scheduledJobSurvivesAnOutage(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        JobGuard nightly = JobGuard.builder(client, "/job")
                .period(Duration.ofDays(1))
                .clock(InstantSource.fixed(Instant.ofEpochMilli(client.runtime().wallMillis())))
                .build();
        ensemble.faults().isolate(client);

        CloseTheDay.closeDueDays(nightly); // an exception would end the schedule

        ensemble.faults().restore(client);
        ensemble.advance(Duration.ofSeconds(30));
        assertTrue(nightly.runIfDue(run -> {}));
    }

    @SimulatedTest
    void refusalsShowThatANewInstanceDependsOnARunningOne(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b)
            throws Exception {
        ConfigTree config = ConfigTree.at(a, "/config");
        ConfigValue<Integer> running = limitOf(config);
        publish(ensemble, config, 60);

        publish(ensemble, config, -1);

        assertEquals(1, config.refusals().size());
        assertEquals(60, running.get());
        ConfigTree started = ConfigTree.at(b, "/config");
        assertEquals(60, limitOf(started).get());

        config.close();
        started.close();
        ensemble.advance(WAIT);
        assertThrows(IllegalStateException.class, limitOf(ConfigTree.at(b, "/config"))::get);
    }

    @SimulatedTest
    void onlyWithdrawingStopsARollout(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        ConfigTree config =
                ConfigTree.builder(client, "/config").member("shop-1").build();
        ConfigValue<Integer> limit = limitOf(config);
        publish(ensemble, config, 60);
        Rollout<Integer> rollout = config.rollout("limit", Codec.INT_TEXT);
        rollout.stage(80, 100);

        publish(ensemble, config, 5);
        assertEquals(80, limit.get());

        rollout.withdraw();
        ensemble.advance(WAIT);
        assertEquals(5, limit.get());
    }

    private static ConfigValue<Integer> limitOf(ConfigTree config) throws InterruptedException {
        config.awaitReady(Duration.ofMinutes(1));
        return config.value("limit", Codec.INT_TEXT, 50, n -> n > 0);
    }

    private static void publish(SimulatedEnsemble ensemble, ConfigTree config, int limit) throws InterruptedException {
        config.publish(Map.of("limit", Codec.INT_TEXT.encode(limit)));
        ensemble.advance(WAIT);
    }
}
