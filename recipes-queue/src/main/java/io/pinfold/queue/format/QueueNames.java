package io.pinfold.queue.format;

import io.pinfold.ZnodePath;
import java.util.List;
import java.util.OptionalInt;

/** The names of a queue's znodes, apart from its items. {@code OwnLayout} has a picture of them. Stateless. */
public final class QueueNames {
    /** The directory of the buckets, which contain the items. */
    public static final String ITEMS = "items";
    /** The directory of the markers, each of which excludes other consumers from an item or a key. */
    public static final String CLAIMS = "claims";
    /** The znode among the markers that pauses the queue. No marker of an item or a key has this name. */
    public static final String PAUSED = "paused";
    /** The beginning of the name of a claim's own znode. */
    public static final String CLAIM_PREFIX = "c-";

    private static final String DEAD = "dead";
    private static final String PRODUCERS = "producers";
    private static final String CLOCK = "clock";
    private static final String CURATOR_SUFFIX = "-pinfold";

    /** The children without which a queue is incomplete, so that using it may create znodes. */
    public static final List<String> REQUIRED_CHILDREN = List.of(ITEMS, CLAIMS, PRODUCERS, CLOCK);

    private static final int BUCKET_DIGITS = 10;

    private QueueNames() {}

    public static String items(String queue) {
        return ZnodePath.child(queue, ITEMS);
    }

    public static String bucket(String queue, int number) {
        return items(queue) + "/" + Item.padded(number, BUCKET_DIGITS);
    }

    public static String claims(String queue) {
        return ZnodePath.child(queue, CLAIMS);
    }

    /** {@return the path of the marker with a name, see {@link Item#marker}} */
    public static String marker(String queue, String name) {
        return ZnodePath.child(claims(queue), name);
    }

    /** {@return the path of the znode that exists while the queue is paused} */
    public static String pause(String queue) {
        return marker(queue, PAUSED);
    }

    public static String producers(String queue) {
        return ZnodePath.child(queue, PRODUCERS);
    }

    public static String dedupKeys(String queue) {
        return ZnodePath.child(queue, "dedup");
    }

    public static String clock(String queue) {
        return ZnodePath.child(queue, CLOCK);
    }

    public static List<String> reserve(String queue) {
        return List.of(ZnodePath.child(queue, "reserve-1"), ZnodePath.child(queue, "reserve-2"));
    }

    /** {@return the path of the dead letters, which have the layout of a queue} */
    public static String deadLetters(String queue) {
        return ZnodePath.child(queue, DEAD);
    }

    /** {@return whether a path is named like dead letters} It has those only if its parent belongs to a queue. */
    public static boolean isNamedLikeDeadLetters(String path) {
        return ZnodePath.name(path).equals(DEAD);
    }

    /** {@return the directory beside a queue in one of Curator's formats, which has Pinfold's own znodes} */
    public static String besideCuratorQueue(String queue) {
        return queue + CURATOR_SUFFIX;
    }

    /** {@return whether a path is named like the result of {@link #besideCuratorQueue}} */
    public static boolean isBesideCuratorQueue(String path) {
        return path.endsWith(CURATOR_SUFFIX);
    }

    /** {@return the number of a bucket; empty for other names} */
    public static OptionalInt bucketNumber(String name) {
        if (name.length() != BUCKET_DIGITS
                || !ItemNameParser.isDigits(name)
                || Long.parseLong(name) > Integer.MAX_VALUE) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(Integer.parseInt(name));
    }

    /** {@return the numbers of the buckets among these names, in order} */
    public static List<Integer> bucketNumbers(List<String> names) {
        return names.stream()
                .flatMapToInt(name -> bucketNumber(name).stream())
                .sorted()
                .boxed()
                .toList();
    }
}
