package io.pinfold.internal;

import io.pinfold.ClientClosedException;
import io.pinfold.PinfoldException;
import io.pinfold.client.Session;
import io.pinfold.internal.core.StoppedSession;
import java.util.Optional;

/** Tells the caller of a recipe that its client is closed. Stateless. */
public final class ClosedClient {
    private ClosedClient() {}

    /**
     * {@return the exception for the caller, which names the error or the revoked login if one has stopped the client}
     *
     * @param session the client's last session
     * @param path the recipe's path
     */
    public static PinfoldException failure(Session session, String path) {
        Optional<PinfoldException> stopped =
                session instanceof StoppedSession known ? known.stopFailure(path) : Optional.empty();
        return stopped.orElseGet(
                () -> new ClientClosedException(path, "Cannot use " + path + ": its client was closed"));
    }
}
