package io.pinfold.internal.core;

import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.Stat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A call that Pinfold's client offers to the recipes in addition to {@code AsyncClient}.
 *
 * <p>Path and version do not identify a znode, because a recreated znode starts at version 0 again. The protocol has no
 * other condition, so the client compares the creation of the znodes immediately before it sends the transaction.
 */
public interface IdentityCheckingCalls {
    /**
     * Runs a transaction like {@code AsyncClient.multiOnce}. Before each attempt, the client checks that the znodes are
     * still the ones that the caller has read. If one is not, its operation fails with {@code BAD_VERSION}.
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
