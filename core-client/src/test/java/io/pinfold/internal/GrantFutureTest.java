package io.pinfold.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class GrantFutureTest {
    private static final Path ACQUIRABLE = Path.of("../recipes-locks/src/main/java/io/pinfold/locks/Acquirable.java");

    /** The stages that the Javadoc of {@code acquireAsync} lists as untracked. */
    private static final Set<String> UNTRACKED = Set.of(
            "thenRun",
            "thenCombine",
            "thenAcceptBoth",
            "runAfterBoth",
            "applyToEither",
            "acceptEither",
            "runAfterEither",
            "toCompletableFuture");

    private static final String LEASE = "lease";

    private final List<String> released = new ArrayList<>();
    private final GrantFuture<String> attempt = new GrantFuture<>(released::add);

    static Stream<Method> stages() {
        return Stream.of(CompletionStage.class.getMethods());
    }

    @ParameterizedTest
    @MethodSource("stages")
    void timeoutBehindAStageReleasesTheGrantUnlessItIsDocumented(Method method) throws Exception {
        Object[] arguments =
                Stream.of(method.getParameterTypes()).map(GrantFutureTest::stub).toArray();
        timeOut(((CompletableFuture<?>) method.invoke(attempt, arguments)).thenAccept(lease -> {}));

        assertTrue(attempt.complete(LEASE));

        String name = method.getName().replace("Async", "");
        if (UNTRACKED.contains(name)) {
            assertEquals(List.of(), released);
            assertTrue(Files.readString(ACQUIRABLE).contains("{@code " + name + '}'));
        } else {
            assertEquals(List.of(LEASE), released);
        }
    }

    @Test
    void timeoutOnACopyLeavesTheJobAlone() {
        CompletableFuture<Integer> job = attempt.thenApply(String::length);
        timeOut(job.copy());

        attempt.complete(LEASE);

        assertEquals(5, job.join());
        assertEquals(List.of(), released);
    }

    @Test
    void callerThatKeptAStageCanUseItAfterALaterOneTimedOut() {
        CompletableFuture<Integer> job = attempt.thenApply(String::length);
        timeOut(job.thenAccept(length -> {}));
        assertFalse(job.isDone());
        CompletableFuture<Integer> again = job.thenApply(length -> -length);

        attempt.complete(LEASE);

        assertEquals(-5, again.join());
    }

    @Test
    void handlerOfATimeoutDoesNotReceiveTheGrant() {
        CompletableFuture<String> passed = attempt.exceptionally(failure -> "none");
        CompletableFuture<String> reply = passed.handle((lease, failure) -> "busy");
        timeOut(passed);

        attempt.complete(LEASE);

        assertEquals("busy", reply.join());
        assertEquals(List.of(LEASE), released);
    }

    @Test
    void grantThatPassedAnErrorHandlerIsReleasedWhileItWaitsForAThread() {
        CompletableFuture<String> passed = attempt.exceptionally(failure -> "none");
        CompletableFuture<Void> starved = passed.thenAcceptAsync(lease -> {}, task -> {});
        attempt.complete(LEASE);

        timeOut(starved);

        assertEquals(List.of(LEASE), released);
        assertTrue(passed.isCancelled());
    }

    @ParameterizedTest
    @ValueSource(strings = {"join", "get", "timed get"})
    @Timeout(60)
    void blockedCallerIsAReceiver(String call) throws Exception {
        FutureTask<String> caller = new FutureTask<>(() -> switch (call) {
            case "join" -> attempt.join();
            case "get" -> attempt.get();
            default -> attempt.get(1, TimeUnit.HOURS);
        });
        new Thread(caller).start();
        while (attempt.getNumberOfDependents() == 0) {
            Thread.onSpinWait();
        }
        timeOut(attempt.thenAccept(lease -> {}));

        attempt.complete(LEASE);

        assertEquals(LEASE, caller.get());
        assertEquals(List.of(), released);
    }

    @Test
    void minimalStageIsAReceiver() {
        CompletionStage<String> minimal = attempt.minimalCompletionStage();
        timeOut(attempt.thenAccept(lease -> {}));

        attempt.complete(LEASE);

        assertEquals(LEASE, minimal.toCompletableFuture().join());
        assertEquals(List.of(), released);
    }

    private static void timeOut(CompletableFuture<?> stage) {
        stage.completeExceptionally(new TimeoutException());
    }

    private static Object stub(Class<?> type) {
        return type == CompletionStage.class
                ? new CompletableFuture<>()
                : Proxy.newProxyInstance(
                        GrantFutureTest.class.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) ->
                                method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : null);
    }
}
