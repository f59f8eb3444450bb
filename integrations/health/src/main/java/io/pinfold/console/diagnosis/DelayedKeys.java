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
        for (String bucket :
                children(items).stream().filter(RecipeLayout::isBucket).sorted().toList()) {
            for (RecipeLayout.Item item : itemsWithKeys(ZnodePath.child(items, bucket))) {
                boolean isDelayed = item.dueMillis() > nowMillis;
                if (isKeyDelayed.computeIfAbsent(item.claim(), key -> isDelayed) && !isDelayed) {
                    count++;
                }
            }
        }
        return count;
    }

    private List<RecipeLayout.Item> itemsWithKeys(String bucket) {
        return children(bucket).stream()
                .map(RecipeLayout.Item::parse)
                .filter(Objects::nonNull)
                .filter(item -> !item.claim().equals(item.id()))
                .sorted(Comparator.comparingLong(RecipeLayout.Item::sequence))
                .toList();
    }

    private List<String> children(String path) {
        return BlockingRead.await(
                () -> Failures.ifRefused(
                        client.async().children(path).thenApply(Children::names), ErrorCode.NO_NODE, List.of()),
                path);
    }
}
