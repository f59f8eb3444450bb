package io.pinfold.client.net;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** The process's default name for operators. Immutable. */
final class ProcessName {
    /** {@code host/pid}; the first use loads this class, which may take a moment to look up the host's name. */
    static final String HOST_AND_PID = host() + '/' + ProcessHandle.current().pid();

    private ProcessName() {}

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "unknown-host";
        }
    }
}
