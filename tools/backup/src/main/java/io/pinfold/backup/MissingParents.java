package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.Op;
import io.pinfold.ZnodePath;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Remembers the parents that a restore is going to create, for the trials of their children. It stores one number for each parent, and
 * derives the creations of the ancestors from their own numbers. Confined to one thread; the caller must close it.
 */
final class MissingParents implements Closeable {
    private final PathTable entries = new PathTable();
    private final List<List<Acl>> acls = new ArrayList<>();
    private final Map<List<Acl>, Integer> aclIndexes = new HashMap<>();

    /** Siblings usually follow each other and their parent, so one cached parent answers most questions. */
    private String cachedPath = ZnodePath.ROOT;

    private TrialWrites.Parent cached = TrialWrites.Parent.existing(ZnodePath.ROOT);

    /**
     * A parent in a form that fits into a number, which is never 0.
     *
     * @param existingLength the length of the path of its nearest existing ancestor
     * @param hasCreations whether trials create it at its real path
     */
    private record Entry(int aclIndex, int existingLength, boolean hasCreations) {
        static Entry unpack(long bits) {
            return new Entry((int) (bits >>> 32), (int) bits >>> 1, (bits & 1) != 0);
        }

        long pack() {
            return (long) aclIndex << 32 | (long) existingLength << 1 | (hasCreations ? 1 : 0);
        }
    }

    /** Adds a missing znode. Its missing ancestors must have been added before. */
    void add(String path, TrialWrites.Parent parent) throws IOException {
        int aclIndex = aclIndexes.computeIfAbsent(Objects.requireNonNull(parent.acl()), acl -> {
            acls.add(acl);
            return acls.size() - 1;
        });
        entries.put(path, new Entry(aclIndex, parent.existing().length(), parent.creations() != null).pack());
        cachedPath = path;
        cached = parent;
    }

    /** {@return the znode at this path as the parent of others} A znode that was not added exists. */
    TrialWrites.Parent get(String path) {
        if (!path.equals(cachedPath)) {
            long bits = entries.get(path);
            cached = bits == 0 ? TrialWrites.Parent.existing(path) : rebuild(path, Entry.unpack(bits));
            cachedPath = path;
        }
        return cached;
    }

    private TrialWrites.Parent rebuild(String path, Entry entry) {
        String existing = path.substring(0, entry.existingLength);
        List<Acl> acl = acls.get(entry.aclIndex);
        if (!entry.hasCreations) {
            return new TrialWrites.Parent(existing, acl, null);
        }
        List<Op> creations = new ArrayList<>(List.of(TrialWrites.emptyZnode(path, acl)));
        for (String at = ZnodePath.parent(path); at.length() > existing.length(); at = ZnodePath.parent(at)) {
            creations.add(TrialWrites.emptyZnode(at, acls.get(Entry.unpack(entries.get(at)).aclIndex)));
        }
        Collections.reverse(creations);
        return new TrialWrites.Parent(existing, acl, creations);
    }

    @Override
    public void close() throws IOException {
        entries.close();
    }
}
