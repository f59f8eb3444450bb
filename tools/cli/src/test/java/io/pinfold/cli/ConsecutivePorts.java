package io.pinfold.cli;

import io.pinfold.server.ports.LoopbackPorts;
import java.io.IOException;

/** Finds ports for programs that derive all their ports from one base port. */
final class ConsecutivePorts {
    private ConsecutivePorts() {}

    /** {@return the first of that many consecutive ports, all of which are free now} */
    static int pick(int count) throws IOException {
        int first = LoopbackPorts.pick();
        for (int last = first; last - first + 1 < count; ) {
            int port = LoopbackPorts.pick();
            if (port != last + 1) {
                first = port;
            }
            last = port;
        }
        return first;
    }
}
