package io.pinfold.backup;

import io.pinfold.ZnodePath;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Writes znodes to a backup so that parents precede their children. A snapshot is in that order, except for the znodes that changed while
 * the server wrote it, so only those have to wait in memory. Confined to one thread.
 */
final class ParentsFirst {
    private final BackupWriter out;
    private final PathTable writtenParents;
    /** The znodes that came before their parent, by the path of that parent. */
    private final Map<String, List<ZnodeState>> waiting = new HashMap<>();

    /** @param writtenParents an empty table */
    ParentsFirst(BackupWriter out, PathTable writtenParents) {
        this.out = out;
        this.writtenParents = writtenParents;
    }

    void add(ZnodeState node) throws IOException {
        String parent = ZnodePath.parent(node.path());
        if (!node.path().equals(ZnodePath.ROOT) && writtenParents.get(parent) == 0) {
            waiting.computeIfAbsent(parent, absent -> new ArrayList<>()).add(node);
            return;
        }
        // A recursion would overflow the stack in a deep tree.
        Deque<ZnodeState> ready = new ArrayDeque<>(List.of(node));
        while (!ready.isEmpty()) {
            ZnodeState next = ready.remove();
            out.add(next);
            if (next.childrenCreated() > 0) {
                writtenParents.put(next.path(), 1);
                ready.addAll(Objects.requireNonNullElse(waiting.remove(next.path()), List.of()));
            }
        }
    }

    /** Writes the znodes that are still waiting, because their parent claims never to have had a child. */
    void finish() throws IOException {
        List<ZnodeState> rest = new ArrayList<>();
        waiting.values().forEach(rest::addAll);
        rest.sort(Comparator.comparing(ZnodeState::path));
        for (ZnodeState node : rest) {
            out.add(node);
        }
    }
}
