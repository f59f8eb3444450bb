package io.pinfold.server.tree;

import io.pinfold.AuthId;
import java.util.List;

/**
 * The session and the identities of the client that sent a request. Immutable.
 *
 * @param sessionId the session; 0 for the server itself
 * @param ids the identities of the connection
 */
public record Caller(long sessionId, List<AuthId> ids) {
    public Caller {
        ids = List.copyOf(ids);
    }
}
