package io.pinfold.cli;

import io.pinfold.BadArgumentsException;
import io.pinfold.NoAuthException;
import io.pinfold.NoNodeException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds the stored elements that a file's list no longer has. Without {@code --prune} they would stay, and give the applications a list that
 * nobody has written. Confined to the thread that runs the command.
 */
final class LeftElements {
    private final PinfoldClient client;
    private final SettingChanges changes;
    private final Map<String, NavigableSet<String>> childrenByPath = new HashMap<>();
    private final SortedSet<String> left = new TreeSet<>();

    private LeftElements(PinfoldClient client, SettingChanges changes) {
        this.client = client;
        this.changes = changes;
    }

    /** {@return the keys of those elements, unless the command deletes them} */
    static SortedSet<String> find(PinfoldClient client, SettingChanges changes) {
        LeftElements search = new LeftElements(client, changes);
        changes.layers().lists().forEach(search::addList);
        return search.left;
    }

    private void addList(String list) {
        String directory = list.substring(0, list.lastIndexOf('/') + 1);
        String name = list.substring(directory.length());
        NavigableSet<String> siblings = children(ZnodePath.parent(changes.pathOf(list + "[0]")));
        if (siblings.contains(name) && !changes.values().containsKey(list)) {
            addIfItStays(list); // Spring prefers one value with commas to the elements.
        }
        for (String sibling : siblings.subSet(name + "[0", name + "[:")) { // The colon follows the digits.
            String key = directory + sibling;
            String element = key.substring(0, key.indexOf(']', list.length()) + 1);
            if (!changes.setsAKeyThatBeginsWith(element)) {
                addSubtree(key);
            }
        }
    }

    private void addSubtree(String key) {
        addIfItStays(key);
        children(changes.pathOf(key)).stream()
                .filter(child -> !child.startsWith(StoredKeys.HELPER_PREFIX))
                .forEach(child -> addSubtree(key + '/' + child));
    }

    private void addIfItStays(String key) {
        if (!changes.deletions().contains(key)
                && client.exists(changes.pathOf(key))
                        .filter(stat -> stat.dataLength() > 0)
                        .isPresent()) {
            left.add(key);
        }
    }

    private NavigableSet<String> children(String path) {
        return childrenByPath.computeIfAbsent(path, this::list);
    }

    private NavigableSet<String> list(String path) {
        try {
            return new TreeSet<>(client.children(path));
        } catch (NoNodeException | NoAuthException | BadArgumentsException _) {
            return new TreeSet<>(); // The change itself does not need a directory that is protected, or too large to be
            // listed.
        }
    }
}
