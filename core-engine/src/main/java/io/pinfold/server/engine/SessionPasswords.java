package io.pinfold.server.engine;

import io.pinfold.wire.ZooKeeperPassword;
import java.nio.ByteBuffer;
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

    private final @Nullable Mac mac;

    SessionPasswords(byte[] key) {
        mac = key.length == 0 ? null : Hmac.withKey(key);
    }

    byte[] of(long sessionId) {
        if (mac == null) {
            return ZooKeeperPassword.of(sessionId);
        }
        return Arrays.copyOf(
                mac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(sessionId).array()), LENGTH);
    }

    boolean matches(long sessionId, byte[] password) {
        return MessageDigest.isEqual(of(sessionId), password);
    }
}
