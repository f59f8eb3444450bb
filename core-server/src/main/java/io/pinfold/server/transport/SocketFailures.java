package io.pinfold.server.transport;

import java.io.IOException;

/**
 * Interprets the failures of sockets. Neither the JDK nor Netty reports the operating system's error in a form that both transports
 * share, so this class reads its message. Stateless.
 */
final class SocketFailures {
    private SocketFailures() {}

    /** {@return why a port could not be opened and what to do, or the failure's own message if there is no advice for it} */
    static String explainBind(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.contains("already in use")) {
            return "another program uses this port; end it, or choose another port";
        }
        if (message.contains("ermission denied")) {
            return "this user may not open this port; choose one above 1023";
        }
        return message.contains("assign requested address")
                ? "this machine does not have this address; correct it"
                : message;
    }

    /** {@return whether the operating system gave up on a connection because the other side did not answer} */
    static boolean isTimeout(IOException failure) {
        return String.valueOf(failure.getMessage()).contains("timed out");
    }
}
