package io.pinfold.server.engine;

import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's decision about a request. Immutable.
 *
 * @param zxid if logged, the request's own entry; else the last entry on which the answer may rest
 * @param logged whether the request is an entry of the log now
 * @param refusal why it is not, or OK
 * @param failedMulti the results of a refused multi
 * @param sessionId the session of the request
 * @param bytes what the entry takes
 */
public record Decision(
        long zxid,
        boolean logged,
        ErrorCode refusal,
        @Nullable List<OpResult> failedMulti,
        long sessionId,
        int bytes) {
    /** Stands for a decision that is not made yet; compared by identity. */
    static final Decision NONE = accepted(0, 0);

    /** The request is an entry of the log. */
    static Decision logged(long zxid, long sessionId, int bytes) {
        return new Decision(zxid, true, ErrorCode.OK, null, sessionId, bytes);
    }

    /** The request has no entry of its own, and succeeds once everything up to a zxid is applied. */
    static Decision accepted(long zxid, long sessionId) {
        return new Decision(zxid, false, ErrorCode.OK, null, sessionId, 0);
    }

    public static Decision refused(long zxid, ErrorCode refusal, long sessionId) {
        return new Decision(zxid, false, refusal, null, sessionId, 0);
    }
}
