package io.pinfold.server.move;

import io.pinfold.server.consensus.ClusterMember;
import java.io.IOException;

/** Connects a server with others that will be members of the same ensemble. A simulation has connections of its own. Thread-safe. */
@FunctionalInterface
public interface TakeoverCaller {
    /** A connection to another server, which answers each line. Confined to one thread. */
    interface Call extends AutoCloseable {
        /** {@return the answer of the other server} Blocks. */
        String ask(String line, long timeoutMillis) throws IOException;

        @Override
        void close();
    }

    /** {@return a connection to a server} Blocks. */
    Call call(ClusterMember member) throws IOException;
}
