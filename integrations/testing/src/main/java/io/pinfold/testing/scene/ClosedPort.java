package io.pinfold.testing.scene;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A port of this machine that refuses every connection, and that no other process gets meanwhile. Thread-safe. */
public final class ClosedPort implements AutoCloseable {
    private final Socket taken = new Socket();

    /** Takes a free port. */
    public ClosedPort() {
        try {
            taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException("there is no free port", e);
        }
    }

    /** {@return the address as clients want it} */
    public String connectString() {
        return "127.0.0.1:" + taken.getLocalPort();
    }

    @Override
    public void close() {
        try {
            taken.close();
        } catch (IOException e) {
            throw new UncheckedIOException("the port cannot be released", e);
        }
    }
}
