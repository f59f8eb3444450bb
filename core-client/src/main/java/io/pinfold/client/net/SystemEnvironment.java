package io.pinfold.client.net;

/** What the environments with real sockets have in common: the JVM's clocks and the timeouts for connecting. */
abstract class SystemEnvironment implements ClientEnvironment {
    /** Ends attempts that the session has abandoned. The session's own deadline is never later than this. */
    static final int GIVE_UP_MILLIS = 6_000;
    /** The time that one address of a host has to answer before the next one is tried. */
    static final int NEXT_ADDRESS_MILLIS = 1_000;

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
        return ProcessName.HOST_AND_PID;
    }
}
