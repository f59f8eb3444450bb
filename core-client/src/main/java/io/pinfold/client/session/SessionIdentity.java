package io.pinfold.client.session;

import io.pinfold.wire.ConnectRequest;
import io.pinfold.wire.ConnectResponse;
import io.pinfold.wire.FrameLimits;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.ZooKeeperPassword;
import java.util.Arrays;

/**
 * What identifies the session to a server: its id and password, the negotiated timeout, and the last zxid seen, which
 * makes lagging servers refuse it. Confined to the client's loop.
 */
final class SessionIdentity {
    private static final byte[] NO_PASSWORD = new byte[FrameLimits.PASSWORD_BYTES];

    private final int requestedTimeoutMillis;
    private final boolean mayBeReadOnly;
    private long id;
    private byte[] password = NO_PASSWORD;
    private int timeoutMillis;
    private long lastZxid;
    private boolean readOnly;
    /** Whether only one server knows the session, which then ends with the connection. */
    private boolean local;

    private boolean hasZooKeeperPassword;

    SessionIdentity(int requestedTimeoutMillis, boolean mayBeReadOnly) {
        this.requestedTimeoutMillis = requestedTimeoutMillis;
        this.mayBeReadOnly = mayBeReadOnly;
        forget();
    }

    /** Takes over a session that another client opened. */
    void resume(long sessionId, byte[] sessionPassword) {
        id = sessionId;
        password = sessionPassword;
    }

    boolean exists() {
        return id != 0;
    }

    long id() {
        return id;
    }

    /** {@return the secret with which a client can take the session over} */
    byte[] password() {
        return password;
    }

    /** {@return the negotiated timeout, or the requested one while there is no session} */
    int timeoutMillis() {
        return timeoutMillis;
    }

    long lastZxid() {
        return lastZxid;
    }

    void seen(long zxid) {
        if (zxid > lastZxid) {
            lastZxid = zxid;
        }
    }

    /** Asks for the timeout that the client relies on: it would not learn of a shorter one if the reply were lost. */
    ConnectRequest request() {
        return new ConnectRequest(0, lastZxid, timeoutMillis, id, password, mayBeReadOnly, true, true);
    }

    /** {@return whether the server accepted the session, or a new one if none was requested} */
    boolean accept(ConnectResponse response) throws MalformedFrameException {
        if (!response.isAccepted()) {
            return false;
        }
        if (response.sessionId() == 0 || response.password().length != FrameLimits.PASSWORD_BYTES) {
            throw new MalformedFrameException("A session was accepted without an id or with a password of "
                    + response.password().length + " bytes");
        }
        if (exists() && response.sessionId() != id) {
            return false;
        }
        readOnly = response.readOnly();
        local = readOnly && !exists();
        id = response.sessionId();
        password = response.password();
        timeoutMillis = response.timeoutMillis();
        hasZooKeeperPassword = Arrays.equals(password, ZooKeeperPassword.of(id));
        return true;
    }

    /**
     * {@return whether a heartbeat proves the session only together with a later write} Apache ZooKeeper answers
     * heartbeats without a quorum, and only the password shows that the server may be one. A read-only server proves nothing.
     */
    boolean needsConfirmingWrite() {
        return hasZooKeeperPassword && !readOnly;
    }

    /** {@return whether the server answers only reads} */
    boolean isReadOnly() {
        return readOnly;
    }

    /** {@return whether only the server of the present connection knows the session} */
    boolean isLocal() {
        return local;
    }

    /** {@return whether the session ended with the connection, as one does that a server without a quorum created} */
    boolean endWithConnection() {
        if (!local) {
            return false;
        }
        long seen = lastZxid;
        forget();
        lastZxid = seen; // the data is still the same
        return true;
    }

    /**
     * The session has ended. The next one does not send the last zxid, because a server with new, empty data would
     * otherwise be refused for ever.
     */
    void forget() {
        id = 0;
        password = NO_PASSWORD;
        timeoutMillis = requestedTimeoutMillis;
        lastZxid = 0;
        readOnly = false;
        local = false;
    }
}
