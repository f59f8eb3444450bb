package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.pinfold.LeaseLostException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

class NamedLocksTest {
    private static final String ROOT = "/customers";
    private static final Duration A_WHILE = Duration.ofSeconds(2);

    private static NamedLocks locks(PinfoldClient client) {
        return NamedLocks.at(client, ROOT);
    }

    private static DistributedLock plain(PinfoldClient client, String name) {
        return DistributedLock.at(client, ROOT + "/" + ZnodePath.escape(name));
    }

    private static boolean isFree(PinfoldClient client, String name) throws InterruptedException {
        return plain(client, name).tryWithLock(A_WHILE, lease -> {});
    }

    @SimulatedTest
    void anyTextExcludesThePlainLockAtItsPath(PinfoldClient client, PinfoldClient other) throws Exception {
        for (String name : List.of("4711", "", "..", "a/b", "größer \uD83D\uDD12", "x".repeat(70_000))) {
            locks(client).withLock(name, lease -> {
                assertFalse(isFree(other, name));
                assertFalse(locks(other).tryWithLock(name, Duration.ZERO, inner -> fail("another client")));
            });
            assertTrue(isFree(other, name));
        }
    }

    /** Simulated time passes with every request. */
    @SimulatedTest
    void nestedCallsCostNoRequestAndReleaseNothing(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other) throws Exception {
        locks(client).withLock("a", outer -> {
            Duration start = ensemble.elapsed();
            NamedLocks again = NamedLocks.at(client.namespace(ROOT), "/");
            long token = outer.fencingToken();
            again.withLock("a", Lease::close);
            again.withLock("a", middle -> assertEquals(token, again.callWithLock("a", Lease::fencingToken)));
            assertEquals(Optional.of(token), again.tryCallWithLock("a", Duration.ZERO, Lease::fencingToken));
            LeaseSet ended = again.callWithLock(List.of("a", "a"), set -> set);
            assertEquals(
                    Optional.of(token), again.tryCallWithLock(List.of("a"), A_WHILE, set -> set.fencingToken("a")));
            assertNull(again.callWithLock("a", inner -> null));

            assertEquals(start, ensemble.elapsed());
            assertEquals(LeaseState.RELEASED, ended.state());
            assertFalse(isFree(other, "a"));
        });
        assertTrue(isFree(other, "a"));
    }

    @SimulatedTest
    void anotherThreadOfTheClientWaits(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        AtomicReference<Boolean> entered = new AtomicReference<>();
        locks(client).withLock("a", outer -> {
            ensemble.start("other", () -> entered.set(locks(client).tryWithLock("a", A_WHILE, inner -> {})));
            ensemble.until(() -> entered.get() != null);
        });
        assertFalse(entered.get());
    }

    @SimulatedTest
    void listAcquiresAndReleasesOnlyWhatTheThreadLacks(PinfoldClient client, PinfoldClient other) throws Exception {
        plain(client, "m").withLock(outer -> {
            locks(client).withLock(List.of("z", "m", "a/1", "z"), set -> {
                assertEquals(3, set.leases().size());
                assertEquals(outer.fencingToken(), set.fencingToken("m"));
                assertTrue(set.fencingToken("a/1") < set.fencingToken("z"));
                assertEquals(set.fencingToken("z"), locks(client).callWithLock("z", Lease::fencingToken));
            });
            assertTrue(isFree(other, "z") && isFree(other, "a/1"));
            assertFalse(isFree(other, "m"));
        });
    }

    @SimulatedTest
    void listThatTimesOutHoldsNothing(PinfoldClient client, PinfoldClient other) throws Exception {
        locks(other).withLock("z", busy -> {
            assertEquals(Optional.empty(), locks(client).tryCallWithLock(List.of("a", "z"), A_WHILE, set -> true));
            assertTrue(isFree(other, "a"));
        });
        assertThrows(IllegalArgumentException.class, () -> locks(client).withLock(List.of(), set -> {}));
    }

    @SimulatedTest
    void outerLeaseRetainsNoFinishedInnerCall(PinfoldClient client) throws Exception {
        NamedLocks locks = locks(client);
        locks.withLock("a", outer -> {
            int dependents = outer.lost().getNumberOfDependents();
            for (int call = 0; call < 10; call++) {
                locks.withLock("a", inner -> assertFalse(inner.lost().isDone()));
            }
            assertEquals(dependents, outer.lost().getNumberOfDependents());
        });
    }

    @SimulatedTest
    void lossOfAnyOuterLeaseEndsTheInnerCalls(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other) {
        NamedLocks locks = locks(client);
        for (String lost : List.of("a", "b")) {
            Acquirable.Work<Lease, Exception> inner = held -> {
                assertThrows(
                        LeaseLostException.class,
                        () -> locks.withLock(List.of("a", "b", "c"), set -> {
                            var loss = set.lost();
                            other.delete(set.lease(lost).path());
                            assertThrows(InterruptedException.class, () -> ensemble.advance(A_WHILE));
                            assertEquals(
                                    set.lease(lost).path(), ensemble.await(loss).path());
                        }));
                assertTrue(Thread.interrupted(), "the outer work stays interrupted");
                assertThrows(LeaseLostException.class, () -> locks.withLock(lost, lease -> fail("lost")));
                assertThrows(LeaseLostException.class, () -> locks.withLock(List.of(lost, "d"), set -> fail("lost")));
            };
            assertThrows(LeaseLostException.class, () -> locks.withLock("a", a -> locks.withLock("b", inner)));
        }
    }

    @SimulatedTest
    void onlyAnOpenExclusiveLeaseOfEnclosingWorkIsReentered(PinfoldClient client) throws Exception {
        try (Lease acquired = plain(client, "a").acquire()) {
            assertFalse(locks(client).tryWithLock("a", Duration.ZERO, lease -> fail(acquired.toString())));
        }
        DistributedReadWriteLock.at(client, ROOT + "/a")
                .read()
                .withLock(
                        read -> assertTrue(locks(client).callWithLock("a", Lease::fencingToken) > read.fencingToken()));
        locks(client).withLock("a", outer -> {
            outer.close();
            assertTrue(locks(client).callWithLock("a", Lease::fencingToken) > outer.fencingToken());
        });
    }
}
