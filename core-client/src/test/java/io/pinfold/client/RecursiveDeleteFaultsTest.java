package io.pinfold.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.AuthFailedException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.Stat;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The deletion of a tree with one znode, through a member that learns of changes only by a {@code sync}. */
class RecursiveDeleteFaultsTest {
    /** The {@code czxid} of the znode at the leader and at the member; 0 if there is none. */
    private long committed = 5;

    private long visible = 5;
    private Runnable afterDeletion = () -> {};
    private @Nullable AuthFailedException refusal;

    private final RecursiveDelete deletion = new RecursiveDelete((AsyncClient) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {AsyncClient.class},
            (proxy, method, arguments) -> answer(method.getName())));

    private CompletableFuture<?> answer(String call) {
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal);
        }
        switch (call) {
            case "sync" -> visible = committed;
            case "delete" -> {
                committed = 0;
                afterDeletion.run();
            }
            case "exists" -> {
                Stat stat = new Stat(visible, visible, 0, 0, 0, 0, 0, 0, 0, 0, visible);
                return CompletableFuture.completedFuture(Optional.of(stat).filter(any -> visible != 0));
            }
            default -> throw new UnsupportedOperationException(call);
        }
        return CompletableFuture.completedFuture(null);
    }

    @AfterEach
    void clearTheInterrupt() {
        Thread.interrupted();
    }

    @Test
    void znodeThatWasCreatedAgainStays() {
        afterDeletion = () -> {
            committed = 9;
            afterDeletion = () -> visible = 0;
        };

        deletion.delete("/app");

        assertEquals(9, committed);
    }

    @Test
    void znodeThatTheMemberDoesNotKnowYetIsDeleted() {
        visible = 0;

        deletion.delete("/app");

        assertEquals(0, committed);
    }

    @Test
    void interruptAfterADeletionDoesNotClaimThatNothingChanged() {
        afterDeletion = () -> Thread.currentThread().interrupt();

        assertThrows(OutcomeUnknownException.class, () -> deletion.delete("/app"));

        assertTrue(Thread.currentThread().isInterrupted(), "the flag is kept");
    }

    @Test
    void refusedCredentialsAfterADeletionDoNotClaimThatNothingChanged() {
        afterDeletion = () -> refusal = new AuthFailedException("/app", "refused");

        assertThrows(OutcomeUnknownException.class, () -> deletion.delete("/app"));
    }

    @Test
    void interruptedThreadDeletesNothing() {
        Thread.currentThread().interrupt();

        assertThrows(OperationTimeoutException.class, () -> deletion.delete("/app"));

        assertEquals(5, committed);
    }
}
