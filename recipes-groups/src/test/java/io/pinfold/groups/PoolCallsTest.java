package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Asynchronous requests and sticky choices of a {@link ServicePool}. */
@Isolated("reads the log")
class PoolCallsTest {
    private final IOException refused = new IOException("refused");

    private static Registration register(PinfoldClient client, String id) throws InterruptedException {
        return ServiceRegistry.at(client, "/calls")
                .register(ServiceInstance.of("web", id, 80).withId(id));
    }

    private static ServicePool.Builder poolOf(PinfoldClient client, String... ids) throws InterruptedException {
        for (String id : ids) {
            register(client, id);
        }
        return ServiceRegistry.at(client, "/calls").pool("web");
    }

    private static ServicePool ready(ServicePool.Builder builder) throws InterruptedException {
        ServicePool pool = builder.build();
        pool.awaitReady(Duration.ofMinutes(1));
        return pool;
    }

    /** A random strategy misses one of two instances with a probability of 2^-99. */
    private static Set<String> choices(ServicePool pool) {
        return Stream.generate(() -> pool.choose().orElseThrow().id())
                .limit(100)
                .collect(Collectors.toSet());
    }

    private static CompletableFuture<String> pending(ServicePool pool) {
        CompletableFuture<String> own = new CompletableFuture<>();
        assertFalse(pool.callAsync(instance -> own).isDone());
        return own;
    }

    private static Throwable failureOf(CompletableFuture<?> answer) {
        return assertThrows(CompletionException.class, () -> answer.getNow(null))
                .getCause();
    }

    @SimulatedTest
    void consecutiveFailuresEjectAndCancellationsDoNotCount(PinfoldClient client) throws Exception {
        ServicePool pool = ready(poolOf(client, "a", "b").sticky());
        String first = pool.choose().orElseThrow().id();
        pending(pool).completeExceptionally(refused);
        pending(pool).complete("resets the count");
        assertSame(refused, failureOf(pool.callAsync(instance -> {
            throw refused;
        })));
        assertInstanceOf(NullPointerException.class, failureOf(pool.callAsync(instance -> null)));
        pending(pool).cancel(true);
        pending(pool).completeExceptionally(new CompletionException(new CancellationException()));
        assertEquals(Set.of(first), choices(pool));

        pending(pool).completeExceptionally(refused);
        assertEquals(Set.of(first.equals("a") ? "b" : "a"), choices(pool));
    }

    @SimulatedTest
    void requestIsLoadUntilItsFutureCompletes(PinfoldClient client) throws Exception {
        ServicePool pool = ready(poolOf(client, "a", "b"));
        List<Consumer<CompletableFuture<String>>> endings = List.of(
                answer -> answer.complete(""),
                answer -> answer.cancel(true),
                answer -> answer.completeExceptionally(refused));
        for (var ending : endings) {
            CompletableFuture<String> answer = pending(pool);
            assertEquals(1, choices(pool).size());
            ending.accept(answer);
            assertEquals(2, choices(pool).size());
        }
    }

    @SimulatedTest
    void futureFailsIfThereIsNoInstance(PinfoldClient client) throws Exception {
        assertInstanceOf(
                NoSuchElementException.class,
                failureOf(ready(poolOf(client)).callAsync(CompletableFuture::completedFuture)));
    }

    /** The client's futures refuse to block its callback thread, unless they have a timeout. */
    @SimulatedTest
    void waitingObeysTheChecksOfTheRequestsFuture(PinfoldClient client) throws Exception {
        CompletableFuture<String> own = new CompletableFuture<>() {
            @Override
            public String join() {
                throw new IllegalStateException("would wait for itself");
            }

            @Override
            public String get() {
                return join();
            }

            @Override
            public String get(long timeout, TimeUnit unit) {
                return join();
            }

            @Override
            public CompletableFuture<String> orTimeout(long timeout, TimeUnit unit) {
                completeExceptionally(refused);
                return this;
            }
        };
        CompletableFuture<String> answer = ready(poolOf(client, "a")).callAsync(instance -> own);

        assertThrows(IllegalStateException.class, () -> answer.get(1, TimeUnit.MILLISECONDS));
        assertThrows(IllegalStateException.class, answer::get);
        assertThrows(IllegalStateException.class, answer::join);
        assertSame(refused, failureOf(answer.orTimeout(1, TimeUnit.DAYS)));
    }

    @SimulatedTest
    void callWarnsOnceOfAFuture(PinfoldClient client) throws Exception {
        ServicePool pool = ready(poolOf(client, "a"));
        assertEquals(List.of(), logOf(() -> pool.call(ServiceInstance::id)));

        List<String> lines = logOf(() -> {
            pool.call(CompletableFuture::completedFuture).join();
            pool.call(CompletableFuture::completedFuture).join();
        });

        assertEquals(1, lines.size());
        assertTrue(lines.get(0).endsWith("Use callAsync"));
    }

    @SimulatedTest(members = 1)
    void ejectionsAreLoggedWithTheirServiceUpToALimit(PinfoldClient client) throws Exception {
        ServicePool pool = ready(poolOf(client, "a").ejectAfter(1, Duration.ofSeconds(1)));
        ServiceInstance instance = pool.choose().orElseThrow();

        List<String> lines = logOf(() -> IntStream.range(0, 100).forEach(i -> pool.noteFailure(instance)));

        assertEquals(10, lines.size());
        String expected = "pool-instance-ejected path=.*/" + instance.service() + " instance=a .*";
        assertTrue(lines.get(0).matches(expected), lines::toString);
    }

