package io.pinfold.client;

import io.pinfold.BadArgumentsException;
import io.pinfold.CallHistory;
import io.pinfold.ConnectionLostException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.SessionExpiredException;
import io.pinfold.client.net.ClientEnvironment;
import io.pinfold.client.session.Call.Loss;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the exceptions of failed calls, with what the client knows of its session and servers. Thread-safe, except for
 * {@link #replyTooLong}, which is confined to the client's loop.
 */
final class CallFailures {
    private static final Logger LOG = LoggerFactory.getLogger(PinfoldClient.class);
    /** The log names at most this many znodes with too long replies, because their paths take memory. */
    private static final int MOST_TOO_LONG = 1000;

    private final ClientSettings settings;
    private final ClientEnvironment environment;
    private final SessionNotifier sessionNotifier;
    /** Znodes whose replies were too long; each is logged once. */
    private final Set<String> tooLong = new HashSet<>();

    CallFailures(ClientSettings settings, ClientEnvironment environment, SessionNotifier sessionNotifier) {
        this.settings = settings;
        this.environment = environment;
        this.sessionNotifier = sessionNotifier;
    }

    /** {@return the session, the failed attempts and the duration of a call} */
    CallHistory history(int setbacks, long startNanos) {
        return new CallHistory(
                sessionNotifier.current().id(), setbacks, Duration.ofNanos(environment.nanoTime() - startNanos));
    }

    /** {@return the failure of a change that was sent and may have taken effect} */
    PinfoldException unknownOutcome(String path, Loss why, int setbacks, long startNanos) {
        String what = switch (why) {
            case CONNECTION -> "the connection was lost";
            case DEADLINE -> "the operation timed out";
            case SESSION -> "the session expired";
            case CLOSED -> "the client was closed";
            case AUTH -> "the server refused the credentials";
        };
        return new OutcomeUnknownException(
                path,
                "The change of " + path + " was sent, and " + what
                        + " before the answer came. It may have happened: read " + path + " before you repeat it"
                        + describe(setbacks, startNanos));
    }

    /** {@return the failure of a call that certainly had no effect} */
    PinfoldException withoutEffect(String path, Loss why, int setbacks, long startNanos) {
        return switch (why) {
            case CONNECTION ->
                new ConnectionLostException(
                        path,
                        "The call on " + path + " had no effect, and the retry policy does not retry it: "
                                + sessionNotifier.trouble() + describe(setbacks, startNanos));
            case DEADLINE -> timedOut(path, describe(setbacks, startNanos));
            case SESSION ->
                new SessionExpiredException(
                        path, "The session expired while the call on " + path + " waited; it had no effect");
            case CLOSED ->
                sessionNotifier.closed(
                        path, "The client is closed; the call on " + path + " had no effect. Close the client last");
            case AUTH -> sessionNotifier.authFailed(path);
        };
    }

    private PinfoldException timedOut(String path, String history) {
        String within = " within " + settings.operationTimeout().toMillis() + " ms";
        SessionState state = sessionNotifier.current().state();
        return state == SessionState.CONNECTED || state == SessionState.READ_ONLY
                ? new OperationTimeoutException(
                        path, "The server did not answer the call on " + path + within + "; it had no effect" + history)
                : new ConnectionLostException(
                        path,
                        "No server answered the call on " + path + within + ": " + sessionNotifier.trouble() + history);
    }

    private String describe(int setbacks, long startNanos) {
        long millis = history(setbacks, startNanos).elapsed().toMillis();
        Session session = sessionNotifier.current();
        return " (" + (session.id() == 0 ? "no session yet" : "session " + session) + ", " + setbacks
                + (setbacks == 1 ? " failed attempt" : " failed attempts") + " in " + millis + " ms)";
    }

    /** {@return the failure of a call whose session had ended before it was sent} */
    static PinfoldException endedBefore(String path) {
        return new SessionExpiredException(
                path, "The session to which the call on " + path + " is bound has ended; it had no effect");
    }

    /**
     * {@return the failure of a call whose reply was skipped}
     *
     * @param isRead whether it is certain that the call changed nothing
     */
    PinfoldException replyTooLong(String path, int length, boolean isRead) {
        int longest = settings.maxReplyBytes();
        if (tooLong.size() < MOST_TOO_LONG && tooLong.add(path)) {
            LOG.warn("reply-too-long client={} path={} bytes={} limit={}", settings.name(), path, length, longest);
        }
        String what =
                "The reply to the call on " + path + " takes " + length + " bytes, but this client accepts at most "
                        + longest + " bytes. Raise the limit with ClientBuilder.maxReplyBytes, or store less data";
        return isRead ? new BadArgumentsException(path, what) : new OutcomeUnknownException(path, what);
    }
}
