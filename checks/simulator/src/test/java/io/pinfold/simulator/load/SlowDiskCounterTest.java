package io.pinfold.simulator.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.DistributedCounter;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.Hardware;
import io.pinfold.testing.sim.SimClientEnvironment;
import io.pinfold.testing.sim.SimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The writers of a counter must not mistake a turn that waits for a slow disk for that of a crashed writer. */
@Tag("slow")
class SlowDiskCounterTest {
    private final List<Throwable> failures = new ArrayList<>();
    private int increments;

    @Test
    void noIncrementFailsWhileAnFsyncTakesMoreThanHalfASecond() {
        Hardware hardware = new Hardware();
        SimCluster cluster = SimCluster.on(hardware, 1, EnsembleSetup.of(1));
        hardware.setFsync(1, SimCluster.MILLI);
        for (int i = 0; i < 20; i++) {
            PinfoldClient client = PinfoldClient.builder(SimClientEnvironment.connectString(cluster))
                    .build(new SimClientEnvironment(cluster, "writer-" + i));
            incrementForever(DistributedCounter.at(client, "/counter"));
        }
        cluster.run(Duration.ofSeconds(2).toNanos());
        hardware.setFsync(1, 600 * SimCluster.MILLI);
        increments = 0;

        cluster.run(Duration.ofMinutes(2).toNanos());

        assertEquals(List.of(), failures);
        assertTrue(increments >= 100, increments + " increments");
    }

    private void incrementForever(DistributedCounter counter) {
        var _ = counter.addAsync(1).whenComplete((value, failure) -> {
            if (failure == null) {
                increments++;
                incrementForever(counter);
            } else {
                failures.add(failure);
            }
        });
    }
}
