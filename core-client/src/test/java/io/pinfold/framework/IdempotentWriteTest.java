package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.AuthFailedException;
import io.pinfold.ClientClosedException;
import io.pinfold.NoNodeException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.SessionExpiredException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class IdempotentWriteTest {
    private static final OutcomeUnknownException UNKNOWN = new OutcomeUnknownException("/a", "the answer was lost");

    static List<PinfoldException> withoutAnswer() {
        return List.of(
                new SessionExpiredException("/a", "expired"),
                new ClientClosedException("/a", "closed"),
                new AuthFailedException("/a", "refused"));
    }

    @ParameterizedTest
    @MethodSource("withoutAnswer")
    void lostAnswerIsReportedIfNoLaterAttemptReachesTheServer(PinfoldException later) {
        assertSame(UNKNOWN, failureOf(UNKNOWN, later));
    }

    @Test
    void laterAnswerOfTheServerIsReported() {
        assertInstanceOf(NoNodeException.class, failureOf(UNKNOWN, new NoNodeException("/a", "missing")));
    }

    @Test
    void exceptionOfTheCallerIsNotReplaced() {
        IllegalStateException mine = new IllegalStateException("not a semaphore");

        CompletableFuture<Void> write = IdempotentWrite.repeat(() -> CompletableFuture.failedFuture(mine));

        assertSame(mine, assertThrows(CompletionException.class, write::join).getCause());
    }

    private static Throwable failureOf(PinfoldException... attempts) {
        Queue<PinfoldException> left = new ArrayDeque<>(List.of(attempts));
        CompletableFuture<Void> write = IdempotentWrite.repeat(() -> CompletableFuture.failedFuture(left.remove()));
        Throwable failure = assertThrows(CompletionException.class, write::join).getCause();
        assertEquals(0, left.size());
        return failure;
    }
}
