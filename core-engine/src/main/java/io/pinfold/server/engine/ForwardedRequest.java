package io.pinfold.server.engine;

import io.pinfold.AuthId;
import io.pinfold.wire.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's request as the leader gets it. Immutable.
 *
 * @param kind the kind of request
 * @param member the member that the client is connected to
 * @param seq that member's number of the request, which the decision names
 * @param connection that member's number of the connection
 * @param sessionId the session, 0 for a new one
 * @param xid the client's number of the request
 * @param timeoutMillis the timeout of a session that begins or moves
 * @param request the requested change; null for other kinds
 * @param identities the identities of the client
 */
public record ForwardedRequest(
        PendingRequest.Kind kind,
        int member,
        long seq,
        long connection,
        long sessionId,
        int xid,
        int timeoutMillis,
        @Nullable Request request,
        List<AuthId> identities) {}
