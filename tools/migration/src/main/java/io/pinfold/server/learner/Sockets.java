package io.pinfold.server.learner;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;

/** Opens connections to other servers. A simulation has connections of its own. Thread-safe. */
@FunctionalInterface
public interface Sockets {
    /** Those of this machine. An interrupt ends whatever waits for them, because each belongs to a channel. */
    Sockets LIVE = (host, port, timeoutMillis) -> {
        Socket socket = SocketChannel.open().socket();
        boolean isConnected = false;
        try {
            socket.connect(new InetSocketAddress(host, port), timeoutMillis);
            isConnected = true;
            return socket;
        } finally {
            if (!isConnected) {
                socket.close();
            }
        }
    };

    /** {@return an open connection} */
    Socket connect(String host, int port, int timeoutMillis) throws IOException;

    /** {@return whether the machine answers that nobody listens there} A machine that is silent proves nothing. */
    default boolean isRefused(String host, int port, int timeoutMillis) {
        try {
            connect(host, port, timeoutMillis).close();
            return false;
        } catch (IOException e) {
            return isRefusal(e);
        }
    }

    /** The message is in the language of the operating system. Its own timeout, the other reason, is longer than those here. */
    static boolean isRefusal(IOException e) {
        return e instanceof ConnectException;
    }
}
