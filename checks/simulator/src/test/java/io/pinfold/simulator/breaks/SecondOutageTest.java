package io.pinfold.simulator.breaks;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.simulator.breaks.Trial.Told;
import io.pinfold.testing.OpType;
import io.pinfold.testing.kit.SimulatedEnsemble;
import io.pinfold.testing.kit.SimulatedFaults;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Loses the connection at each write of a call, and again at each of the next requests, with which the recipe finds out what became of
 * the write. The guarantee must hold, and an outcome that is known after one outage must also be known after two.
 */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SecondOutageTest {
    private static final long SEED = Long.getLong("pinfold.seed", 1);
    private static final int MAX_WRITES = 12;
    private static final int RESOLVING_REQUESTS = 4;

    private enum Loss {
        REQUEST,
        REPLY;

        CompletableFuture<Void> arm(SimulatedFaults faults, PinfoldClient client, OpType type, int nth) {
            return (this == REQUEST ? faults.dropRequestOf(client, type) : faults.dropReplyOf(client, type)).nth(nth);
        }
    }

    private record FirstOutage(Loss loss, int write, boolean endsSession) {}

    /** The request is counted from the first outage. */
    private record SecondOutage(Loss loss, int request) {
        static final SecondOutage NEVER = new SecondOutage(Loss.REQUEST, Integer.MAX_VALUE);
    }

    /** A call that makes too few requests has fewer outages than were planned. */
    private record Result(int outages, boolean isUnknown) {}

    private int secondOutages;

    @ParameterizedTest
    @ValueSource(strings = {"lock", "counter that is set", "put of several"})
    @Tag("slow")
    void lostWriteIsResolvedDespiteASecondOutage(String recipe) {
        disturbEachWriteOf(recipe);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "semaphore",
                "job guard",
                "election",
                "ids",
                "publication",
                "group",
                "service",
                "latch",
                "cyclic barrier",
                "double barrier",
                "put into a queue of Curator",
                "take",
                "cancellation by ID"
            })
    @Tag("long")
    void otherRecipesResolveItToo(String recipe) {
        disturbEachWriteOf(recipe);
    }

    private void disturbEachWriteOf(String recipe) {
        List<String> unresolved = new ArrayList<>();
        for (Loss loss : Loss.values()) {
            for (boolean endsSession : List.of(false, true)) {
                for (int write = 1; write <= MAX_WRITES; write++) {
                    FirstOutage first = new FirstOutage(loss, write, endsSession);
                    Result once = run(recipe, first, SecondOutage.NEVER);
                    if (once.outages() == 0) {
                        break;
                    }
                    List<SecondOutage> unknown = outagesWithUnknownOutcome(recipe, first);
                    if (!once.isUnknown() && !unknown.isEmpty()) {
                        unresolved.add(first + " and " + unknown);
                    }
                }
            }
        }
        assertEquals(List.of(), unresolved, "The second outage made the outcome unknown");
        assertTrue(secondOutages > 0, "The connection was never lost twice");
    }

    private List<SecondOutage> outagesWithUnknownOutcome(String recipe, FirstOutage first) {
        List<SecondOutage> unknown = new ArrayList<>();
        for (Loss loss : Loss.values()) {
            for (int request = 1; request <= RESOLVING_REQUESTS; request++) {
                SecondOutage second = new SecondOutage(loss, request);
                Result twice = run(recipe, first, second);
                if (twice.outages() < 2) {
                    break;
                }
                secondOutages++;
                if (twice.isUnknown()) {
                    unknown.add(second);
                }
            }
        }
        return unknown;
    }

    private static Result run(String recipe, FirstOutage first, SecondOutage second) {
        Trial trial = Trials.ALL.get(recipe).get();
        CompletableFuture<Result> result = new CompletableFuture<>();
        assertDoesNotThrow(
                () -> SimulatedEnsemble.run(1, SEED, ensemble -> result.complete(run(ensemble, trial, first, second))),
                () -> first + " and " + second);
        return result.join();
    }

    private static Result run(SimulatedEnsemble ensemble, Trial trial, FirstOutage first, SecondOutage second)
            throws Exception {
        SimulatedFaults faults = ensemble.faults();
        PinfoldClient client = ensemble.client("a", settings -> settings.operationTimeout(Trials.LONG));
        PinfoldClient other = ensemble.client("b");
        trial.prepare(other);
        client.awaitConnected(Trials.LONG);
        CompletableFuture<Void> lost = first.loss().arm(faults, client, OpType.WRITE, first.write());
        CompletableFuture<Told> told = new CompletableFuture<>();
        ensemble.start("caller", () -> {
            try {
                told.complete(new Told(trial.call(client), null));
            } catch (Exception failure) {
                told.complete(new Told(null, failure));
            }
        });

        int outages = 0;
        ensemble.await(CompletableFuture.anyOf(lost, told));
        if (lost.isDone()) {
            if (first.endsSession()) {
                faults.expire(client);
            }
            CompletableFuture<Void> lostAgain = second.loss().arm(faults, client, OpType.ANY, second.request());
            ensemble.await(told);
            outages = lostAgain.isDone() ? 2 : 1;
        }
        faults.heal();
        Told outcome = told.join();
        assertTrue(outcome.isDone() || trial.mayFailWith(outcome.failure()), () -> "The call failed: " + outcome);
        trial.judge(outcome, other);
        return new Result(outages, outcome.failure() instanceof OutcomeUnknownException);
    }
}
