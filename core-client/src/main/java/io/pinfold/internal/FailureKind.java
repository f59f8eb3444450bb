package io.pinfold.internal;

import io.pinfold.AuthFailedException;
import io.pinfold.ClientClosedException;
import io.pinfold.LeaseLostException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import org.jspecify.annotations.Nullable;

/** What the failure of a request means for a recipe that might repeat it. */
public enum FailureKind {
    /** No server that could serve the request has answered, and the request had no effect. */
    TRANSIENT,
    /** A write was sent and its reply was lost, so it may have taken effect. */
    OUTCOME_UNKNOWN,
    /** The server is full, or a quota or another limit is reached. The request had no effect. */
    NO_ROOM,
    /** The server has refused the request for another reason, its lease is lost, or the user's code has failed. */
    REFUSED,
    /** The client is closed or its credentials were rejected, so no further request can succeed. */
    FINAL;

    /**
     * {@return the kind of a failure}
     *
     * @param failure the exception of a request, with or without the wrappers that futures add
     */
    public static FailureKind of(@Nullable Throwable failure) {
        if (failure == null || !(Futures.unwrap(failure) instanceof PinfoldException cause)) {
            return REFUSED;
        }
        if (cause instanceof ClientClosedException || cause instanceof AuthFailedException) {
            return FINAL;
        }
        if (cause instanceof OutcomeUnknownException) {
            return OUTCOME_UNKNOWN;
        }
        if (cause instanceof LeaseLostException) {
            return REFUSED; // it has the code of an expired session, but a new session does not bring the lease back
        }
        return switch (cause.code()) {
            case CONNECTION_LOSS, REQUEST_TIMEOUT, SESSION_EXPIRED, SESSION_MOVED, THROTTLED, NOT_READ_ONLY ->
                TRANSIENT;
            // Servers use the code of the client's own timeouts to say that they are full.
            case OPERATION_TIMEOUT -> cause instanceof OperationTimeoutException ? TRANSIENT : NO_ROOM;
            case QUOTA_EXCEEDED -> NO_ROOM;
            default -> REFUSED;
        };
    }

    /** {@return whether the request got no answer, so that it can be repeated at once if it is idempotent} */
    public boolean isOutage() {
        return this == TRANSIENT || this == OUTCOME_UNKNOWN;
    }
}
