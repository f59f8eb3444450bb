package io.pinfold.queue.format;

import io.pinfold.ZnodePath;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The path of an item or a dead letter, or of the child that marks it as claimed. Immutable.
 *
 * @param queue the queue; for a dead letter, the queue that it came from
 */
public record ItemPath(String queue, Item item, boolean isDead, boolean isClaim) {
    private static final String ITEMS = "/" + QueueNames.ITEMS + "/";
    private static final Pattern BELOW_ITEMS =
            Pattern.compile("(?<bucket>[^/]+)/(?<item>[^/]+)(?<claim>/" + QueueNames.CLAIM_PREFIX + "[^/]+)?");

    /** {@return the meaning of a path; null if it is not such a path} */
    public static @Nullable ItemPath parse(String path) {
        int at = path.lastIndexOf(ITEMS);
        Matcher parts = at <= 0 ? null : BELOW_ITEMS.matcher(path).region(at + ITEMS.length(), path.length());
        if (parts == null || !parts.matches()) {
            return null;
        }
        OptionalInt bucket = QueueNames.bucketNumber(parts.group("bucket"));
        Item item = bucket.isEmpty()
                ? null
                : ItemNameParser.parse(bucket.getAsInt(), parts.group("item")).orElse(null);
        if (item == null) {
            return null;
        }
        String queue = path.substring(0, at);
        boolean isDead = QueueNames.isNamedLikeDeadLetters(queue) && queue.lastIndexOf('/') > 0;
        return new ItemPath(isDead ? ZnodePath.parent(queue) : queue, item, isDead, parts.group("claim") != null);
    }
}
