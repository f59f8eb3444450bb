package io.pinfold.backup;

import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Compares a whole backup with what exists, and changes nothing. It thereby also verifies the backup. Confined to one thread. */
final class RestoreSurvey {
    private static final int AT_ONCE = 500;
    private static final int BYTES_AT_ONCE = 1 << 20;
    private static final int EXAMPLES = 10;
    private static final Pattern SEQUENTIAL = Pattern.compile("\\d{10}");

    private final PinfoldClient client;
    private final Selection selection;
    /** Missing znodes whose parents exist. */
    private final Set<String> missingTops = new HashSet<>();
    /** Missing znodes that have children. */
    private final Set<String> missingParents = new HashSet<>();

    private final Map<String, Children> children = new HashMap<>();
    private final List<ZnodeState> batch = new ArrayList<>();
    private @Nullable String firstMissing;
    private long batchBytes;
    private boolean lacksTimeToLive;
    private long compared;
    private long znodes;
    private long missing;
    private long equal;
    private final List<String> examples = new ArrayList<>();
    private long different;

    private static final class Children {
        private int missing;
        private boolean areSequential;
    }

    private RestoreSurvey(PinfoldClient client, Selection selection) {
        this.client = client;
        this.selection = selection;
    }

    static RestoreSurvey of(Path file, PinfoldClient client, Selection selection)
            throws IOException, InterruptedException {
        RestoreSurvey survey = new RestoreSurvey(client, selection);
        try (BackupReader reader = new BackupReader(file)) {
            for (ZnodeState node = reader.next(); node != null; node = reader.next()) {
                if (selection.needs(node.path())) {
                    survey.add(node, reader.lastBytes());
                }
            }
            survey.compare();
        }
        return survey;
    }

    private void add(ZnodeState node, int bytes) throws InterruptedException {
        compared++;
        if (isMissing(ZnodePath.parent(node.path()))) {
            missingParents.add(ZnodePath.parent(node.path()));
        }
        if (selection.contains(node.path())) {
            znodes++;
            Children siblings = children.computeIfAbsent(ZnodePath.parent(node.path()), parent -> new Children());
            siblings.missing += isMissing(node.path()) ? 1 : 0;
            String name = ZnodePath.name(node.path());
            siblings.areSequential |= name.length() >= 10
                    && SEQUENTIAL.matcher(name.substring(name.length() - 10)).matches();
        }
        if (isMissing(node.path())) {
            countMissing(node);
            return;
        }
        batch.add(node);
        batchBytes += bytes;
        // What is below a missing znode need not be asked for.
        if (batch.size() == AT_ONCE || batchBytes >= BYTES_AT_ONCE || node.childrenCreated() > 0) {
            compare();
        }
    }

    private void compare() throws InterruptedException {
        List<ExistingZnode> found = ExistingZnode.compare(client, batch);
        for (int i = 0; i < batch.size(); i++) {
            String path = batch.get(i).path();
            ExistingZnode.Likeness likeness = found.get(i).likeness();
            if (likeness == ExistingZnode.Likeness.MISSING) {
                missingTops.add(path);
                Children siblings = children.get(ZnodePath.parent(path));
                if (siblings != null) { // null above the subtree
                    siblings.missing++;
                }
                firstMissing = firstMissing == null ? path : firstMissing;
                countMissing(batch.get(i));
            } else if (likeness == ExistingZnode.Likeness.DIFFERENT && selection.contains(path)) {
                different++;
                if (examples.size() < EXAMPLES) {
                    examples.add(path);
                }
            } else if (selection.contains(path)) {
                equal++;
            }
        }
        batch.clear();
        batchBytes = 0;
    }

    private void countMissing(ZnodeState node) {
        missing++;
        lacksTimeToLive |= node.kind() == NodeKind.TTL;
    }

    /** {@return whether a znode with a time to live is among those to create} */
    boolean lacksTimeToLive() {
        return lacksTimeToLive;
    }

    /** {@return what exists now at the paths of these znodes} It does not ask again for those that were missing. */
    List<ExistingZnode> existing(List<ZnodeState> nodes) throws InterruptedException {
        Iterator<ExistingZnode> answers = ExistingZnode.compare(
                        client,
                        nodes.stream().filter(node -> !isMissing(node.path())).toList())
                .iterator();
        List<ExistingZnode> all = new ArrayList<>();
        for (ZnodeState node : nodes) {
            all.add(isMissing(node.path()) ? ExistingZnode.MISSING : answers.next());
        }
        return all;
    }

    /** {@return whether the znode or one above it was missing} */
    boolean isMissing(String path) {
        return missingTops.contains(path) || missingParents.contains(ZnodePath.parent(path));
    }

    /**
     * {@return how many children must have been created below a znode before its own ones are restored, so that sequential znodes get
     * no name a second time}
     */
    long childrenToCount(ZnodeState node) {
        Children own = children.get(node.path());
        if (own == null) {
            // The server deletes such znodes when they are empty, so nobody relies on their counters.
            return node.kind() == NodeKind.PERSISTENT ? node.childrenCreated() : 0;
        }
        return own.areSequential ? node.childrenCreated() : node.childrenCreated() - own.missing;
    }

    /** {@return whether the restored subtree has children of this znode} */
    boolean hasChildren(ZnodeState node) {
        return children.containsKey(node.path());
    }

    /** {@return the first znode to create, or null if there is none} */
    @Nullable
    String firstMissing() {
        return firstMissing;
    }

    /** {@return how many znodes of the backup are needed, those above the subtree included} */
    long compared() {
        return compared;
    }

    /** {@return how many znodes of the subtree the backup has} */
    long znodes() {
        return znodes;
    }

    /** {@return how many znodes there are to create, those above the subtree included} */
    long missing() {
        return missing;
    }

    /** {@return how many znodes exist as they are in the backup} */
    long equal() {
        return equal;
    }

    /** {@return how many znodes exist with another content} */
    long different() {
        return different;
    }

    /** {@return some of those} */
    List<String> examples() {
        return examples;
    }
}