    private static List<String> logOf(Runnable calls) {
        Logger logger = (Logger) LoggerFactory.getLogger(ServicePool.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            calls.run();
        } finally {
            logger.detachAppender(log);
        }
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @SimulatedTest
    void stickyPoolMovesOnlyWhenItsInstanceIsNoLongerACandidate(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Registration first = register(client, "b");
        ServicePool pool = ready(poolOf(client).sticky().ejectAfter(1, Duration.ofSeconds(1)));
        assertEquals(Set.of("b"), choices(pool));

        ensemble.await(first.update(instance -> instance.withMeta("version", "2")));
        register(client, "a");
        ensemble.until(() -> pool.candidates().size() == 2);
        assertEquals(Optional.of(pool.candidates().get(1)), pool.choose());

        pool.noteFailure(pool.choose().orElseThrow());
        assertEquals(Set.of("a"), choices(pool));
        ensemble.until(() -> pool.candidates().size() == 2);
        assertEquals(Set.of("a"), choices(pool));
    }

    @SimulatedTest(members = 1)
    void roundRobinStartsAtRandomOnlyIfItIsSticky(PinfoldClient client) throws Exception {
        poolOf(client, "a", "b", "c", "d");
        Set<Set<String>> chosen = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            ServicePool.Builder builder = poolOf(client).strategy(Strategy.ROUND_ROBIN);
            try (ServicePool plain = ready(builder);
                    ServicePool sticky = ready(builder.sticky())) {
                assertEquals("a", plain.call(ServiceInstance::id));
                assertEquals(1, choices(sticky).size());
                chosen.add(choices(sticky));
            }
        }
        assertTrue(chosen.size() > 1);
    }

    @SimulatedTest
    void interruptedRequestLeavesTheCallerInterrupted(PinfoldClient client) throws Exception {
        CompletableFuture<?> answer = ready(poolOf(client, "a")).callAsync(instance -> {
            throw new InterruptedException();
        });

        assertTrue(Thread.interrupted());
        assertInstanceOf(InterruptedException.class, failureOf(answer));
    }

    @SimulatedTest(members = 1)
    void failureIsCountedBeforeTheCallerSeesIt(PinfoldClient client) throws Exception {
        poolOf(client, "a", "b");
        for (boolean isTimeoutOfCaller : List.of(false, true)) {
            ServicePool pool = ready(poolOf(client).sticky().ejectAfter(1, Duration.ofMinutes(1)));
            String failing = pool.choose().orElseThrow().id();
            CompletableFuture<String> own = new CompletableFuture<>();
            CompletableFuture<String> answer = pool.callAsync(instance -> own);
            CompletableFuture<String> retried = answer.exceptionally(failure -> pool.call(ServiceInstance::id));

            (isTimeoutOfCaller ? answer : own).completeExceptionally(refused);

            assertNotEquals(failing, retried.getNow(failing));
            assertSame(refused, failureOf(own));
            assertSame(refused, failureOf(answer));
        }
    }

    @SimulatedTest(members = 1)
    void cancellingAndCompletingReachTheRequest(PinfoldClient client) throws Exception {
        ServicePool pool = ready(poolOf(client, "a"));
        CompletableFuture<String> cancelled = new CompletableFuture<>();
        CompletableFuture<String> completed = new CompletableFuture<>();
        CompletableFuture<String> supplied = new CompletableFuture<>();

        CompletableFuture<String> answer = pool.callAsync(instance -> cancelled);
        assertTrue(answer.cancel(true) && answer.isCancelled() && cancelled.isCancelled());
        assertTrue(pool.callAsync(instance -> completed).complete("fallback"));
        assertEquals("fallback", completed.getNow(""));
        assertEquals(
                "late",
                pool.callAsync(instance -> supplied)
                        .completeAsync(() -> "late", Runnable::run)
                        .getNow(""));
        assertEquals("late", supplied.getNow(""));
    }

    @SimulatedTest(members = 1)
    void forcedOutcomeIsAlsoThatOfAWait(PinfoldClient client) throws Exception {
        CompletableFuture<String> answer =
                ready(poolOf(client, "a")).callAsync(instance -> CompletableFuture.completedFuture("own"));

        answer.obtrudeValue("forced");
        assertEquals(List.of("forced", "forced"), List.of(answer.getNow(""), answer.join()));

        answer.obtrudeException(refused);
        assertTrue(answer.isCompletedExceptionally());
        assertEquals(
                refused, assertThrows(CompletionException.class, answer::join).getCause());
    }

    @SimulatedTest(members = 1)
    void answerIsDoneAndCountedOnceAfterACancellationThatCameTooLate(PinfoldClient client) throws Exception {
        ServicePool pool = ready(poolOf(client, "a", "b").ejectAfter(2, Duration.ofMinutes(1)));
        CompletableFuture<String> own = new CompletableFuture<>();
        CompletableFuture<String> answer = pool.callAsync(instance -> own);
        CompletableFuture<Boolean> wasDone = own.handle((result, failure) -> !answer.cancel(true) && answer.isDone());

        own.completeExceptionally(refused);

        assertTrue(wasDone.join());
        assertEquals(2, pool.candidates().size());
    }

    @SimulatedTest(members = 1)
    void stickyPoolLeavesAFailingInstanceAlthoughAllAreEjected(PinfoldClient client) throws Exception {
        ServicePool pool = ready(
                poolOf(client, "a", "b").sticky().strategy(Strategy.ROUND_ROBIN).ejectAfter(1, Duration.ofMinutes(1)));
        pool.candidates().forEach(pool::noteFailure);
        ServiceInstance dead = pool.choose().orElseThrow();

        pool.noteFailure(dead);

        assertFalse(choices(pool).contains(dead.id()));
    }
}
