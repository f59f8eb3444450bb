package io.pinfold.client.session;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The client's side of a SASL login, which runs first on each new connection. Confined to the client's loop. */
public interface SaslExchange {
    /** The login failed on this connection. */
    final class Refused extends Exception {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param message what failed, as the end of a sentence
         * @param cause the cause, or {@code null}
         */
        public Refused(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Gets what a login needs that others have to be asked for, before the connection is opened.
     *
     * @param server where the client is going to log in
     * @param then gets the result on any thread: null, or why a login is not possible now, as the end of a sentence
     * @return whether there is something to get; if not, {@code then} is not called
     */
    default boolean prepare(ServerAddress server, Consumer<@Nullable String> then) {
        return false;
    }

    /**
     * Prepares later logins in the background, after the first one has succeeded. Whatever provides their credentials may
     * fail together with a server.
     *
     * @param servers all servers to which the client may move
     */
    default void prepareAll(List<ServerAddress> servers) {}

    /**
     * Starts a login on a new connection.
     *
     * @return the first message
     * @throws Refused if the login cannot start
     */
    byte[] begin() throws Refused;

    /**
     * Answers a message of the server.
     *
     * @param challenge the server's message
     * @return the next message; null when the login has succeeded on both sides
     * @throws Refused if the server refused the login, or does not know the password
     */
    byte @Nullable [] answer(byte[] challenge) throws Refused;

    /** The server answered with nothing. {@return whether that ends the login: the client was done, and the server proved who it is} */
    default boolean accepted() {
        return false;
    }

    /** The login failed. {@return whether the client tries again without a time limit, because an earlier one succeeded and another may} */
    default boolean refused() {
        return false;
    }

    /** Ends what works in the background. */
    default void close() {}
}
