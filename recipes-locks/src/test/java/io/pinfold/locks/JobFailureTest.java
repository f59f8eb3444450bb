package io.pinfold.locks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.LeaseLostException;
import io.pinfold.client.CreateOptions;
import io.pinfold.testing.scene.OnServers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The trace that a failed run leaves, on both servers. */
@OnServers
class JobFailureTest extends RecipeScene {
    private final AtomicInteger hour = new AtomicInteger(10);

    @Test
    void failuresAreCountedWithoutTheirMessagesUntilASuccess() throws Exception {
        List<Acl> acl = List.of(new Acl(Acl.ALL, "ip", "127.0.0.1"));
        JobGuard job = hourly().owner("alice").acl(acl).build();
        AtomicLong token = new AtomicLong();
        fail(job, run -> {});
        fail(job, run -> token.set(run.fencingToken()));

        JobFailure failure = job.inspect().failure().orElseThrow();
        Instant begin = Instant.EPOCH.plus(Duration.ofHours(10));
        assertEquals(
                new JobFailure(token.get(), 10, begin, failure.time(), 2, "java.io.IOException", "alice"), failure);
        assertFalse(new String(client.get(child()).data(), UTF_8).contains("secret"));
        assertEquals(acl, client.getAcl(child()));

        assertTrue(job.runIfDue(run -> {}));
        assertEquals(Optional.empty(), client.exists(child()));
    }

    @Test
    void failuresOfAnAtMostOnceJobShowBesideItsRecord() throws Exception {
        JobGuard job = hourly().atMostOnce().build();
        fail(job, run -> {});
        hour.incrementAndGet();
        fail(job, run -> {});
        assertEquals(2, job.inspect().failure().orElseThrow().count());

        hour.incrementAndGet();
        assertTrue(job.runIfDue(run -> {}));
        assertEquals(Optional.empty(), client.exists(child()));
    }

    @Test
    void failureThatCannotBeDeletedIsHiddenByASuccessAndNotCounted() throws Exception {
        JobGuard job = hourly().build();
        fail(job, run -> {});
        client.create(child() + "/obstacle", null);

        assertTrue(job.runIfDue(run -> {}));
        assertEquals(Optional.empty(), job.inspect().failure());

        hour.incrementAndGet();
        fail(job, run -> {});
        assertEquals(1, job.inspect().failure().orElseThrow().count());
    }

    @Test
    void jobThatThrowsAfterCompletingItsRunHasANewFailure() {
        JobGuard job = hourly().build();
        fail(job, run -> {});
        fail(job, JobRun::complete);

        assertEquals(1, job.inspect().failure().orElseThrow().count());
    }

    @Test
    void runWithoutItsLeaseStoresNothing() {
        JobGuard job = hourly().interruptOnLoss(false).build();

        fail(job, run -> other.delete(run.lease().path()));

        assertEquals(Optional.empty(), client.exists(child()));
    }

    @Test
    void runThatExceedsItsLimitHasFailed() {
        JobGuard job = hourly().maxHold(Duration.ofMillis(1)).build();

        assertThrows(
                LeaseLostException.class,
                () -> job.runIfDue(run -> get(run.lease().lost())));

        assertEquals(
                LeaseLostException.class.getName(),
                job.inspect().failure().orElseThrow().exceptionClass());
    }

    @Test
    void znodeOfTheApplicationWithTheSameNameIsLeftAlone() throws Exception {
        byte[] data = {'?'};
        client.create(child(), data, CreateOptions.PERSISTENT.withParents());
        JobGuard job = hourly().build();

        fail(job, run -> {});
        assertTrue(job.runIfDue(run -> {}));

        assertArrayEquals(data, client.get(child()).data());
    }

    @Test
    @Tag("slow")
    void callerGetsItsExceptionDuringAnOutage() {
        try {
            fail(hourly().build(), run -> network.isolate());
        } finally {
            network.restore();
        }
    }

    @Test
    void failureIsCountedOnceDespiteALostReply() throws Exception {
        JobGuard job = hourly().build();
        CompletableFuture<CompletableFuture<Void>> lost = new CompletableFuture<>();
        fail(job, run -> {});

        fail(job, run -> lost.complete(network.loseReply(MULTI, 1)));

        get(get(lost));
        assertEquals(2, job.inspect().failure().orElseThrow().count());
    }

    private static void fail(JobGuard job, JobGuard.Job<RuntimeException> before) {
        IOException own = new IOException("secret");
        assertSame(
                own,
                assertThrows(
                        IOException.class,
                        () -> job.runIfDue(run -> {
                            before.run(run);
                            throw own;
                        })));
    }

    private String child() {
        return path + "/failure";
    }

    private JobGuard.Builder hourly() {
        return JobGuard.builder(client, path)
                .period(Duration.ofHours(1))
                .clock(() -> Instant.EPOCH.plus(Duration.ofHours(hour.get())));
    }
}
