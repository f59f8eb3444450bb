package io.pinfold.backup;

import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares a whole backup with what exists, and changes nothing. It thereby also verifies the backup. Confined to one thread; the caller
 * must close it.
 */
final class RestoreSurvey implements Closeable {
    private static final int AT_ONCE = 500;
    private static final int BYTES_AT_ONCE = 1 << 20;
    private static final int EXAMPLES = 10;
    private static final Pattern SEQUENTIAL = Pattern.compile("\\d{10}");

    // The bits of an entry in the findings. The bits above these three count the missing children.
    private static final long IS_MISSING = 1;
    private static final long HAS_CHILDREN = 2;
    private static final long HAS_SEQUENTIAL_CHILDREN = 4;
    private static final long ONE_MISSING_CHILD = 8;

    private final PinfoldClient client;
    private final Selection selection;
    /** Has an entry for each parent, and for each missing znode whose parent exists. The leaves below a missing znode need none. */
    private final PathTable findings = new PathTable();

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

    private RestoreSurvey(PinfoldClient client, Selection selection) {
        this.client = client;
        this.selection = selection;
    }

    static RestoreSurvey of(Path file, PinfoldClient client, Selection selection)
            throws IOException, InterruptedException {
        RestoreSurvey survey = new RestoreSurvey(client, selection);
        boolean isComplete = false;
        try (BackupReader reader = new BackupReader(file)) {
            for (ZnodeState node = reader.next(); node != null; node = reader.next()) {
                if (selection.needs(node.path())) {
                    survey.add(node, reader.lastBytes());
                }
            }
            survey.compare();
            isComplete = true;
        } finally {
            if (!isComplete) {
                survey.close();
            }
        }
        return survey;
    }

    private void add(ZnodeState node, int bytes) throws IOException, InterruptedException {
        compared++;
        String parent = ZnodePath.parent(node.path());
        long before = findings.get(parent);
        long found = before == 0 ? findings.get(ZnodePath.parent(parent)) & IS_MISSING : before;
        boolean isParentMissing = (found & IS_MISSING) != 0;
        if (selection.contains(node.path())) {
            znodes++;
            found |= HAS_CHILDREN | (isSequential(node.path()) ? HAS_SEQUENTIAL_CHILDREN : 0);
            found += isParentMissing ? ONE_MISSING_CHILD : 0;
        }
        if (found != before) {
            findings.put(parent, found);
        }
        if (isParentMissing) {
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

    private static boolean isSequential(String path) {
        String name = ZnodePath.name(path);
        return name.length() >= 10
                && SEQUENTIAL.matcher(name.substring(name.length() - 10)).matches();
    }

    private void compare() throws IOException, InterruptedException {
        List<ExistingZnode> found = ExistingZnode.compare(client, batch);
        for (int i = 0; i < batch.size(); i++) {
            String path = batch.get(i).path();
            ExistingZnode.Likeness likeness = found.get(i).likeness();
            if (likeness == ExistingZnode.Likeness.MISSING) {
                findings.put(path, findings.get(path) | IS_MISSING);
                if (selection.contains(path)) {
                    String parent = ZnodePath.parent(path);
                    findings.put(parent, findings.get(parent) + ONE_MISSING_CHILD);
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
        return (findings.get(ZnodePath.parent(path)) & IS_MISSING) != 0 || (findings.get(path) & IS_MISSING) != 0;
    }

    /**
     * {@return how many children must have been created below a znode before its own ones are restored, so that sequential znodes get
     * no name a second time} That is 0 above the restored subtree.
     */
    long childrenToCount(ZnodeState node) {
        if (node.childrenCreated() <= 0 || !selection.contains(node.path())) {
            return 0;
        }
        long found = findings.get(node.path());
        if ((found & HAS_CHILDREN) == 0) {
            // The server deletes such znodes when they are empty, so nobody relies on their counters.
            return node.kind() == NodeKind.PERSISTENT ? node.childrenCreated() : 0;
        }
        return (found & HAS_SEQUENTIAL_CHILDREN) != 0
                ? node.childrenCreated()
                : Math.max(0, node.childrenCreated() - found / ONE_MISSING_CHILD);
    }

    /** {@return whether the restored subtree has children of this znode} */
    boolean hasChildren(ZnodeState node) {
        return (findings.get(node.path()) & HAS_CHILDREN) != 0;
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

    @Override
    public void close() throws IOException {
        findings.close();
    }
}
