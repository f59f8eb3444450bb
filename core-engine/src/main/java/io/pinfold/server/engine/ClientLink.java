package io.pinfold.server.engine;

import io.pinfold.AuthId;
import java.util.List;

/** The socket of a client, implemented by the transport. Confined to the node loop. */
public interface ClientLink {
    /**
     * Sends bytes, in the order of the calls. The engine reuses the array when this returns.
     */
    void send(byte[] bytes, int length);

    /**
     * Closes the socket behind what was sent.
     *
     * @param orderly whether this is the usual end of a connection, and nothing that an operator should hear of
     */
    void close(String reason, boolean orderly);

    /** {@return the identities that the client proved when it connected, for example by a certificate} */
    default List<AuthId> proven() {
        return List.of();
    }

    /** {@return the port of the client; 0 if there is none} */
    default int remotePort() {
        return 0;
    }

    /** {@return whether the connection is encrypted} */
    default boolean isSecure() {
        return false;
    }

    /** {@return whether the admin port opened it for an operator, who needs a session even at the session limit} */
    default boolean isOperator() {
        return false;
    }

    /** Takes the next step of a SASL login. */
    default SaslStep sasl(byte[] token) {
        return SaslStep.NONE;
    }

    /** Reports the heap that the engine uses for this client, beyond what every connection takes. */
    default void keeps(long bytes) {}

    /** {@return whether the client can be sent more; if not, {@link Engine#onWritable} follows} */
    default boolean isWritable() {
        return true;
    }

    /** Stops or resumes reading from the socket: the engine's only way to slow a client down. */
    void read(boolean wanted);
}
