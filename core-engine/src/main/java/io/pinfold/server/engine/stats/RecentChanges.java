package io.pinfold.server.engine.stats;

import io.pinfold.Acl;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.Znode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of znodes, for operators. Stops recording when it is full and nobody has asked for the changes. Confined to
 * the node loop.
 */
public final class RecentChanges {
    /** What changed. */
    public enum Type {
        CREATED,
        DELETED,
        DATA_CHANGED,
        ACL_CHANGED
    }

    /**
     * One change of a znode. Immutable.
     *
     * @param type what changed
     * @param path the znode
     * @param acl who may do what with it since then
     * @param zxid the transaction
     * @param sessionId the session that asked for it; 0 for the server itself
     * @param timeMillis when, by the clock of the leader
     * @param ephemeral of an ephemeral znode that was created or deleted; otherwise null
     */
    public record Change(
            Type type,
            String path,
            List<Acl> acl,
            long zxid,
            long sessionId,
            long timeMillis,
            @Nullable Ephemeral ephemeral) {}

    /**
     * An ephemeral znode, which may be gone when somebody asks. Immutable.
     *
     * @param sessionId its owner
     * @param czxid the transaction that created it
     * @param text the beginning of its data
     * @param isSessionOver whether it was deleted because its session ended
     */
    public record Ephemeral(long sessionId, long czxid, String text, boolean isSessionOver) {
        private static final int MOST_BYTES = 200;

        /** {@return what an ephemeral znode says now} */
        public static Ephemeral of(Znode node, boolean isSessionOver) {
            byte[] data = node.data();
            String text =
                    data == null ? "" : new String(data, 0, Math.min(data.length, MOST_BYTES), StandardCharsets.UTF_8);
            return new Ephemeral(node.ephemeralOwner(), node.czxid(), text, isSessionOver);
        }
    }

    /**
     * What happened since somebody asked before. Immutable.
     *
     * @param changes the oldest first
     * @param isComplete whether nothing but new data is missing; if something is, whoever keeps a copy of the tree reads it again. New
     *     data are missing when very many znodes changed
     */
    public record Changes(List<Change> changes, boolean isComplete) {}

    private static final int MOST = 16_384;
    /** Nobody can look at more, and a busy server has no time to note them. */
    private static final int MOST_WITH_DATA = 1_000;

    /** Paths can be long, so the number of changes alone does not limit the memory. */
    private static final int MAX_PATH_CHARS = 2 << 20;

    private int pathChars;
    private List<Change> recorded = new ArrayList<>();
    private boolean isComplete;
    private long zxid;
    private long sessionId;
    private long timeMillis;
    private boolean isSessionOver;

    /** Says whose the changes are that follow. */
    public void applying(Txn txn) {
        zxid = txn.zxid();
        sessionId = txn.sessionId();
        timeMillis = txn.timeMillis();
        isSessionOver = txn.closesSession() || txn.beginsEnd();
    }

    public void add(Type type, String path, Znode node) {
        if (!isComplete || type == Type.DATA_CHANGED && recorded.size() >= MOST_WITH_DATA) {
            return;
        }
        pathChars += path.length();
        if (recorded.size() == MOST || pathChars > MAX_PATH_CHARS) {
            forget();
            return;
        }
        boolean isEphemeral = (type == Type.CREATED || type == Type.DELETED) && node.ephemeralOwner() != 0;
        Ephemeral ephemeral = isEphemeral ? Ephemeral.of(node, isSessionOver) : null;
        recorded.add(new Change(type, path, node.acl(), zxid, sessionId, timeMillis, ephemeral));
    }

    /** The tree became another one. */
    public void forget() {
        isComplete = false;
        recorded = new ArrayList<>();
    }

    /** {@return what happened since the last call; one reader at a time} */
    public Changes take() {
        Changes taken = new Changes(recorded, isComplete);
        recorded = new ArrayList<>();
        pathChars = 0;
        isComplete = true;
        return taken;
    }
}
