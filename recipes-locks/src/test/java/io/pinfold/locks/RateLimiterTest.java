package io.pinfold.locks;

import static io.pinfold.locks.RateFleet.MINUTE;
import static io.pinfold.locks.RateFleet.PATH;
import static io.pinfold.locks.RateFleet.SECOND;
import static io.pinfold.locks.RateFleet.assertBetween;
import static io.pinfold.locks.RateFleet.take;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.ClientClosedException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.RateFleet.Instance;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** What the calls of a rate limiter return, in simulated time. */
class RateLimiterTest {
    private static void assertRefused(Class<? extends RuntimeException> type, String cause, Executable call) {
        String message = String.valueOf(assertThrows(type, call).getMessage());
        assertTrue(message.contains(cause), message);
    }

    /** A limiter that counted in fixed windows would pass twice the limit around the end of one. */
    @SimulatedTest(members = 1)
    void noIntervalOfAPeriodHasMorePermitsThanTheLimit(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 10, MINUTE);
        Instance one = fleet.start();
        Instance other = fleet.start();
        ensemble.faults().setWallClockForward(other.client, Duration.ofDays(400));

        assertEquals(1, take(one.limiter, 1));
        ensemble.advance(Duration.ofSeconds(50));
        assertEquals(9, take(other.limiter, 12));
        ensemble.advance(Duration.ofSeconds(11));
        assertEquals(1, take(one.limiter, 12) + take(other.limiter, 12));
        ensemble.advance(Duration.ofSeconds(48));
        assertEquals(0, take(one.limiter, 12) + take(other.limiter, 12));
        ensemble.advance(Duration.ofSeconds(2));
        assertEquals(9, take(one.limiter, 12) + take(other.limiter, 12));
    }

    @SimulatedTest(members = 1)
    void newProcessLearnsHowOldThePermitsAre(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 3, MINUTE);
        fleet.start().limiter.acquire(3);

        ensemble.advance(Duration.ofSeconds(59));
        assertFalse(fleet.start().limiter.tryAcquire());
        ensemble.advance(Duration.ofSeconds(2));
        assertTrue(fleet.start().limiter.tryAcquire(3, Duration.ZERO));
    }

    @SimulatedTest(members = 1)
    void anyTextIsANameWithItsOwnLimit(PinfoldClient client) throws Exception {
        DistributedRateLimiter tenants = DistributedRateLimiter.at(client, PATH, name -> 1 + name.length() % 3, MINUTE);
        String huge = "x".repeat(70_000);

        for (String name : List.of("", "a", "A", "a/b", "a%2Fb", "..", "größer \0\uD83D", huge, huge + "y")) {
            assertEquals(1 + name.length() % 3, take(tenants.named(name), 4));
        }
        assertFalse(tenants.tryAcquire(), "The limiter itself has the empty name");
    }

    @SimulatedTest(members = 1)
    void refusalTellsALowerBoundOfTheWaitWithoutARequest(SimulatedEnsemble ensemble) throws Exception {
        Instance process = new RateFleet(ensemble, 3, MINUTE).start();
        assertEquals(new RateDecision(true, Duration.ZERO, 2), process.limiter.decide());
        ensemble.advance(Duration.ofSeconds(20));
        process.limiter.acquire(2);
        process.requests = 0;

        RateDecision one = process.limiter.decide();
        RateDecision two = ensemble.await(process.limiter.decideAsync(2, SECOND));

        assertFalse(one.isGranted() || two.isGranted());
        assertBetween(39_900, 40_000, one.retryAfter().toMillis());
        assertBetween(59_900, 60_000, two.retryAfter().toMillis());
        assertEquals(new RateDecision(false, MINUTE, 0), process.limiter.decide(4, Duration.ofDays(1)));
        assertEquals(
                new RateDecision(false, MINUTE, 0), process.limiter.named("new").decide(4, Duration.ZERO));
        assertEquals(0, process.requests);
    }

    @SimulatedTest(members = 1)
    void decisionTellsThePermitsThatRemainForAllProcesses(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 7, MINUTE);
        DistributedRateLimiter one = fleet.start().limiter;
        DistributedRateLimiter other = fleet.start().limiter;

        assertEquals(5, one.decide(2, Duration.ZERO).remaining());
        assertEquals(1, ensemble.await(other.decideAsync(4, Duration.ZERO)).remaining());
        assertEquals(0, one.decide(2, Duration.ZERO).remaining(), "after a refusal");
        ensemble.advance(MINUTE.plus(SECOND));
        assertEquals(6, one.decide().remaining());
    }

    @SimulatedTest(members = 1)
    void firstRefusalOfAProcessTellsTheWaitToo(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 1, MINUTE);
        fleet.start().limiter.acquire();
        ensemble.advance(Duration.ofSeconds(20));

        assertBetween(
                39_500, 40_000, fleet.start().limiter.decide().retryAfter().toMillis());
    }

    @SimulatedTest(members = 1)
    void timedCallWaitsOnlyIfItsPermitsCanBeFreeInTime(SimulatedEnsemble ensemble) throws Exception {
        DistributedRateLimiter limiter = new RateFleet(ensemble, 3, MINUTE).start().limiter;
        limiter.acquire(3);
        Duration start = ensemble.elapsed();

        assertFalse(limiter.tryAcquire(Duration.ofSeconds(59)));
        assertEquals(start, ensemble.elapsed());
        assertTrue(limiter.tryAcquire(2, ChronoUnit.FOREVER.getDuration()));
        assertBetween(59_900, 60_200, ensemble.elapsed().minus(start).toMillis());
        assertFalse(limiter.tryAcquire(2, Duration.ofSeconds(-1)), "Several permits are granted together");
        assertTrue(limiter.tryAcquire());
    }

    @SimulatedTest(members = 1)
    void callersAreServedInOrderAndShareRequests(SimulatedEnsemble ensemble) throws Exception {
        Instance process = new RateFleet(ensemble, 100, SECOND).start();
        process.limiter.acquire(60);
        process.requests = 0;

        CompletableFuture<Void> large = process.limiter.acquireAsync(50);
        List<CompletableFuture<Void>> small =
                Stream.generate(process.limiter::acquireAsync).limit(50).toList();
        ensemble.advance(Duration.ofMillis(900));
        assertFalse(large.isDone() || small.getFirst().isDone());
        ensemble.advance(Duration.ofMillis(300));

        assertTrue(large.isDone() && small.stream().allMatch(CompletableFuture::isDone));
        assertEquals(1, process.requests, "The only writer needs no read");
    }

    @SimulatedTest(members = 1)
    void interruptedCallerMakesWayForTheNextAndUsesNoPermit(SimulatedEnsemble ensemble) throws Exception {
        DistributedRateLimiter limiter = new RateFleet(ensemble, 3, MINUTE).start().limiter;
        limiter.acquire();
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        ensemble.start("large", () -> {
            thread.complete(Thread.currentThread());
            assertThrows(InterruptedException.class, () -> limiter.acquire(3));
        });
        ensemble.advance(SECOND);
        CompletableFuture<Void> next = limiter.acquireAsync();

        thread.join().interrupt();
        ensemble.advance(SECOND);

        assertTrue(next.isDone());
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, limiter::tryAcquire);
        assertEquals(1, take(limiter, 3));
    }

    @SimulatedTest(members = 1)
    void limitOfZeroRefusesWithoutARequest(SimulatedEnsemble ensemble) throws Exception {
        Instance process = new RateFleet(ensemble, 0, MINUTE).start();

        assertFalse(process.limiter.tryAcquire(Duration.ofHours(1)));
        assertFalse(ensemble.await(process.limiter.tryAcquireAsync(Duration.ZERO)));
        assertRefused(IllegalArgumentException.class, "exceeds the limit", process.limiter::acquire);
        assertEquals(0, process.requests);
    }

    /** The call that brings the new limit is refused itself. */
    @SimulatedTest(members = 1)
    void loweredLimitEndsTheWaitOfLargerRequests(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 5, MINUTE);
        DistributedRateLimiter limiter = fleet.start().limiter;
        limiter.acquire(5);
        CompletableFuture<Void> small = limiter.acquireAsync(2);
        CompletableFuture<Void> large = limiter.acquireAsync(3);
        CompletableFuture<RateDecision> timed = limiter.decideAsync(3, Duration.ofHours(1));

        fleet.limit = 2;
        assertFalse(limiter.tryAcquire());
        ensemble.advance(SECOND);

        assertInstanceOf(IllegalArgumentException.class, large.exceptionNow());
        assertEquals(new RateDecision(false, MINUTE, 0), timed.resultNow());
        assertFalse(small.isDone());
        ensemble.await(small);
        assertFalse(limiter.tryAcquire());
    }

    @SimulatedTest(members = 1)
    void raisedLimitReachesWaitersAndKeepsWhatWasUsed(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 2, MINUTE);
        DistributedRateLimiter limiter = fleet.start().limiter;
        limiter.acquire(2);
        CompletableFuture<Void> waiter = limiter.acquireAsync();

        fleet.limit = 5;

        assertEquals(2, take(limiter, 5));
        assertTrue(waiter.isDone());
    }

    @SimulatedTest(members = 1)
    void closingTheClientEndsWaitsAndLaterCalls(SimulatedEnsemble ensemble) throws Exception {
        Instance process = new RateFleet(ensemble, 1, MINUTE).start();
        process.limiter.acquire();
        List<CompletableFuture<?>> waits =
                List.of(process.limiter.acquireAsync(), process.limiter.tryAcquireAsync(Duration.ofHours(1)));

        process.client.close();
        ensemble.advance(SECOND);

        waits.forEach(wait -> assertInstanceOf(ClientClosedException.class, wait.exceptionNow()));
        assertThrows(ClientClosedException.class, process.limiter::tryAcquire);
        assertThrows(
                ClientClosedException.class, DistributedRateLimiter.at(process.client, "/new", 1, SECOND)::acquire);
    }

    @SimulatedTest(members = 1)
    void badArgumentsAreNamed(PinfoldClient client) {
        Class<IllegalArgumentException> bad = IllegalArgumentException.class;
        DistributedRateLimiter limiter = DistributedRateLimiter.at(client, PATH, name -> name.length() - 1, SECOND);

        assertRefused(bad, "negative", () -> DistributedRateLimiter.at(client, PATH, -1, SECOND));
        for (Duration period : List.of(
                Duration.ZERO, SECOND.negated(), Duration.ofNanos(1_500_000), ChronoUnit.FOREVER.getDuration())) {
            assertRefused(bad, "period", () -> DistributedRateLimiter.at(client, PATH, 1, period));
        }
        assertRefused(
                BadArgumentsException.class, "limits", () -> DistributedRateLimiter.at(client, "limits", 1, SECOND));
        assertRefused(bad, "must not be negative, but is -1", limiter::tryAcquire);
        assertRefused(bad, "at least 1", () -> limiter.named("abc").acquire(0));
        assertRefused(bad, "at least 1", () -> limiter.named("abc").tryAcquireAsync(-1, SECOND));
        assertRefused(NullPointerException.class, "name", () -> limiter.named(null));
        assertRefused(NullPointerException.class, "timeout", () -> limiter.tryAcquire(null));
    }

    @SimulatedTest(members = 1)
    void foreignZnodesAreNamedAndKept(SimulatedEnsemble ensemble, PinfoldClient operator) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 5, MINUTE);
        DistributedRateLimiter limiter = fleet.start().limiter;
        limiter.named("newer").acquire();
        operator.set(fleet.logOf(operator, "newer"), new byte[] {2});
        List<String> foreign = new ArrayList<>(List.of(fleet.pathOf("one") + "/a", fleet.pathOf("none")));
        foreign.addAll(List.of(fleet.pathOf("two") + "/a", fleet.pathOf("two") + "/b"));
        foreign.forEach(path -> operator.create(path, "mine".getBytes(UTF_8), CreateOptions.PERSISTENT.withParents()));

        assertRefused(IllegalStateException.class, "newer format 2", limiter.named("newer")::acquire);
        for (String name : List.of("none", "one", "two")) {
            assertRefused(IllegalStateException.class, "of a rate limiter", limiter.named(name)::tryAcquire);
        }
        foreign.forEach(
                path -> assertEquals("mine", new String(operator.get(path).data(), UTF_8)));
    }
}
