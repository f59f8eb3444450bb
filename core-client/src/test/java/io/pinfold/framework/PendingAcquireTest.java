package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PendingAcquireTest {
    private final FakeClient client = new FakeClient();
    private final List<String> released = new ArrayList<>();
    private final List<String> withdrawn = new ArrayList<>();
    private final PendingAcquire<String> pending =
            new PendingAcquire<>(client, "/thing", released::add, () -> withdrawn.add("/thing"));

    @AfterEach
    void clearTheInterrupt() {
        Thread.interrupted();
    }

    @Test
    void grantReachesTheCaller() throws Exception {
        assertTrue(pending.grant("lease"));

        assertEquals(Optional.of("lease"), pending.await());
        assertEquals(List.of(), released);
    }

    @Test
    void grantAfterACancellationIsReleased() {
        CompletableFuture<String> future = pending.toFuture(Optional::orElseThrow);
        future.cancel(false);

        assertFalse(pending.grant("lease"));

        assertEquals(List.of("/thing"), withdrawn);
        assertEquals(List.of("lease"), released);
    }

    @Test
    void grantCancelledBeforeItsDeliveryIsNotConverted() {
        List<String> begun = new ArrayList<>();
        CompletableFuture<Boolean> future = pending.toFuture(lease -> begun.add(lease.orElseThrow()));
        assertTrue(pending.grant("lease"));

        future.cancel(false);
        client.time.settle();

        assertEquals(List.of("lease"), released);
        assertEquals(List.of(), begun);
    }

    @Test
    void grantAtTheMomentOfAnInterruptIsReleased() {
        pending.grant("lease");
        Thread.currentThread().interrupt();

        assertThrows(InterruptedException.class, pending::await);

        assertEquals(List.of("lease"), released);
    }

    @Test
    void grantThatTheRecipeCannotConvertFailsTheFutureAndIsReleased() {
        CompletableFuture<String> future = pending.toFuture(lease -> {
            throw new IllegalStateException("no space");
        });
        pending.grant("lease");
        client.time.settle();

        assertInstanceOf(
                IllegalStateException.class,
                assertThrows(CompletionException.class, future::join).getCause());
        assertEquals(List.of("lease"), released);
    }

    @Test
    void expiredWaitEndsSoonAfterTheConnectionIsLost() {
        CompletableFuture<Boolean> future = pending.within(Duration.ZERO).toFuture(Optional::isPresent);
        client.time.advance(Duration.ofMillis(1500));
        assertFalse(future.isDone());

        client.session.state = SessionState.SUSPENDED;
        client.time.advance(Duration.ofSeconds(1));

        assertTrue(future.isDone());
        assertInstanceOf(
                ConnectionLostException.class,
                assertThrows(CompletionException.class, future::join).getCause());
    }

    @Test
    void failureOfAnyKindIsThrownAsItIs() {
        NoClassDefFoundError failure = new NoClassDefFoundError("user's class");
        pending.fail(new CompletionException(failure));

        assertEquals(failure, assertThrows(NoClassDefFoundError.class, pending::await));
    }
}
