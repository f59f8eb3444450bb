package io.pinfold.framework;

import io.pinfold.client.RecipeClient;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The directories whose other children can fill a contender's window, as with a lock on {@code /orders} that also
 * contains the orders. Only a full listing can grant a place there, so asking for a window first would waste a round
 * trip.
 *
 * <p>Thread-safe. It is only a hint: a wrong answer costs a request or bytes, but changes no result.
 */
final class MixedDirectories {
    private static final int MAX_DIRECTORIES = 10_000;

    private final Set<String> directories = ConcurrentHashMap.newKeySet();

    static MixedDirectories of(RecipeClient client) {
        return client.runtime().shared(MixedDirectories.class, MixedDirectories::new);
    }

    boolean contains(String directory) {
        return directories.contains(directory);
    }

    /** Counts the other children in the latest listing of a directory. */
    void update(String directory, PlaceListing listing, PlaceNames places) {
        if (listing.size() - places.inOrder(listing).size() < SharedListings.WINDOW - 1) {
            directories.remove(directory);
        } else {
            if (directories.size() >= MAX_DIRECTORIES) {
                directories.clear();
            }
            directories.add(directory);
        }
    }
}
