package io.pinfold.simulator.load;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

/**
 * While programs use delayed items, a job and a lock, the clocks of members and clients are set forward and back
 * by hours, and leaders fail. A minute after all clocks are right, new work must behave normally. Simulated
 * servers have no TTL znodes, so {@code ContainerManagerTest} covers these.
 */
@Tag("slow")
@Tag("tunable")
class ClockStepsTest {
    private static final Duration PERIOD = ofSeconds(2);
    private static final Duration DELAY = ofSeconds(3);
    private static final Duration TOLERANCE = ofMillis(500);

    private final List<Application> applications = new ArrayList<>();
    /** Each entry sets the clock of one machine forward. */
    private final List<Consumer<Duration>> clocks = new ArrayList<>();

    private final Map<String, Duration> deliveredAt = new HashMap<>();
    private final List<Long> periods = new ArrayList<>();

    private record Application(PinfoldClient client, WorkQueue<String> queue, JobGuard job) {}

    @SimulatedTest(seeds = 3)
    void newWorkBehavesNormallyAMinuteAfterAllClocksAreRight(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Random random = new Random(ensemble.seed());
        client.create("/time", new byte[0]);
        long epoch = client.get("/time").stat().ctime() - client.runtime().wallMillis();
        for (int i = 1; i <= ensemble.size(); i++) {
            int member = i;
            clocks.add(step -> ensemble.faults().setWallClockForward(member, step));
            start(ensemble, ensemble.client("application-" + i), epoch);
        }

        for (int round = 0; round < 4; round++) {
            workWithWrongClocks(ensemble, random);
            requireRecentPutOnTime(ensemble, random);
            requireDelaysOnTime(ensemble, "round-" + round);
            requireEachPeriodOnce(ensemble);
            for (Application application : applications) {
                DistributedLock.at(application.client(), "/lock")
                        .tryAcquire(DELAY)
                        .orElseThrow()
                        .close();
            }
        }
    }

    /** @param epoch makes the wall clock of a simulated client agree with those of the members */
    private void start(SimulatedEnsemble ensemble, PinfoldClient client, long epoch) {
        ensemble.faults().setWallClockForward(client, ofMillis(epoch));
        clocks.add(step -> ensemble.faults().setWallClockForward(client, step));
        WorkQueue.at(client, "/queue", Codec.TEXT)
                .consume(1, delivery -> deliveredAt.put(delivery.item(), ensemble.elapsed()));
        JobGuard job = JobGuard.builder(client, "/job")
                .period(PERIOD)
                .clock(() -> Instant.ofEpochMilli(client.runtime().wallMillis()))
                .build();
        applications.add(new Application(client, WorkQueue.at(client, "/queue", Codec.TEXT), job));
    }

    /** Machines often have the same error, because they share a host or a time server. Corrects all clocks at the end. */
    private void workWithWrongClocks(SimulatedEnsemble ensemble, Random random) throws Exception {
        Duration[] errors = clocks.stream().map(clock -> Duration.ZERO).toArray(Duration[]::new);
        for (int phase = 0; phase < 3; phase++) {
            Duration step = ofMinutes(random.nextInt(-180, 181));
            boolean isCommon = random.nextBoolean();
            for (int i = 0; i < errors.length; i++) {
                if (isCommon || random.nextBoolean()) {
                    clocks.get(i).accept(step);
                    errors[i] = errors[i].plus(step);
                }
            }
            if (random.nextBoolean()) {
                ensemble.faults().restart(ensemble.faults().killLeader());
            }
            ensemble.advance(ofSeconds(5));
            for (Application application : applications) {
                application.queue().put("earlier", PutOptions.DEFAULT.withDelay(DELAY));
                application.job().runIfDue(run -> {});
                DistributedLock.at(application.client(), "/lock").acquire().close();
            }
        }
        for (int i = 0; i < errors.length; i++) {
            clocks.get(i).accept(errors[i].negated());
        }
    }

    /** Spends the minute. A put during it must not be stored with a time from before the correction. */
    private void requireRecentPutOnTime(SimulatedEnsemble ensemble, Random random) throws InterruptedException {
        Duration early = ofSeconds(random.nextInt(1, 30));
        ensemble.advance(early);
        String item = "recent-" + ensemble.elapsed();
        applications.get(0).queue().put(item, PutOptions.DEFAULT.withDelay(DELAY));
        ensemble.advance(ofMinutes(1).minus(early).plus(TOLERANCE));
        assertTrue(deliveredAt.containsKey(item), item + " is late");
    }

    private void requireDelaysOnTime(SimulatedEnsemble ensemble, String key) throws InterruptedException {
        for (Application application : applications) {
            String item = key + "-" + applications.indexOf(application);
            Duration due = ensemble.elapsed().plus(DELAY);
            application.queue().put(item, PutOptions.DEFAULT.withDelay(DELAY).withKey(key));
            ensemble.advance(DELAY.plus(TOLERANCE));
            Duration error = deliveredAt.getOrDefault(item, Duration.ZERO).minus(due);
            assertTrue(error.abs().compareTo(TOLERANCE) < 0, item + " missed its due time by " + error);
        }
    }

    private void requireEachPeriodOnce(SimulatedEnsemble ensemble) throws InterruptedException {
        periods.clear();
        for (int tick = 0; tick < 10; tick++) {
            for (Application application : applications) {
                application.job().runIfDue(run -> periods.add(run.slot()));
            }
            ensemble.advance(PERIOD.dividedBy(2));
        }
        assertTrue(periods.size() >= 5, "the job ran only in " + periods);
        assertEquals(periods.stream().distinct().sorted().toList(), periods);
    }
}
