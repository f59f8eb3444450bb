package io.pinfold.console.diagnosis;

import io.pinfold.ErrorCode;
import io.pinfold.ZnodePath;
import io.pinfold.client.Children;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.BlockingRead;
import io.pinfold.framework.Failures;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The keys of a queue whose first item is delayed, by its put or by a retry. No consumer can claim their later items. Only
 * the items' names are read, because their data can be large. Confined to the thread that asks.
 */
record DelayedKeys(PinfoldClient client, String queue) {
    /** {@return the number of due items that wait behind the first item of such a key} */
    int countDueItems(long nowMillis) {
        Map<String, Boolean> isKeyDelayed = new HashMap<>();
        int count = 0;
        String items = ZnodePath.child(queue, RecipeLayout.ITEMS);
        List<CompletableFuture<List<String>>> buckets = BlockingRead.await(() -> children(items), items).stream()
                .filter(RecipeLayout::isBucket)
                .sorted()
                .map(bucket -> children(ZnodePath.child(items, bucket)))
                .toList();
        for (CompletableFuture<List<String>> bucket : buckets) {
            for (RecipeLayout.Item item : itemsWithKeys(BlockingRead.await(() -> bucket, items))) {
                boolean isDelayed = item.dueMillis() > nowMillis;
                if (isKeyDelayed.computeIfAbsent(item.claim(), key -> isDelayed) && !isDelayed) {
                    count++;
                }
            }
        }
        return count;
    }

    private static List<RecipeLayout.Item> itemsWithKeys(List<String> names) {
        return names.stream()
                .map(RecipeLayout.Item::parse)
                .filter(Objects::nonNull)
                .filter(item -> !item.claim().equals(item.id()))
                .sorted(Comparator.comparingLong(RecipeLayout.Item::sequence))
                .toList();
    }

    private CompletableFuture<List<String>> children(String path) {
        return Failures.ifRefused(
                client.async().children(path).thenApply(Children::names), ErrorCode.NO_NODE, List.of());
    }
}
