package io.pinfold.server.engine;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Creates and checks session passwords: a keyed MAC of the session id, cut to the 16 bytes of the protocol. The id alone must not
 * be enough, because it is public as the owner of ephemeral znodes. With an empty key, the passwords are those of Apache ZooKeeper, for
 * clients that go back and forth between its servers and this one. Confined to the node loop.
 */
final class SessionPasswords {
    static final int LENGTH = 16;

    private static final long ZOOKEEPER_SECRET = 0xb341_5c00L;
    // the linear congruential generator of java.util.Random
    private static final long FACTOR = 0x5_deec_e66dL;
    private static final long SUMMAND = 0xb;
    private static final long MASK = (1L << 48) - 1;

    private final @Nullable Mac mac;

    SessionPasswords(byte[] key) {
        mac = key.length == 0 ? null : Hmac.withKey(key);
    }

    byte[] of(long sessionId) {
        if (mac == null) {
            return ofZooKeeper(sessionId);
        }
        return Arrays.copyOf(
                mac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(sessionId).array()), LENGTH);
    }

    /** Its servers fill the password with random numbers, for which the id is the seed. */
    private static byte[] ofZooKeeper(long sessionId) {
        ByteBuffer password = ByteBuffer.allocate(LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        long state = (sessionId ^ ZOOKEEPER_SECRET ^ FACTOR) & MASK;
        while (password.hasRemaining()) {
            state = state * FACTOR + SUMMAND & MASK;
            password.putInt((int) (state >>> 16));
        }
        return password.array();
    }

    boolean matches(long sessionId, byte[] password) {
        return MessageDigest.isEqual(of(sessionId), password);
    }
}
