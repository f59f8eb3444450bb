package io.pinfold.testing.sim.oracle;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedSet;

/**
 * A znode of the latest committed state, for the checkers of recipes; no client may have seen it yet. Immutable.
 *
 * @param data its data as text
 * @param version the version of its data
 * @param czxid the zxid of its creation
 * @param mtime the time of its last write, by the clock of the leader at that time
 * @param owner the session that owns it; 0 for none
 * @param children the names of its children, sorted
 */
public record CommittedZnode(String data, int version, long czxid, long mtime, long owner, SortedSet<String> children) {
    static CommittedZnode of(ModelNode node) {
        byte[] data = node.data;
        String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        // A complete state is immutable, so its set needs no copy.
        return new CommittedZnode(
                text,
                node.version,
                node.czxid,
                node.mtime,
                node.owner,
                Collections.unmodifiableSortedSet(node.children));
    }
}
