package io.pinfold.spring;

import io.pinfold.CallHistory;
import io.pinfold.ConnectionLostException;
import io.pinfold.PinfoldException;
import io.pinfold.SessionExpiredException;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.internal.FailureKind;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Tells an outage of the servers from a pause of this process, for the jobs of one client. The session looks the same
 * after both, so the only evidence of an outage is a call that has waited for the operation timeout. Thread-safe.
 */
final class JobOutages {
    /** A timeout that is reported this much too late has passed while the process was paused. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ClientRuntime runtime;
    private volatile OptionalLong timedOutNanos = OptionalLong.empty();

    JobOutages(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** {@return whether a call has timed out, and no server has answered since} */
    boolean isOngoing(Session session) {
        OptionalLong timedOut = timedOutNanos;
        SessionState state = session.state();
        return timedOut.isPresent()
                && (state == SessionState.SUSPENDED || state == SessionState.EXPIRED)
                && runtime.nanoTime() - timedOut.getAsLong()
                        <= session.silence().toNanos();
    }

    /** {@return whether a pause can explain that a job could not begin, so that another attempt is likely to succeed} */
    boolean mayBePause(PinfoldException failure) {
        return failure instanceof SessionExpiredException
                || (FailureKind.of(failure) == FailureKind.TRANSIENT
                        && lateness(failure).compareTo(PAUSE) > 0);
    }

    /** Records that a job could not begin. */
    void failed(PinfoldException failure) {
        if (failure instanceof ConnectionLostException && !lateness(failure).isNegative() && !mayBePause(failure)) {
            timedOutNanos = OptionalLong.of(runtime.nanoTime());
        }
    }

    private Duration lateness(PinfoldException failure) {
        return failure.history().map(CallHistory::elapsed).orElse(Duration.ZERO).minus(runtime.operationTimeout());
    }
}
