package io.pinfold.config;

import io.pinfold.Stat;
import io.pinfold.client.Node;
import java.util.Arrays;

/**
 * A key of a configuration with its data. Immutable; the array must not be changed.
 *
 * @param key the path below the root of the configuration, without a leading slash
 * @param data the data; empty if the znode has none
 * @param version the number of changes of the data since the key was created
 * @param createdAt the zxid of the transaction that created the key; it differs after a deletion and a new creation
 * @param changedAt the zxid of the transaction that wrote the data
 */
public record ConfigEntry(String key, byte[] data, int version, long createdAt, long changedAt) {
    static ConfigEntry of(String key, Node node) {
        byte[] data = node.data() == null ? new byte[0] : node.data();
        Stat stat = node.stat();
        return new ConfigEntry(key, data, stat.version(), stat.czxid(), stat.mzxid());
    }

    boolean isSame(ConfigEntry other) {
        return createdAt == other.createdAt
                && changedAt == other.changedAt
                && version == other.version
                && Arrays.equals(data, other.data); // another server may have reached the same zxids
    }
}
