package io.pinfold.cli;

import static io.pinfold.cli.PublishPlan.lines;
import static io.pinfold.cli.PublishPlan.refusal;

import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.cli.PublishedKeys.Source;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Waiting;
import io.pinfold.shell.DataText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one attempt of {@code pinfold publish --prune} removes. Apart from the keys of {@code --delete}, that is only what the last {@code
 * --prune} has published, so the earlier files can bring it back. Immutable.
 *
 * @param storedList the znode with the {@link PublishedKeys}, if there is one
 * @param removals the changes in their order, with each znode before its parent
 */
record Pruning(@Nullable Node storedList, List<Removal> removals) {
    /**
     * A znode that is deleted, or that loses its value.
     *
     * @param isKey false for a directory that goes with its last child
     * @param stays whether only its value is removed, because it is still a directory
     */
    record Removal(String key, boolean isKey, boolean hasChildren, boolean stays) {}

    /** The result for a root that does not exist yet. */
    static final Pruning NOTHING = new Pruning(null, List.of());

    /**
     * {@return the removals for the settings that are stored now}
     *
     * @throws IOException if the root has keys of others, or a file has lost too many
     */
    static Pruning read(PinfoldClient client, SettingChanges changes, KeyReads reads)
            throws IOException, InterruptedException {
        String path = changes.pathOf(PublishedKeys.KEY);
        Node list = Waiting.forever(reads.take(path)).orElse(null);
        PublishedKeys last = list == null
                ? PublishedKeys.NONE
                : PublishedKeys.parse(list.data())
                        .orElseThrow(() -> refusal("the list of keys in " + path + " has an unknown format. Use the"
                                + " release that has written it, or delete that znode"));
        StoredKeys stored = new StoredKeys(changes, last.keys(), reads);
        stored.search(client);
        if (!stored.unknown().isEmpty()) {
            throw refusal(changes.root() + " has keys that are not in these settings, and that the last --prune has not"
                    + " published. Is it the right root? If so, add each key to a file, or name it with --delete:"
                    + lines(stored.unknown()) + (stored.isWanted() ? "" : "\n  (The search has ended here.)"));
        }
        Pruning pruning = new Pruning(list, removals(client, changes, stored));
        pruning.refuseLargeLoss(changes, last);
        return pruning;
    }

    private static List<Removal> removals(PinfoldClient client, SettingChanges changes, StoredKeys stored) {
        List<Removal> removals = new ArrayList<>();
        Map<String, Integer> deletedChildren = new HashMap<>();
        for (Map.Entry<String, Stat> znode : stored.unset().descendingMap().entrySet()) {
            String key = znode.getKey();
            Stat stat = znode.getValue();
            String path = changes.pathOf(key);
            boolean hasChildren = stat.numChildren() > 0;
            boolean stays = deletedChildren.getOrDefault(path, 0) < stat.numChildren()
                    || changes.setsAKeyThatBeginsWith(key + '/')
                    || (hasChildren && hasOwnAcl(client, path));
            if (!stays) {
                deletedChildren.merge(ZnodePath.parent(path), 1, Integer::sum);
            }
            if (!stays || stat.dataLength() > 0) {
                boolean isKey = stat.dataLength() > 0 || changes.deletions().contains(key);
                removals.add(new Removal(key, isKey, hasChildren, stays));
            }
        }
        return removals;
    }

    /** Such a directory stays, because the next secret in it would otherwise get the ACL of its parent. */
    private static boolean hasOwnAcl(PinfoldClient client, String path) {
        return !client.getAcl(path).equals(client.getAcl(ZnodePath.parent(path)));
    }

    /** Files are told apart by their keys and not by their names, so a file may be renamed, and a key may move to another file. */
    private void refuseLargeLoss(SettingChanges changes, PublishedKeys last) throws IOException {
        Set<String> mentioned = changes.layers().mentionedKeys();
        Set<String> lost = keys().stream()
                .filter(key -> !mentioned.contains(key) && !changes.deletions().contains(key))
                .collect(Collectors.toSet());
        for (Source source : last.sources()) {
            List<String> own = source.keys().stream().filter(lost::contains).toList();
            if (source.isFile() && 2 * own.size() > source.keys().size()) {
                throw refusal("--prune would delete " + own.size() + " of the "
                        + QueueSubcommand.counted(source.keys().size(), "key") + " that "
                        + DataText.visibleLine(source.name()) + " has given to " + changes.root()
                        + ". Is it the right root, and is no file missing or cut off? If so, name each key with --delete:"
                        + lines(own));
            }
        }
    }

    /** {@return the keys that are removed} */
    List<String> keys() {
        return removals.stream().filter(Removal::isKey).map(Removal::key).toList();
    }
}
