package io.pinfold.queue.source;

/** The paths and names that a consumer needs to follow a queue. Immutable. */
public interface SourceLayout {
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
}
