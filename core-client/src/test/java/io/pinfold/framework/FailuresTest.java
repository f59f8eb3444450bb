package io.pinfold.framework;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.PinfoldException;
import io.pinfold.QuotaExceededException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class FailuresTest {
    @Test
    void fullServerIsReportedAsAQuotaAndNotRetried() {
        PinfoldException refused = PinfoldException.of(ErrorCode.ofNumber(-7), "/a");

        assertInstanceOf(QuotaExceededException.class, refused);
        assertFalse(Failures.mayPass(refused));
    }

    @Test
    void wrappersOfFuturesAreRemoved() {
        NoNodeException cause = new NoNodeException("/a", "no node");

        assertSame(cause, Failures.causeOf(new CompletionException(new CompletionException(cause))));
    }

    @Test
    void otherExceptionsBecomeTheCauseOfAPinfoldException() {
        IllegalStateException cause = new IllegalStateException("a mistake");

        PinfoldException unexpected = Failures.causeOf(new CompletionException(cause));

        assertEquals(ErrorCode.SYSTEM_ERROR, unexpected.code());
        assertEquals("The call failed inside the client with java.lang.IllegalStateException", unexpected.getMessage());
        assertSame(cause, unexpected.getSuppressed()[0]);
    }

    @Test
    void onlyTheExpectedRefusalIsReplaced() {
        CompletableFuture<String> missing = CompletableFuture.failedFuture(new NoNodeException("/a", "no node"));
        IllegalStateException mistake = new IllegalStateException("a mistake");

        assertEquals(
                "none", Failures.ifRefused(missing, ErrorCode.NO_NODE, "none").join());
        assertEquals(
                "value",
                Failures.ifRefused(completedFuture("value"), ErrorCode.NO_NODE, "none")
                        .join());
        assertSame(missing.handle((value, failure) -> failure).join(), failureOf(missing, ErrorCode.NODE_EXISTS));
        assertSame(mistake, failureOf(CompletableFuture.failedFuture(mistake), ErrorCode.SYSTEM_ERROR));
    }

    private static Throwable failureOf(CompletableFuture<String> call, ErrorCode code) {
        return Failures.ifRefused(call, code, "none")
                .handle((value, failure) -> Failures.innermost(failure))
                .join();
    }
}
