package io.pinfold.wire;

/** The protocol's sizes in bytes. Constants only. */
public final class FrameLimits {
    /** The length field in front of each frame; it does not count itself. */
    public static final int LENGTH_BYTES = 4;
    /** The default maximum length of a request, without its length field. */
    public static final int DEFAULT_MAX_FRAME = 0xfffff;
    /** The largest first frame: an unauthenticated connection must not cause larger allocations. */
    public static final int MAX_HANDSHAKE = 4096;
    /** Header of a reply: xid, zxid, error. */
    public static final int REPLY_HEADER_BYTES = 16;
    /** A znode's metadata. */
    public static final int STAT_BYTES = 68;
    /** A session's password: clients in C copy this many bytes. */
    public static final int PASSWORD_BYTES = 16;

    private FrameLimits() {}
}
