package io.pinfold.internal;

import io.pinfold.ClientClosedException;
import io.pinfold.PinfoldException;
import io.pinfold.client.Session;

/** Tells the caller of a recipe that its client is closed. Stateless. */
public final class ClosedClient {
    private ClosedClient() {}

    /**
     * {@return the exception for the caller, which names the error or the refused credentials if they have stopped the client}
     *
     * @param session the client's last session
     * @param path the recipe's path
     */
    public static PinfoldException failure(Session session, String path) {
        return failure(session, path, "Cannot use " + path + ": its client was closed");
    }

    /**
     * {@return the same for a recipe that ends with its client, and can also be closed by itself}
     *
     * @param session the client's last session
     * @param path the recipe's path
     * @param message the message if the application has closed the recipe or the client
     */
    public static PinfoldException failure(Session session, String path, String message) {
        return Internals.of(session).stopFailure(path).orElseGet(() -> new ClientClosedException(path, message));
    }
}
