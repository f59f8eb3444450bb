package io.pinfold.wire;

/** The request numbers with a special meaning; other requests of a client count from 1. Constants only. */
public final class Xid {
    /** A watch event, which answers no request. */
    public static final int EVENT = -1;
    /** A ping or its reply. */
    public static final int PING = -2;
    /**
     * The empty transaction that confirms a heartbeat of a session with a {@link ZooKeeperPassword}, or its reply.
     * ZooKeeper commits it like any other transaction. Pinfold's server treats it as a ping, unless it follows ZooKeeper.
     */
    public static final int PING_SYNC = -3;
    /**
     * A step of a SASL login. Some clients use ordinary numbers for it, so the reply repeats the number of the request.
     */
    public static final int LOGIN = 0;
    /** Credentials. Some clients use ordinary numbers for them, so the reply repeats the number of the request. */
    public static final int AUTH = -4;
    /**
     * Both requests that set watches again. Some clients use ordinary numbers for them, so the reply repeats the number
     * of the request.
     */
    public static final int SET_WATCHES = -8;

    private Xid() {}
}
