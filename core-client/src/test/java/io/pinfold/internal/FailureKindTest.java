package io.pinfold.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.ClientClosedException;
import io.pinfold.ErrorCode;
import io.pinfold.LeaseLostException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class FailureKindTest {
    private static FailureKind kindOf(ErrorCode code) {
        return FailureKind.of(new CompletionException(PinfoldException.of(code, "/a")));
    }

    @Test
    void clientTimeoutAndFullServerDifferAlthoughTheyShareACode() {
        assertEquals(FailureKind.TRANSIENT, FailureKind.of(new OperationTimeoutException("/a", "No answer")));
        assertEquals(FailureKind.NO_ROOM, kindOf(ErrorCode.NO_ROOM));
        assertEquals(
                FailureKind.NO_ROOM,
                FailureKind.of(new TransactionFailedException(0, List.of(ErrorCode.NO_ROOM), "/a", "Full")));
    }

    @Test
    void lostReplyAndLostConnectionDifferAlthoughTheyShareACode() {
        assertEquals(FailureKind.OUTCOME_UNKNOWN, FailureKind.of(new OutcomeUnknownException("/a", "No reply")));
        assertEquals(FailureKind.TRANSIENT, kindOf(ErrorCode.CONNECTION_LOSS));
    }

    @Test
    void lostLeaseAndExpiredSessionDifferAlthoughTheyShareACode() {
        assertEquals(FailureKind.REFUSED, FailureKind.of(new LeaseLostException("/a", "Lost")));
        assertEquals(FailureKind.TRANSIENT, kindOf(ErrorCode.SESSION_EXPIRED));
    }

    @Test
    void onlyTheEndOfTheClientIsFinal() {
        assertEquals(FailureKind.FINAL, FailureKind.of(new ClientClosedException("/a", "Closed")));
        assertEquals(FailureKind.FINAL, kindOf(ErrorCode.AUTH_FAILED));
        assertEquals(FailureKind.TRANSIENT, kindOf(ErrorCode.SESSION_EXPIRED));
        assertEquals(FailureKind.REFUSED, kindOf(ErrorCode.NO_AUTH));
        assertEquals(FailureKind.REFUSED, FailureKind.of(new IllegalStateException("A bug in a listener")));
    }
}
