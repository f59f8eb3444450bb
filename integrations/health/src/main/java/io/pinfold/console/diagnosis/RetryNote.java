package io.pinfold.console.diagnosis;

import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the data of a queue's item says about its failures, once a consumer has stored a retry delay. For that, the consumer
 * replaces the item with a copy whose name has a later due time. This is a part of the {@link RecipeLayout}. Immutable.
 *
 * @param deliveries the number of deliveries so far
 * @param putMillis the time of the put, which is earlier than the creation of the copy
 * @param error the beginning of the last exception of a handler; empty if there was none
 */
public record RetryNote(int deliveries, long putMillis, String error) {
    private static final Pattern TEXT =
            Pattern.compile("delivery (\\d{1,9}) failed \\(put at (-?\\d{1,18})\\)(?:: (.*))?", Pattern.DOTALL);

    /** {@return the note of an item that is not a dead letter; null if it has none} Only an item with a due time can have one. */
    public static @Nullable RetryNote of(byte @Nullable [] data, Stat stat) {
        Matcher text = TEXT.matcher(RecipeLayout.itemData(data).reason());
        if (!text.matches()) {
            return null;
        }
        // Each claim is a child of the item. The data is rewritten for each claim that was no delivery.
        int since = Math.max(0, (stat.cversion() + stat.numChildren()) / 2 - stat.version());
        return new RetryNote(
                Integer.parseInt(text.group(1)) + since,
                Long.parseLong(text.group(2)),
                text.group(3) == null ? "" : text.group(3));
    }

    /** {@return a text that is equal for the paths of an item and of its copies} */
    public static String positionOf(String itemPath) {
        return ZnodePath.parent(itemPath) + itemPath.substring(itemPath.lastIndexOf('.'));
    }
}
