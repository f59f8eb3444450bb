package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The changes of znodes in the log, and what there was before. Confined to one thread. */
final class History {
    /** What a change replaced. Immutable; the array must not be changed. */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares it
    record Content(byte @Nullable [] data, List<Acl> acl, boolean isEphemeral) {}

    /**
     * A change of one znode. Immutable.
     *
     * @param operation the name of the command that does this
     * @param version the version of the data or of the access control list after the change; −1 after a deletion
     * @param before null if there was no znode
     */
    record Change(
            Txn txn,
            String operation,
            String path,
            int version,
            @Nullable Content before) {}

    /** Takes the changes, the oldest first. */
    interface Visitor {
        void visit(Change change);
    }

    private final Selection selection;
    private final boolean isRecursive;
    private final Visitor visitor;
    private final Map<String, Content> contents = new HashMap<>();

    private History(Selection selection, boolean isRecursive, Visitor visitor) {
        this.selection = selection;
        this.isRecursive = isRecursive;
        this.visitor = visitor;
    }

    /** Hands over all changes that the log still has of a znode, or also of all below it. */
    static void read(ReadOnlyStorage storage, Selection selection, boolean isRecursive, Visitor visitor)
            throws IOException {
        if (storage.bases().isEmpty()) {
            return;
        }
        History history = new History(selection, isRecursive, visitor);
        long base = storage.bases().get(0);
        DataDirectory.forEachZnode(storage, base, node -> {
            if (history.isWanted(node.path())) {
                history.contents.put(
                        node.path(), new Content(node.data(), node.acl(), node.kind() == NodeKind.EPHEMERAL));
            }
        });
        DataDirectory.forEachTransaction(storage, base, storage.lastZxid(), history::accept);
    }

    private boolean isWanted(String path) {
        return isRecursive ? selection.contains(path) : path.equals(selection.top());
    }

    private void accept(Txn txn) {
        for (Txn.Body change : DataDirectory.changes(txn)) {
            if (change instanceof Txn.Create create && isWanted(create.path())) {
                boolean isEphemeral = create.kind() == NodeKind.EPHEMERAL;
                replace(txn, "create", create.path(), 0, new Content(create.data(), create.acl(), isEphemeral));
            } else if (change instanceof Txn.SetData set && isWanted(set.path())) {
                Content old = contents.get(set.path());
                List<Acl> acl = old == null ? List.of() : old.acl;
                replace(txn, "set", set.path(), set.version(), new Content(set.data(), acl, isEphemeral(old)));
            } else if (change instanceof Txn.SetAcl set && isWanted(set.path())) {
                Content old = contents.get(set.path());
                byte[] data = old == null ? null : old.data;
                replace(txn, "setAcl", set.path(), set.aversion(), new Content(data, set.acl(), isEphemeral(old)));
            } else if (change instanceof Txn.Delete delete && isWanted(delete.path())) {
                visitor.visit(new Change(txn, "delete", delete.path(), -1, contents.remove(delete.path())));
            }
        }
    }

    private static boolean isEphemeral(@Nullable Content content) {
        return content != null && content.isEphemeral;
    }

    private void replace(Txn txn, String operation, String path, int version, Content content) {
        visitor.visit(new Change(txn, operation, path, version, contents.put(path, content)));
    }
}
