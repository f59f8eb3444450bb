package io.pinfold.client.net;

/** Receives the events of one connection. Called on the loop. */
public interface ServerConnectionListener {
    /** The lookup of the server's name has begun or ended. */
    default void resolving(boolean isUnderWay) {}

    /** The server has accepted the TCP connection, and the TLS handshake has begun. */
    default void securing() {}

    /** The connection is open. */
    void connected();

    /** Bytes arrived; the caller may reuse the array afterwards. */
    void received(byte[] bytes, int offset, int length);

    /** All bytes of this turn of the loop were delivered: collected requests may be sent. */
    void turnEnded();

    /** The connection could not be opened, or was closed; this is the last event. */
    void disconnected(String reason);

    /** Like {@link #disconnected}, if the cause is an error in this process. */
    default void failed(Error error) {
        disconnected(error.toString());
    }
}
