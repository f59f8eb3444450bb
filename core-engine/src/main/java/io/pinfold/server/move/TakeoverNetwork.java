package io.pinfold.server.move;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Supplier;

/** Lets servers that will be members of one ensemble talk before they are. Thread-safe. */
public interface TakeoverNetwork extends TakeoverCaller, AutoCloseable {
    /** Answers one caller, on a thread of its own. Closed when the caller is gone. */
    interface Callee extends AutoCloseable {
        /** {@return the answer, which is one line} */
        String answer(String line);

        @Override
        void close();
    }

    /**
     * Lets others call.
     *
     * @param callee makes one for each caller
     * @throws IOException if the address cannot be used; the message names it
     */
    void listen(InetSocketAddress address, Supplier<Callee> callee) throws IOException;

    @Override
    void close();
}
