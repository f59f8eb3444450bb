package io.pinfold.cli;

import io.pinfold.NoAuthException;
import io.pinfold.Stat;
import io.pinfold.client.PinfoldClient;
import io.pinfold.shell.SubtreeWalk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Searches the root of {@code pinfold publish --prune} for the znodes that the settings do not set. It leaves out ephemeral znodes and
 * Pinfold's own helpers, which are not stored settings. Confined to the thread that runs the command.
 */
final class StoredKeys implements SubtreeWalk.Visitor {
    static final String HELPER_PREFIX = "_pinfold-";

    /** A wrong root can have millions of znodes, so the search ends after this many unknown keys. */
    private static final int MAX_UNKNOWN = 1_000;

    private final SettingChanges changes;
    private final Set<String> published;
    private final KeyReads reads;
    private final NavigableMap<String, Stat> unset = new TreeMap<>();
    private final List<String> unknown = new ArrayList<>();

    /** Takes the keys that the last {@code --prune} has published. */
    StoredKeys(SettingChanges changes, Set<String> published, KeyReads reads) {
        this.reads = reads;
        this.changes = changes;
        this.published = published;
    }

    void search(PinfoldClient client) throws IOException, InterruptedException {
        new SubtreeWalk(client, this).from(changes.root(), complaint -> {
            throw new NoAuthException(changes.root(), "nothing was changed, because " + complaint);
        });
    }

    @Override
    public CompletableFuture<Optional<Stat>> stat(PinfoldClient client, String path) {
        return changes.values().containsKey(changes.keyOf(path))
                ? reads.statAndKeep(path)
                : client.async().exists(path, null);
    }

    @Override
    public boolean enter(String path, Stat stat, int depth, boolean isLast) {
        if (depth == 0) {
            return true;
        }
        if (stat.isEphemeral() || path.startsWith(HELPER_PREFIX, path.lastIndexOf('/') + 1) || !isWanted()) {
            return false;
        }
        String key = changes.keyOf(path);
        if (changes.values().containsKey(key)) {
            return true;
        }
        boolean isNamed = changes.deletions().contains(key);
        if (stat.dataLength() > 0 && !isNamed && !published.contains(key)) {
            unknown.add(key);
        } else if (stat.dataLength() > 0 || isNamed || stat.numChildren() > 0) {
            unset.put(key, stat);
        }
        return true;
    }

    @Override
    public int readAheadDepth() {
        return Integer.MAX_VALUE;
    }

    @Override
    public boolean isWanted() {
        return unknown.size() < MAX_UNKNOWN;
    }

    /** {@return the keys that are to be deleted, and the directories without a value} */
    NavigableMap<String, Stat> unset() {
        return Collections.unmodifiableNavigableMap(unset);
    }

    /** {@return the keys with a value that neither this command names nor the last {@code --prune} has published} */
    List<String> unknown() {
        return Collections.unmodifiableList(unknown);
    }
}
