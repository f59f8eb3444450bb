package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseLost;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A blocking {@code withLock} of a read lock inside another one. */
class NestedReadTest {
    private static final String PATH = "/app/catalog";
    private static final Duration LONG = Duration.ofMinutes(1);

    private static Acquirable<Lease> read(PinfoldClient client) {
        return DistributedReadWriteLock.at(client, PATH).read();
    }

    private static CompletableFuture<WriteLease> queueWriter(SimulatedEnsemble ensemble) throws InterruptedException {
        var writer = DistributedReadWriteLock.at(ensemble.client("writer"), PATH)
                .write()
                .acquireAsync();
        ensemble.advance(Duration.ofSeconds(1));
        return writer;
    }

    @SimulatedTest
    void innerCallHasItsOwnLeaseIfNoWriterWaits(PinfoldClient client) throws Exception {
        read(client)
                .withLock(outer -> read(client).withLock(inner -> {
                    assertNotEquals(outer.fencingToken(), inner.fencingToken());
                    outer.close();
                    assertTrue(inner.isHeld());
                }));
    }

    @SimulatedTest
    void everyBlockingFormPassesAWaitingWriterAndReleasesNothing(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Acquirable<Lease> revocable = DistributedReadWriteLock.builder(client, PATH)
                .onRevokeRequested(Lease::close)
                .build()
                .read();
        var writer = read(client).callWithLock(outer -> {
            var waiting = queueWriter(ensemble);
            Duration start = ensemble.elapsed();
            read(client).withLock(middle -> revocable.withLock(Lease::close));
            assertTrue(read(client).tryWithLock(LONG, inner -> ensemble.await(inner.closeAsync())));
            assertEquals(Optional.of(outer.fencingToken()), read(client).tryCallWithLock(LONG, Lease::fencingToken));
            Lease ended = read(client).callWithLock(inner -> inner);

            assertTrue(ensemble.elapsed().minus(start).compareTo(LONG) < 0);
            assertEquals(LeaseState.RELEASED, ended.state());
            assertEquals(Duration.ZERO, ended.remaining());
            ensemble.advance(Duration.ofSeconds(1));
            assertTrue(outer.isHeld());
            assertFalse(waiting.isDone());
            assertEquals(2, client.children(PATH).size());
            return waiting;
        });
        assertTrue(ensemble.await(writer).isHeld());
    }

    @SimulatedTest
    void lossEndsBothCalls(SimulatedEnsemble ensemble, PinfoldClient client) {
        List<CompletableFuture<LeaseLost>> losses = new ArrayList<>();
        assertThrows(
                LeaseLostException.class,
                () -> read(client).withLock(outer -> {
                    var _ = queueWriter(ensemble);
                    losses.add(read(client).callWithLock(Lease::lost));
                    var lost = assertThrows(
                            LeaseLostException.class,
                            () -> read(client).withLock(inner -> {
                                losses.add(inner.lost());
                                ensemble.faults().isolate(client);
                                ensemble.advance(LONG);
                            }));
                    assertInstanceOf(InterruptedException.class, lost.getSuppressed()[0]);
                    assertTrue(Thread.currentThread().isInterrupted(), "the outer work must stop too");
                }));

        assertFalse(Thread.interrupted());
        assertEquals(
                List.of(false, true),
                losses.stream().map(CompletableFuture::isDone).toList());
    }

    @SimulatedTest
    void innerCallFailsIfTheOuterLeaseIsClosedUnderIt(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        read(client).withLock(outer -> {
            var _ = queueWriter(ensemble);
            assertThrows(LeaseLostException.class, () -> read(client).withLock(inner -> outer.close()));
            assertFalse(read(client).tryWithLock(Duration.ofSeconds(1), inner -> {}));
        });
    }

    @SimulatedTest
    void innerCallDoesNotWaitForAnOuterLeaseThatIsInDoubt(SimulatedEnsemble ensemble, PinfoldClient client) {
        assertThrows(
                LeaseLostException.class,
                () -> read(client).withLock(outer -> {
                    var writer = queueWriter(ensemble);
                    ensemble.faults().setWallClockForward(client, LONG);
                    assertEquals(LeaseState.LOST, outer.state());
                    assertThrows(LeaseLostException.class, () -> read(client).withLock(inner -> {}));
                    assertFalse(writer.isDone());
                }));
    }

    @SimulatedTest(members = 1)
    void neitherAFullDiskNorAnOutageFailsTheInnerCall(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("reader", builder -> builder.sessionTimeout(Duration.ofSeconds(20)));
        read(client).withLock(outer -> {
            ensemble.faults().setDiskFull(1, true);
            ensemble.advance(Duration.ofSeconds(2));
            assertEquals(outer.path(), read(client).callWithLock(Lease::path));
            ensemble.faults().isolate(client);
            ensemble.until(() -> !outer.isHeld());
            assertEquals(LeaseState.UNCERTAIN, read(client).callWithLock(Lease::state));
        });
    }

    @SimulatedTest
    void viewHasThePathOfTheInnerNamespace(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        read(client).withLock(outer -> {
            var _ = queueWriter(ensemble);
            DistributedReadWriteLock lock = DistributedReadWriteLock.at(client.namespace("/app"), "/catalog");
            lock.read().withLock(inner -> {
                assertEquals(outer.path(), "/app" + inner.path());
                assertEquals(Op.check(inner.path()), inner.checkOp());
                assertThrows(IllegalStateException.class, lock.write()::acquire);
            });
        });
    }

    @SimulatedTest
    void nothingElseSharesTheLease(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other)
            throws Exception {
        DistributedReadWriteLock elsewhere = DistributedReadWriteLock.at(client, "/app/prices");
        try (Lease taken = elsewhere.write().acquire()) {
            read(client).withLock(outer -> {
                var _ = queueWriter(ensemble);
                for (Acquirable<?> lock : List.of(
                        read(other),
                        elsewhere.read(),
                        DistributedReadWriteLock.at(client, PATH).write(),
                        LockSet.builder(client).read(PATH).build())) {
                    assertFalse(lock.tryWithLock(Duration.ZERO, inner -> {}), lock.toString());
                }
                assertEquals(Optional.empty(), read(client).tryAcquire());
                CompletableFuture<Boolean> ran = new CompletableFuture<>();
                ensemble.start(
                        client, "thread", () -> ran.complete(read(client).tryWithLock(Duration.ZERO, inner -> {})));
                assertFalse(ensemble.await(ran));
            });
        }
    }

    @SimulatedTest
    void lockWhosePathIsAPrefixOrAnExtensionDoesNotShareTheLease(PinfoldClient client, PinfoldClient writer)
            throws Exception {
        for (String path : List.of("/app/cat", "/app", PATH + "s", PATH + "/books")) {
            DistributedReadWriteLock.at(writer, path)
                    .write()
                    .withLock(writing -> read(client)
                            .withLock(outer -> assertFalse(
                                    DistributedReadWriteLock.at(client, path)
                                            .read()
                                            .tryWithLock(Duration.ZERO, inner -> {}),
                                    "a reader ran beside the writer of " + path)));
        }
    }

    @SimulatedTest
    void writerSharesItsLeaseOnlyAfterADowngrade(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedReadWriteLock.at(client, PATH).write().withLock(writing -> {
            var _ = queueWriter(ensemble);
            assertFalse(read(client).tryWithLock(Duration.ZERO, inner -> {}));
            try (Lease reading = writing.downgrade()) {
                assertEquals(reading.path(), read(client).callWithLock(Lease::path));
            }
        });
    }
}
