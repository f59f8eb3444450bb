package io.pinfold.wire;

/**
 * The answer to {@link ConnectRequest}. Immutable.
 *
 * <p>Its length is exactly 37 bytes with the read-only flag and 36 without. Clients read that many without checking the
 * length, so the flag must be present if and only if the request had it.
 *
 * @param protocolVersion always 0
 * @param timeoutMillis the negotiated session timeout; 0 or less means that the session has expired
 * @param sessionId the session; 0 means that it has expired
 * @param password the session's password, 16 bytes; secret
 * @param readOnly whether this server has no quorum and answers only reads
 * @param hasReadOnlyFlag whether {@code readOnly} is part of the response
 */
public record ConnectResponse(
        int protocolVersion,
        int timeoutMillis,
        long sessionId,
        byte[] password,
        boolean readOnly,
        boolean hasReadOnlyFlag) {

    /** {@return whether the server accepted the session; if not, the requested one has expired} */
    public boolean isAccepted() {
        return timeoutMillis > 0;
    }

    /**
     * {@return the response in this frame}
     *
     * @param in positioned after the length
     * @throws MalformedFrameException if the bytes are not a connect response
     */
    public static ConnectResponse read(JuteReader in) throws MalformedFrameException {
        int protocolVersion = in.readInt();
        int timeoutMillis = in.readInt();
        long sessionId = in.readLong();
        byte[] password = in.readBytes();
        boolean hasFlag = in.remaining() > 0;
        boolean readOnly = hasFlag && in.readBool();
        return new ConnectResponse(protocolVersion, timeoutMillis, sessionId, password, readOnly, hasFlag);
    }

    /**
     * Appends this response, without the length in front.
     *
     * @param out the destination
     */
    public void write(JuteWriter out) {
        if (password.length != FrameLimits.PASSWORD_BYTES) {
            throw new IllegalStateException(
                    "The session password has " + password.length + " bytes, and clients expect 16");
        }
        out.writeInt(protocolVersion);
        out.writeInt(timeoutMillis);
        out.writeLong(sessionId);
        out.writeBuffer(password);
        if (hasReadOnlyFlag) {
            out.writeBool(readOnly);
        }
    }
}
