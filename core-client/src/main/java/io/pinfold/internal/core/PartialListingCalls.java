package io.pinfold.internal.core;

import io.pinfold.Stat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * A call that Pinfold's client offers to the recipes in addition to {@code AsyncClient}: a listing of only some
 * children. It extends ZooKeeper's protocol, so every caller must also accept a full listing as the reply.
 */
public interface PartialListingCalls {
    /** Stands for the name of the youngest child. */
    String YOUNGEST = "";

    /**
     * Lists consecutive children in the order of their creation. A server without the extension returns all children,
     * in any order. The metadata counts all children in both cases, so a reply with fewer names is partial.
     *
     * @param path the parent
     * @param last the name of the child at which the listing ends, or {@link #YOUNGEST}
     * @param limit the maximum number of names, at least 1
     * @param result combines the names with the parent's metadata
     * @param <T> the type of the result
     * @return the children. A partial listing is empty if {@code last} does not exist. Otherwise it is shorter than the
     *     limit only if it begins at the oldest child
     */
    <T> CompletableFuture<T> childrenUpTo(
            String path, String last, int limit, BiFunction<List<String>, Stat, T> result);
}
