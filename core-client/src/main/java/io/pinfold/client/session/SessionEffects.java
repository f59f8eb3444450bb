package io.pinfold.client.session;

/**
 * What a {@link ClientSession} wants done with connections. Confined to the client's loop: called while the session processes an input.
 * An implementation must not call back into the session before that input is done, except with {@code submit} and
 * {@code resubmit}.
 */
public interface SessionEffects {
    /**
     * Opens a connection, and reports {@code connected} or {@code disconnected} later. At most one is open at a time.
     *
     * @param connection the number of this connection, to be passed with each input that concerns it
     * @param address the server's address; its name must be resolved again
     */
    void connect(int connection, ServerAddress address);

    /**
     * Sends bytes; the session may reuse the array afterwards.
     *
     * @param connection the connection's number
     * @param bytes holds the bytes
     * @param length the number of bytes, from the start of the array
     */
    void send(int connection, byte[] bytes, int length);

    /**
     * Closes a connection, or stops opening it. It needs no further reports.
     *
     * @param connection the connection's number
     */
    void disconnect(int connection);

    /**
     * A server could not be reached, or closed the connection before the session was attached.
     *
     * @param address the server's address
     * @param reason the reason, as the end of a sentence
     */
    void unreachable(ServerAddress address, String reason);

    /**
     * Closes, on another connection, a session that may still exist although it has expired for this client.
     *
     * @param session the session
     */
    void closeLater(AbandonedSession session);
}
