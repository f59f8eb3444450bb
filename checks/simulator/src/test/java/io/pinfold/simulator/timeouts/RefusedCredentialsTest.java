package io.pinfold.simulator.timeouts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.pinfold.AuthFailedException;
import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.simulator.timeouts.TimedCalls.Action;
import io.pinfold.simulator.timeouts.TimedCalls.Setup;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** A client whose credentials were refused says so in every call of every recipe, because programs take a closed client for a shutdown. */
@Tag("slow")
class RefusedCredentialsTest {
    private static final Duration SETTLED = Duration.ofSeconds(1);
    /** These methods wait for other code of this process, or need no server once the term is over. */
    private static final Pattern LOCAL_WAITS = Pattern.compile("Consumption|PendingAcquire|LeaderElection.transferTo");

    @TestFactory
    Stream<DynamicTest> laterCallsWithATimeoutFail() {
        return TimedCalls.all().stream()
                .filter(row -> !LOCAL_WAITS.matcher(row.method()).lookingAt())
                .map(row -> dynamicTest(row.method(), () -> checkLaterCall(row)));
    }

    private static <R> void checkLaterCall(TimedCalls.Row<R> row) throws Exception {
        boolean isUnderLease = row.method().startsWith("Delivery.");
        checkLaterCall(
                row.setup(), row.call()::on, isUnderLease ? LeaseLostException.class : AuthFailedException.class);
    }

    @TestFactory
    Stream<DynamicTest> laterCallsWithoutATimeoutFail() {
        return UntimedCalls.all().stream().map(row -> dynamicTest(row.method(), () -> checkLaterCall(row)));
    }

    private static <R> void checkLaterCall(UntimedCalls.Row<R> row) throws Exception {
        checkLaterCall(row.setup(), row.call(), AuthFailedException.class);
    }

    private static <R> void checkLaterCall(Setup<R> setup, Action<R> call, Class<?> expected) throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            PinfoldClient client = ensemble.client("a");
            R recipe = setup.with(client);
            ensemble.advance(SETTLED);
            sendWrongCredentials(client);
            ensemble.advance(SETTLED);

            CompletableFuture<Object> outcome = start(ensemble, recipe, call);
            ensemble.advance(SETTLED);

            assertInstanceOf(
                    expected, outcome.getNow("it still waits"), () -> String.valueOf(outcome.getNow("it still waits")));
        });
    }

    @TestFactory
    Stream<DynamicTest> waitingCallsFail() {
        return UntimedCalls.all().stream()
                .filter(UntimedCalls.Row::blocks)
                .map(row -> dynamicTest(row.method(), () -> checkWaitingCall(row)));
    }

    private static <R> void checkWaitingCall(UntimedCalls.Row<R> row) throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            PinfoldClient client = ensemble.client("a");
            CompletableFuture<Object> outcome = start(ensemble, row.setup().with(client), row.call());
            ensemble.advance(SETTLED);
            assertFalse(outcome.isDone(), outcome::toString);

            sendWrongCredentials(client);
            ensemble.advance(SETTLED.multipliedBy(5));

            assertInstanceOf(
                    AuthFailedException.class,
                    outcome.getNow("it still waits"),
                    () -> String.valueOf(outcome.getNow("it still waits")));
        });
    }

    private static void sendWrongCredentials(PinfoldClient client) {
        assertThrows(AuthFailedException.class, () -> client.addAuth("unknown", new byte[1]));
    }

    /** {@return a future of the call's exception, or of a text if it returns} */
    private static <R> CompletableFuture<Object> start(SimulatedEnsemble ensemble, R recipe, Action<R> call) {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        ensemble.start("caller", () -> {
            try {
                call.on(recipe);
                outcome.complete("it returned");
            } catch (Exception failure) {
                outcome.complete(failure);
            }
        });
        return outcome;
    }
}
