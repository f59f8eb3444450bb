package io.pinfold.console.diagnosis;

import io.pinfold.ErrorCode;
import io.pinfold.ZnodePath;
import io.pinfold.client.Children;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.BlockingRead;
import io.pinfold.framework.Failures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Counts the due items of a queue that only wait behind an item with a stored retry delay. Confined to the thread that asks. */
final class RetryBacklog {
    private static final int MAX_IN_FLIGHT = 64;

    /** The first item of a key, and the number of due items behind it. */
    private static final class Key {
        final String firstPath;
        final boolean hasDueTime;
        int followers;

        Key(String firstPath, boolean hasDueTime) {
            this.firstPath = firstPath;
            this.hasDueTime = hasDueTime;
        }
    }

    private final PinfoldClient client;
    private final String queue;

    RetryBacklog(PinfoldClient client, String queue) {
        this.client = client;
        this.queue = queue;
    }

    int count(long nowMillis) {
        List<Key> keys = listKeys(nowMillis).values().stream()
                .filter(key -> key.hasDueTime && key.followers > 0)
                .toList();
        int count = 0;
        for (int from = 0; from < keys.size(); from += MAX_IN_FLIGHT) {
            List<CompletableFuture<Integer>> reads = new ArrayList<>();
            keys.subList(from, Math.min(from + MAX_IN_FLIGHT, keys.size())).forEach(key -> reads.add(heldUp(key)));
            for (CompletableFuture<Integer> read : reads) {
                count += BlockingRead.await(() -> read, queue);
            }
        }
        return count;
    }

    private CompletableFuture<Integer> heldUp(Key key) {
        CompletableFuture<Integer> read = client.async()
                .get(key.firstPath)
                .thenApply(node -> RetryNote.of(node.data(), node.stat()) == null ? 0 : key.followers);
        return Failures.ifRefused(Failures.ifRefused(read, ErrorCode.NO_NODE, 0), ErrorCode.NO_AUTH, 0);
    }

    private Map<String, Key> listKeys(long nowMillis) {
        Map<String, Key> keys = new LinkedHashMap<>();
        String items = ZnodePath.child(queue, RecipeLayout.ITEMS);
        for (String bucket :
                children(items).stream().filter(RecipeLayout::isBucket).sorted().toList()) {
            String directory = ZnodePath.child(items, bucket);
            List<String> names = new ArrayList<>(children(directory));
            names.sort(Comparator.comparing(name -> name.substring(name.lastIndexOf('.') + 1)));
            for (String name : names) {
                RecipeLayout.Item item = RecipeLayout.Item.parse(name);
                if (item != null && !item.claim().equals(item.id())) {
                    Key known = keys.putIfAbsent(
                            item.claim(), new Key(ZnodePath.child(directory, name), item.dueMillis() > 0));
                    if (known != null && item.dueMillis() <= nowMillis) {
                        known.followers++;
                    }
                }
            }
        }
        return keys;
    }

    private List<String> children(String path) {
        return BlockingRead.await(
                () -> Failures.ifRefused(
                        client.async().children(path).thenApply(Children::names), ErrorCode.NO_NODE, List.of()),
                path);
    }
}
