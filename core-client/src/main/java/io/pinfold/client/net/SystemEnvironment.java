package io.pinfold.client.net;

import org.jspecify.annotations.Nullable;

/** What the environments with real sockets have in common: the JVM's clocks and the timeouts for connecting. */
public abstract class SystemEnvironment implements ClientEnvironment {
    /** Ends attempts that the session has abandoned. The session's own deadline is never later than this. */
    protected static final int GIVE_UP_MILLIS = 6_000;
    /** The time that one address of a host has to answer before the next one is tried. */
    protected static final int NEXT_ADDRESS_MILLIS = 1_000;

    static final String UNKNOWN_HOST = "the host name is unknown";

    /** Follows the reason if a server has accepted a connection and closed it without sending a byte. */
    static final String CLOSED_BEFORE_HANDSHAKE =
            "; it sent no handshake, perhaps because it has no quorum, expects TLS,"
                    + " or already has maxClientCnxns connections from this address";

    /** For subclasses. */
    protected SystemEnvironment() {}

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public String processName() {
        return ProcessName.hostAndPid();
    }

    /**
     * {@return why a connection failed}
     *
     * @param cause the exception, if there is one
     */
    protected static String describe(@Nullable Throwable cause) {
        if (cause == null) {
            return "the connection failed";
        }
        String message = cause.getMessage();
        return message == null ? cause.getClass().getSimpleName() : message;
    }
}
