package io.pinfold.config;

import static java.util.Objects.requireNonNull;

import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.TreeSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A configuration as it was after some transaction. An {@linkplain #exact exact} snapshot has all changes of a
 * transaction or none. Immutable; it shares unchanged parts with earlier and later snapshots.
 */
public final class ConfigSnapshot {
    private final KeyPaths keys;
    private final long zxid;
    private final boolean exact;
    private final @Nullable TreeSnapshot tree;
    private final SortedMap<String, ConfigEntry> saved;
    /** Remembers which warnings were logged. Is set in each snapshot with keys that an application can get. */
    private final @Nullable RecipeClient client;

    /** A configuration as received from the server; what the client may not read is as it was in an earlier one. */
    ConfigSnapshot(KeyPaths keys, TreeSnapshot tree, ConfigSnapshot earlier) {
        this.keys = keys;
        this.zxid = tree.zxid();
        this.tree = tree;
        this.client = earlier.client;
        this.saved = tree.unreadable().isEmpty() ? Collections.emptySortedMap() : new TreeMap<>();
        if (!tree.unreadable().isEmpty()) {
            earlier.entries().stream()
                    .filter(entry -> isUnreadable(entry.key())
                            && tree.get(keys.path(entry.key())).isEmpty())
                    .forEach(entry -> saved.put(entry.key(), entry));
        }
        this.exact = tree.exact() && saved.isEmpty();
    }

    /** A configuration that was saved earlier. */
    ConfigSnapshot(KeyPaths keys, long zxid, boolean exact, SortedMap<String, ConfigEntry> saved) {
        this.keys = keys;
        this.zxid = zxid;
        this.exact = exact;
        this.tree = null;
        this.saved = saved;
        this.client = null;
    }

    /** The first configuration of a client. */
    ConfigSnapshot(ConfigSnapshot loaded, RecipeClient client) {
        this.keys = loaded.keys;
        this.zxid = loaded.zxid;
        this.exact = loaded.exact;
        this.tree = loaded.tree;
        this.saved = loaded.saved;
        this.client = client;
    }

    static ConfigSnapshot empty(KeyPaths keys) {
        return new ConfigSnapshot(keys, 0, true, new TreeMap<>());
    }

    /** {@return the path above the keys} */
    public String root() {
        return keys.root();
    }

    /** {@return the zxid of the last change in this snapshot; 0 if there was none} */
    public long zxid() {
        return zxid;
    }

    /**
     * {@return whether the configuration was exactly like this after {@link #zxid()}}
     *
     * <p>This is true except while changes arrive faster than the client can read them for a second or more. Then some
     * keys may be newer than others.
     */
    public boolean exact() {
        return exact;
    }

    /** {@return all keys, sorted; including keys above others, and the empty key for the root if it exists} */
    public List<String> keys() {
        return entries().stream().map(ConfigEntry::key).toList();
    }

    /** {@return all keys with their data, sorted by key} */
    public List<ConfigEntry> entries() {
        if (tree == null) {
            return List.copyOf(saved.values());
        }
        List<ConfigEntry> all = new ArrayList<>(tree.size());
        tree.nodes().forEach(node -> all.add(ConfigEntry.of(keys.key(node.path()), node)));
        if (!saved.isEmpty()) {
            all.addAll(saved.values());
            all.sort(Comparator.comparing(ConfigEntry::key));
        }
        return all;
    }

    /**
     * {@return a key with its data, or empty if it does not exist}
     *
     * @param key the key, without a leading slash
     * @throws io.pinfold.BadArgumentsException if the key is not valid
     */
    public Optional<ConfigEntry> entry(String key) {
        String path = keys.path(key);
        Optional<ConfigEntry> read =
                tree == null ? Optional.empty() : tree.get(path).map(node -> ConfigEntry.of(key, node));
        return read.or(() -> Optional.ofNullable(saved.get(key)));
    }

    /** {@return whether the client may not read a key at present, or one above it} */
    boolean isUnreadable(String key) {
        String path = keys.path(key);
        return tree != null
                && tree.unreadable().stream().anyMatch(hidden -> path.equals(hidden) || path.startsWith(hidden + '/'));
    }

    /**
     * {@return whether it is not {@linkplain #exact exact}, although the client may read all of its keys} It may then have
     * only a part of a transaction, and an exact snapshot follows when the writes slow down. An unreadable key can keep
     * snapshots inexact indefinitely, so code that waits for whole transactions should use this method.
     *
     * @since 1.0.0
     */
    public boolean isTorn() {
        return !exact && entries().stream().map(ConfigEntry::key).noneMatch(this::isUnreadable);
    }

    /** {@return whether it contains keys from an earlier process that this one has never read} */
    boolean hasSaved() {
        return !saved.isEmpty();
    }

    /**
     * {@return the value of a key, or empty if it does not exist}
     *
     * @param key the key
     * @param codec encodes and decodes the value
     * @param <T> the type of the value
     * @throws io.pinfold.BadArgumentsException if the key is not valid
     * @throws RuntimeException if the codec cannot decode the data
     */
    public <T> Optional<T> get(String key, Codec<T> codec) {
        requireNonNull(codec, "codec");
        Codec<T> checked = client == null
                ? codec
                : BinaryNumberCodec.wrap(codec, client, keys.path(key), BinaryNumberCodec.Use.SETTING);
        return entry(key).map(entry -> checked.decode(entry.data()));
    }

    @Override
    public String toString() {
        return "ConfigSnapshot[" + root() + ", zxid 0x" + Long.toHexString(zxid) + ']';
    }
}
