package io.pinfold.queue.source;

import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** The paths and names that a consumer needs to follow a queue. Immutable. */
public interface SourceLayout {
    /** The name of the znode among the claims that pauses the queue. No marker of an item or a key has this name. */
    String PAUSED = "paused";

    /** The name of a bucket. */
    Pattern BUCKET = Pattern.compile("\\d{10}");

    /** {@return the path of the queue} */
    String root();

    /** {@return the directory of the buckets, or of the items if there are no buckets} */
    String items();

    /** {@return whether all items are in one directory, which other programs may use at the same time} */
    boolean isFlat();

    /** {@return the path of a bucket} */
    String bucket(int number);

    /** {@return the directory of the markers, each of which excludes other consumers from an item or a key} */
    String claims();

    /** {@return whether a child of the claims' directory is a marker} */
    boolean isMarker(String name);

    /** {@return the numbers of the buckets among these names, in order} */
    static List<Integer> bucketNumbers(List<String> names) {
        return names.stream()
                .flatMapToInt(name -> bucketNumber(name).stream())
                .sorted()
                .boxed()
                .toList();
    }

    /** {@return the number of a bucket; empty for other names} */
    static OptionalInt bucketNumber(String name) {
        if (!BUCKET.matcher(name).matches() || Long.parseLong(name) > Integer.MAX_VALUE) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(Integer.parseInt(name));
    }
}
