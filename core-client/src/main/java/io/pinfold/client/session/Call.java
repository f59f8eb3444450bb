package io.pinfold.client.session;

import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import org.jspecify.annotations.Nullable;

/**
 * One request of a client, as the session sees it. Confined to the client's loop from its submission on, except where a
 * method says otherwise.
 */
public interface Call {
    /** How far the request got before it was lost. */
    enum Progress {
        /** No part of it was passed to a connection. */
        NOT_SENT,
        /** It was passed to a connection; its change may have happened. */
        SENT
    }

    /** Why a call gets no answer. */
    enum Loss {
        /** Its connection was lost, or no server of the list could be reached while it waited. */
        CONNECTION,
        /** Its own deadline passed. */
        DEADLINE,
        /** Its session ended. */
        SESSION,
        /** The application closed the client. */
        CLOSED,
        /** The server refused the credentials; all calls of the client fail from now on. */
        AUTH
    }

    /** {@return the whole frame, length included; the session writes the xid into its copy} */
    byte[] frame();

    /** {@return whether the request succeeds only after a quorum has stored it} */
    boolean isWrite();

    /** {@return the deadline of this call, by the loop's clock; {@link Long#MAX_VALUE} for none} */
    long deadlineNanos();

    /** {@return the watch that this call sets, if any} */
    @Nullable
    WatchRequest watch();

    /**
     * {@return whether the caller no longer waits for the answer; then the call is not sent, and an answer is ignored}
     */
    boolean isSettled();

    /** No server of the list could be reached, which counts as an attempt. {@return whether the call waits for the next one} */
    boolean tryAgain();

    /** The session sends the call now, unless {@link #isSettled()} returns true directly afterwards. */
    void beforeSending();

    /** {@return whether the call was sent, and neither answered nor lost since} */
    boolean isUnderWay();

    /**
     * The answer has arrived.
     *
     * @param err the error code, 0 for success
     * @param body the reply after its header
     * @throws MalformedFrameException if the body is no valid answer to this call; the session then drops the
     *     connection
     */
    void replied(int err, JuteReader body) throws MalformedFrameException;

    /**
     * The answer was longer than the client allows, and was skipped.
     *
     * @param length the length of the answer in bytes
     */
    void replyTooLong(int length);

    /**
     * The call gets no answer.
     *
     * @param loss the reason
     * @param progress how far the request got
     */
    void lost(Loss loss, Progress progress);
}
