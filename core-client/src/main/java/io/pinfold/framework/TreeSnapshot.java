package io.pinfold.framework;

import io.pinfold.ZnodePath;
import io.pinfold.client.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a subtree at one moment. Immutable; unchanged parts are shared with earlier and later snapshots.
 *
 * <p>A znode's metadata is from its last read, which follows the last change of its data or the last resync of its
 * parent. So {@code cversion}, {@code pzxid} and {@code numChildren} may be older than the snapshot. Use the
 * {@linkplain #children children} instead.
 */
public final class TreeSnapshot {
    private final String root;
    private final long zxid;
    private final boolean exact;
    private final @Nullable PersistentSortedMap<Node> nodes;
    private final Set<String> unreadable;

    TreeSnapshot(String root, long zxid, boolean exact, @Nullable PersistentSortedMap<Node> nodes) {
        this(root, zxid, exact, nodes, Set.of());
    }

    TreeSnapshot(
            String root, long zxid, boolean exact, @Nullable PersistentSortedMap<Node> nodes, Set<String> unreadable) {
        this.root = root;
        this.zxid = zxid;
        this.exact = exact && isConfirmed(nodes, unreadable);
        this.nodes = nodes;
        this.unreadable = unreadable;
    }

    private static boolean isConfirmed(@Nullable PersistentSortedMap<Node> nodes, Set<String> unreadable) {
        return unreadable.stream().noneMatch(path -> PersistentSortedMap.get(nodes, path) != null);
    }

    /** {@return the path of the znode at the top} */
    public String root() {
        return root;
    }

    /** {@return the zxid of the last change in this snapshot; 0 if there was none} */
    public long zxid() {
        return zxid;
    }

    /**
     * {@return whether the subtree was exactly in this state after the change with {@link #zxid()}}
     *
     * <p>Always true, except when changes arrive so fast for a second or more that each read is overtaken by the next
     * change, or when the client may no longer read a znode that it knows. Some znodes may then be shown in a later state
     * than others, but a znode that one transaction deletes and creates again is never missing. If the server merely stops
     * answering, the last snapshot stays. The first snapshot can be inexact too, but it is never published before the whole
     * tree has been read.
     */
    public boolean exact() {
        return exact;
    }

    /**
     * {@return the paths of znodes that exist, but that the client may not read at present} The snapshot has their last known
     * state, and that of their descendants; it lacks those that the client has never read.
     */
    public Set<String> unreadable() {
        return unreadable;
    }

    /** {@return whether the known state of all znodes is up to date} */
    boolean isConfirmed() {
        return isConfirmed(nodes, unreadable);
    }

    /** {@return the number of znodes, including the top} */
    public int size() {
        return PersistentSortedMap.size(nodes);
    }

    /**
     * {@return the znode at a path, if there is one}
     *
     * @param path an absolute path, not relative to the top
     */
    public Optional<Node> get(String path) {
        return Optional.ofNullable(find(path));
    }

    /**
     * {@return the names of the znode's children, sorted}
     *
     * @param path an absolute path
     */
    public List<String> children(String path) {
        String prefix = prefix(path);
        List<String> names = new ArrayList<>();
        String at = PersistentSortedMap.ceiling(nodes, prefix);
        while (at != null && at.startsWith(prefix)) {
            int end = at.indexOf('/', prefix.length());
            if (end < 0 && at.length() > prefix.length()) {
                names.add(at.substring(prefix.length()));
            }
            // The descendants of a child do not follow directly: "a-b" sorts between "a" and "a/b".
            at = PersistentSortedMap.ceiling(nodes, end < 0 ? at + '\0' : after(at.substring(0, end + 1)));
        }
        return names;
    }

    /** {@return all znodes in the order of their paths; the top is the first} */
    public List<Node> nodes() {
        List<Node> all = new ArrayList<>(size());
        PersistentSortedMap.forEach(nodes, "", "\uffff", all::add);
        return all;
    }

    /**
     * {@return all descendants of a znode, in the order of their paths}
     *
     * @param path an absolute path
     */
    public List<Node> below(String path) {
        List<Node> found = new ArrayList<>();
        String prefix = prefix(path);
        PersistentSortedMap.forEach(nodes, prefix, after(prefix), node -> {
            if (node.path().length() > prefix.length()) {
                found.add(node);
            }
        });
        return found;
    }

    @Override
    public String toString() {
        return "TreeSnapshot[" + root + ", zxid 0x" + Long.toHexString(zxid) + ", " + size() + " znodes]";
    }

    @Nullable
    Node find(String path) {
        return PersistentSortedMap.get(nodes, path);
    }

    static String prefix(String path) {
        return path.equals(ZnodePath.ROOT) ? path : path + '/';
    }

    /** {@return the smallest string after all strings with a prefix} */
    static String after(String prefix) {
        return prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1);
    }
}
