package io.pinfold.wire;

/**
 * The first frame of a connection: requests a new session, or resumes an existing one. Immutable.
 *
 * @param protocolVersion always 0; has no meaning
 * @param lastZxidSeen the highest zxid that the client has seen; a server that lags behind it closes the connection
 * @param timeoutMillis the requested session timeout
 * @param sessionId the session to resume, or 0 for a new one
 * @param password the session's password; for a new session zeros, or empty; secret
 * @param readOnly whether the client accepts a server without a quorum
 * @param hasReadOnlyFlag whether the client sent {@code readOnly}; old clients do not, and the answer must have the
 *     same form
 * @param isPinfold whether Pinfold's client has appended its mark. Servers that do not know the mark ignore it
 */
public record ConnectRequest(
        int protocolVersion,
        long lastZxidSeen,
        int timeoutMillis,
        long sessionId,
        byte[] password,
        boolean readOnly,
        boolean hasReadOnlyFlag,
        boolean isPinfold) {
    /** The letters "PNFD". They follow the read-only flag, where ZooKeeper stops reading. */
    private static final int MARK = 0x504e4644;

    /**
     * Creates a request as ZooKeeper's clients send it.
     *
     * @param protocolVersion the version of the protocol
     * @param lastZxidSeen the last zxid that the client has seen
     * @param timeoutMillis the requested session timeout
     * @param sessionId the session to resume, or 0
     * @param password the session's password
     * @param readOnly whether the client accepts a server without a quorum
     * @param hasReadOnlyFlag whether the client sends {@code readOnly}
     */
    public ConnectRequest(
            int protocolVersion,
            long lastZxidSeen,
            int timeoutMillis,
            long sessionId,
            byte[] password,
            boolean readOnly,
            boolean hasReadOnlyFlag) {
        this(protocolVersion, lastZxidSeen, timeoutMillis, sessionId, password, readOnly, hasReadOnlyFlag, false);
    }

    /**
     * {@return the request in this frame}
     *
     * @param in positioned after the length
     * @throws MalformedFrameException if the bytes are not a connect request
     */
    public static ConnectRequest read(JuteReader in) throws MalformedFrameException {
        int protocolVersion = in.readInt();
        long lastZxidSeen = in.readLong();
        int timeoutMillis = in.readInt();
        long sessionId = in.readLong();
        byte[] password = in.readBytes();
        boolean hasFlag = in.remaining() > 0;
        boolean readOnly = hasFlag && in.readBool();
        boolean isPinfold = in.remaining() >= Integer.BYTES && in.readInt() == MARK;
        return new ConnectRequest(
                protocolVersion, lastZxidSeen, timeoutMillis, sessionId, password, readOnly, hasFlag, isPinfold);
    }

    /**
     * Appends this request, without the length in front.
     *
     * @param out the destination
     */
    public void write(JuteWriter out) {
        out.writeInt(protocolVersion);
        out.writeLong(lastZxidSeen);
        out.writeInt(timeoutMillis);
        out.writeLong(sessionId);
        out.writeBuffer(password);
        if (hasReadOnlyFlag) {
            out.writeBool(readOnly);
            if (isPinfold) {
                out.writeInt(MARK);
            }
        }
    }
}
