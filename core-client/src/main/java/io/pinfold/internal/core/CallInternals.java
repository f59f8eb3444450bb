package io.pinfold.internal.core;

import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.Stat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The calls that recipes need of every {@code AsyncClient} besides its public ones. Thread-safe. */
public interface CallInternals {
    /** Stands for the name of the youngest child. */
    String YOUNGEST = "";

    /**
     * Lists consecutive children in the order of their creation. A server without the extension returns all children,
     * in any order, so every caller must accept that too. The metadata counts all children in both cases, so a reply with fewer names is partial.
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

    /**
     * Runs a transaction like {@code AsyncClient.multiOnce}. Before each attempt, the client checks that the znodes are
     * still the ones that the caller has read. If one is not, its operation fails with {@code BAD_VERSION}.
     * Path and version do not identify a znode, because a recreated znode starts at version 0 again, and the protocol has no
     * other condition.
     *
     * @param ops the operations
     * @param markers the directory for the marker
     * @param expected the metadata that the caller has read, by the path of an operation
     * @return the results; empty if they were lost with the reply
     */
    CompletableFuture<Optional<List<OpResult>>> multiOnce(List<Op> ops, String markers, Map<String, Stat> expected);

    /**
     * {@return whether both belong to the same znode} The zxid is not enough, because zxids start again when a server
     * is set up with empty data.
     *
     * @param one the metadata from one read of a path
     * @param other the metadata from another read of it
     */
    static boolean isSameZnode(Stat one, Stat other) {
        return one.czxid() == other.czxid() && one.ctime() == other.ctime();
    }
}
