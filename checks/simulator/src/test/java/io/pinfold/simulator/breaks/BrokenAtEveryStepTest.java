package io.pinfold.simulator.breaks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.simulator.breaks.Disturbance.Call;
import io.pinfold.simulator.breaks.Trial.Told;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats each use of each recipe with a disturbance at each of its requests in turn. Then compares the result for the
 * caller with the state that others see.
 *
 * <p>Without an option it chooses one request for each use and disturbance, unless the use {@linkplain Trial#isExhaustive
 * asks for all}. {@code -Dpinfold.breaks.seeds=20} disturbs all of them with that many seeds, as the extended tier does with
 * one, and {@code -Dpinfold.breaks.only=job.*} selects recipes.
 */
@Tag("long")
@Tag("safety")
@Tag("tunable")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BrokenAtEveryStepTest {
    private static final Logger LOG = LoggerFactory.getLogger(BrokenAtEveryStepTest.class);
    private static final long FIRST_SEED = Long.getLong("pinfold.seed", 1);
    private static final int SEEDS = Integer.getInteger("pinfold.breaks.seeds", 0);
    /** Without an option, the disturbed request is one of these. */
    private static final int FIRST_REQUESTS = 16;

    private static final String ONLY = System.getProperty("pinfold.breaks.only", ".*");
    private static final int MOST_REQUESTS = 60;
    private static final Duration OPERATION = Duration.ofSeconds(5);

    static Stream<String> recipes() {
        return Trials.ALL.keySet().stream().filter(name -> name.matches(ONLY));
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void guaranteeHoldsWhicheverRequestIsDisturbed(String recipe) {
        List<String> broken = new ArrayList<>();
        int disturbed = 0;
        Trial trial = Trials.ALL.get(recipe).get();
        for (Disturbance disturbance : Disturbance.values()) {
            if (!trial.appliesTo(disturbance)) {
                continue;
            }
            int seeds = trial.isExhaustive(disturbance) ? Math.max(1, SEEDS) : SEEDS;
            if (seeds == 0) {
                int request = 1 + Math.floorMod((recipe + disturbance).hashCode(), FIRST_REQUESTS);
                while (request > 0 && !run(recipe, disturbance, request, 1, broken)) {
                    request /= 2; // the call makes fewer requests
                }
                disturbed += request > 0 ? 1 : 0;
            }
            for (long seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++) {
                for (int request = 1; request <= MOST_REQUESTS && run(recipe, disturbance, request, seed, broken); ) {
                    request++;
                    disturbed++;
                }
            }
        }
        LOG.info("disturbed recipe={} times={} broken={}", recipe, disturbed, broken.size());
        assertTrue(
                broken.isEmpty(),
                broken.size() + " of " + disturbed + " disturbances violated a guarantee:\n"
                        + String.join("\n", broken));
        assertTrue(disturbed > 0, "nothing was disturbed");
    }

    /** Every trial passes if a disturbance has no effect. */
    @Test
    void fullDiskRefusesExactlyTheChosenWriteAndThoseAfterIt() throws Exception {
        for (int request = 1; request <= 3; request++) {
            int accepted = request - 1;
            Trial threeWrites = new Use(
                    other -> other.create("/znode", new byte[0]),
                    (client, other) -> {
                        for (int i = 0; i < 3; i++) {
                            client.set("/znode", new byte[] {1});
                        }
                        return null;
                    },
                    (told, other) -> assertEquals(accepted, other.get("/znode").version()));

            run(threeWrites, Disturbance.DISK_FULL, request, 1, new AtomicBoolean());
        }
    }

    /** {@return whether the call made enough requests to be disturbed} */
    private static boolean run(String recipe, Disturbance disturbance, int request, long seed, List<String> broken) {
        AtomicBoolean reached = new AtomicBoolean();
        try {
            run(Trials.ALL.get(recipe).get(), disturbance, request, seed, reached);
        } catch (Throwable failure) { // the result of the trial
            broken.add(disturbance + " at request " + request + ", seed " + seed + ": " + failure);
        }
        return reached.get();
    }

    private static void run(Trial trial, Disturbance disturbance, int request, long seed, AtomicBoolean reached)
            throws Exception {
        SimulatedEnsemble.run(1, seed, ensemble -> {
            PinfoldClient client = ensemble.client("a", settings -> settings.operationTimeout(OPERATION));
            PinfoldClient other = ensemble.client("b", settings -> settings.operationTimeout(OPERATION));
            trial.prepare(other);
            client.awaitConnected(Duration.ofSeconds(30));
            trial.begin(client, disturbance);
            CompletableFuture<Thread> caller = new CompletableFuture<>();
            CompletableFuture<Told> told = new CompletableFuture<>();
            CompletableFuture<Void> over = new CompletableFuture<>();
            CompletableFuture<Void> moment = disturbance.arm(ensemble.faults(), client, request);
            Optional<CompletableFuture<?>> future =
                    disturbance == Disturbance.FUTURE_CANCELLED ? trial.callAsync(client) : Optional.empty();
            if (disturbance == Disturbance.FUTURE_CANCELLED && future.isEmpty()
                    || disturbance == Disturbance.RECIPE_CLOSED && !trial.isClosable()) {
                return;
            }
            ensemble.start("disturbance", () -> {
                ensemble.await(CompletableFuture.anyOf(moment, told));
                if (moment.isDone()) {
                    reached.set(true);
                    if (!told.isDone()) {
                        disturbance.happen(ensemble, new Call(trial, client, other, caller, future));
                    }
                }
                over.complete(null);
            });
            ensemble.start("caller", () -> {
                caller.complete(Thread.currentThread());
                Told outcome;
                try {
                    outcome = new Told(future.isPresent() ? ensemble.await(future.get()) : trial.call(client), null);
                } catch (Exception failure) {
                    outcome = new Told(null, failure);
                }
                Thread.interrupted();
                told.complete(outcome);
            });

            Told outcome = ensemble.await(told);
            ensemble.await(over);
            ensemble.faults().heal();
            Throwable failure = outcome.failure();
            if (failure != null && !disturbance.allows(failure, trial)) {
                throw new AssertionError("The call failed: " + failure, failure);
            }
            trial.judge(outcome, other);
        });
    }
}
