package io.pinfold.client;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.internal.GrantFuture;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The waits of the client and its futures, in the threads of a {@link ForkJoinPool}. */
@Timeout(60)
class BlockingInPoolTest {
    private interface Waiter {
        Object await(CompletableFuture<String> event) throws Exception;
    }

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    enum Wait {
        BLOCKING(CompletableFuture::new, Blocking::get),
        BLOCKING_WITH_TIMEOUT(CompletableFuture::new, event -> Blocking.get(event, HOURS.toNanos(1))),
        BLOCKING_UNINTERRUPTIBLY(CompletableFuture::new, Blocking::getUninterruptibly),
        GRANT_GET(Wait::grant, CompletableFuture::get),
        GRANT_GET_WITH_TIMEOUT(Wait::grant, event -> event.get(1, HOURS)),
        GRANT_JOIN(Wait::grant, CompletableFuture::join),
        STAGE_OF_GRANT(Wait::grant, event -> event.thenApply(grant -> grant).join()),
        CHAIN_OF_STAGES(
                Wait::grant,
                event -> event.handle((grant, _) -> grant)
                        .whenComplete((_, _) -> {})
                        .exceptionally(_ -> "failed")
                        .thenAccept(_ -> {})
                        .thenRun(() -> {})
                        .copy()
                        .thenApply(_ -> event.getNow("missing"))
                        .join()),
        CALL_JOIN(() -> new CallbackFuture<>(CallbackExecutor.DIRECT), CompletableFuture::join),
        BLOCKING_ON_STAGE_OF_CALL(
                () -> new CallbackFuture<>(new SerialCallbackExecutor(Runnable::run)),
                event -> Blocking.get(event.thenApply(result -> result)));

        private final Supplier<CompletableFuture<String>> event;
        private final Waiter waiter;

        Wait(Supplier<CompletableFuture<String>> event, Waiter waiter) {
            this.event = event;
            this.waiter = waiter;
        }

        private static CompletableFuture<String> grant() {
            return new GrantFuture<>(_ -> {});
        }
    }

    private final ForkJoinPool pool = new ForkJoinPool(1);

    @AfterEach
    void stopPool() {
        pool.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource
    void taskThatCompletesTheEventRunsInASpareThread(Wait wait) throws Exception {
        CompletableFuture<String> event = wait.event.get();

        Future<Boolean> ranInside = pool.submit(() -> {
            var _ = CompletableFuture.runAsync(() -> event.complete(nameOfThread()), pool);
            return wait.waiter.await(event).equals(nameOfThread());
        });

        assertFalse(ranInside.get());
    }

    @ParameterizedTest
    @EnumSource
    void poolWithoutASpareThreadStillWaits(Wait wait) throws Exception {
        CompletableFuture<String> event = wait.event.get();
        CountDownLatch refused = new CountDownLatch(1);
        try (ForkJoinPool full = new ForkJoinPool(
                1,
                ForkJoinPool.defaultForkJoinWorkerThreadFactory,
                null,
                false,
                0,
                1,
                1,
                _ -> {
                    refused.countDown();
                    return false;
                },
                1,
                MINUTES)) {
            Future<Object> result = full.submit(() -> wait.waiter.await(event));
            refused.await();
            event.complete("done");

            assertEquals("done", result.get());
        }
    }

    static Stream<CompletableFuture<String>> callsAndAttempts() {
        return Stream.of(
                new CallbackFuture<>(CallbackExecutor.DIRECT),
                new CallbackFuture<>(new SerialCallbackExecutor(Runnable::run)),
                Wait.grant());
    }

    @ParameterizedTest
    @MethodSource("callsAndAttempts")
    void stageThatNeedsAFullPoolCompletes(CompletableFuture<String> call) throws Exception {
        call.complete("read");
        ForkJoinPool full = new ForkJoinPool(
                1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 0, 1, 1, _ -> true, 1, MINUTES);
        try {
            CompletableFuture<String> result = CompletableFuture.supplyAsync(
                    () -> call.thenApplyAsync(_ -> "do", full).join()
                            + call.thenCompose(_ -> CompletableFuture.supplyAsync(() -> "ne", full))
                                    .thenApply(part -> part)
                                    .join(),
                    full);

            assertEquals("done", result.get());
        } finally {
            full.shutdownNow();
        }
    }

    @Test
    void waitThatTimedOutLeavesNothingOnItsEvent() throws Exception {
        CompletableFuture<String> event = new CompletableFuture<>();

        inPool(() -> assertThrows(TimeoutException.class, () -> Blocking.get(event, 1000)));

        assertEquals(0, event.getNumberOfDependents());
    }

    @Test
    void interruptEndsTheWaitAndLeavesNothingOnItsEvent() throws Exception {
        CompletableFuture<String> event = new CompletableFuture<>();

        inPool(() -> {
            pool.execute(Thread.currentThread()::interrupt);
            return assertThrows(InterruptedException.class, () -> Blocking.get(event));
        });

        assertEquals(0, event.getNumberOfDependents());
    }

    @Test
    void joinOutlastsAnInterruptAndKeepsIt() throws Exception {
        CompletableFuture<String> grant = Wait.grant();

        assertTrue(inPool(() -> {
            Thread.currentThread().interrupt();
            pool.execute(() -> grant.complete("granted"));
            return grant.join().equals("granted") && Thread.interrupted();
        }));
    }

    @Test
    void taskOfAStoppedPoolWaitsUntilItsTimeout() throws Exception {
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<Exception> thrown = new CompletableFuture<>();
        pool.execute(() -> {
            started.countDown();
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
            thrown.complete(assertThrows(Exception.class, () -> Blocking.get(new CompletableFuture<>(), 1000)));
        });
        started.await();

        pool.shutdownNow();

        assertEquals(TimeoutException.class, thrown.get().getClass());
    }

    @Test
    void callbackThatWouldWaitForItselfIsRefused() throws Exception {
        CallbackExecutor callbacks = new SerialCallbackExecutor(pool);
        CompletableFuture<Exception> thrown = new CompletableFuture<>();

        callbacks.execute(() ->
                thrown.complete(assertThrows(Exception.class, () -> Blocking.get(new CallbackFuture<>(callbacks)))));

        assertEquals(IllegalStateException.class, thrown.get().getClass());
    }

    private <T> T inPool(Callable<T> task) throws Exception {
        return pool.submit(task).get();
    }

    private static String nameOfThread() {
        return Thread.currentThread().getName();
    }
}
