package io.pinfold.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The session passwords of Apache ZooKeeper, whose servers use the session's ID as the seed of random bytes. Stateless. */
public final class ZooKeeperPassword {
    private static final long SECRET = 0xb341_5c00L;
    // These constants are those of the linear congruential generator in java.util.Random.
    private static final long FACTOR = 0x5_deec_e66dL;
    private static final long SUMMAND = 0xb;
    private static final long MASK = (1L << 48) - 1;

    private ZooKeeperPassword() {}

    /**
     * {@return the password that ZooKeeper gives a session}
     *
     * @param sessionId the ID of the session
     */
    public static byte[] of(long sessionId) {
        ByteBuffer password = ByteBuffer.allocate(FrameLimits.PASSWORD_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        long state = (sessionId ^ SECRET ^ FACTOR) & MASK;
        while (password.hasRemaining()) {
            state = (state * FACTOR + SUMMAND) & MASK;
            password.putInt((int) (state >>> 16));
        }
        return password.array();
    }
}
