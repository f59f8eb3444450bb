package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Restores {@code /zookeeper} and the persistent znodes below it: their ACLs, and the quotas. The membership and the use of each quota
 * are the server's own data, and stay as they are. Confined to one thread.
 */
final class SystemZnodes {
    static final String QUOTAS = Selection.SYSTEM + "/quota";
    static final String LIMITS = "zookeeper_limits";
    static final String STATS = "zookeeper_stats";

    /** Every server has these from its first start on. */
    private static final Set<String> BUILT_IN = Set.of(Selection.SYSTEM, QUOTAS, Selection.SYSTEM + "/config");

    private final PinfoldClient client;
    private final RequestLimit limit;
    private final ExistingPolicy policy;
    private final List<ZnodeState> nodes;

    SystemZnodes(PinfoldClient client, RequestLimit limit, ExistingPolicy policy, List<ZnodeState> nodes) {
        this.client = client;
        this.limit = limit;
        this.policy = policy;
        // Parents come first, and the limits of a quota come before its use, which the server then counts.
        this.nodes =
                nodes.stream().sorted(Comparator.comparing(ZnodeState::path)).toList();
    }

    /** {@return how many of the znodes exist with other data or with an ACL that somebody has chosen} */
    long conflicts() {
        return nodes.stream()
                .filter(node -> client.exists(node.path())
                        .filter(stat -> !isUnfinished(node))
                        .filter(stat -> hasOtherData(node) || (hasOtherAcl(node) && !hasDefaultAcl(node, stat)))
                        .isPresent())
                .count();
    }

    /** Fails if one of the znodes is too large for the servers. */
    void requireFit() throws IOException {
        for (ZnodeState node : nodes) {
            if (!BUILT_IN.contains(node.path())) {
                Creation.inSteps(node, List.of(), limit).requireFit(limit);
            }
        }
    }

    /** Restores the ACLs of the znodes that exist. This comes before the data, so that a restore that stops leaves nothing open. */
    void protect() {
        for (ZnodeState node : nodes) {
            Optional<Stat> stat = client.exists(node.path());
            if (stat.isPresent()
                    && !isUnfinished(node)
                    && hasOtherAcl(node)
                    && (policy == ExistingPolicy.REPLACE || hasDefaultAcl(node, stat.get()))) {
                client.setAcl(node.path(), aclOf(node));
            }
        }
    }

    /** Creates the missing znodes. This comes after the data, because a subtree may already have exceeded its quota. */
    void complete() {
        for (ZnodeState node : nodes) {
            if (client.exists(node.path()).isEmpty()) {
                if (limit.fits(List.of(WriteRequests.creation(node, node.path(), node.data(), aclOf(node))))) {
                    client.create(node.path(), node.data(), CreateOptions.PERSISTENT.withAcl(aclOf(node)));
                } else {
                    client.create(node.path(), null, CreateOptions.PERSISTENT.withAcl(InterimAcl.SHORTEST));
                }
            }
            if (isUnfinished(node)) {
                client.set(node.path(), node.data());
                client.setAcl(node.path(), aclOf(node));
            } else if (policy == ExistingPolicy.REPLACE && hasOtherData(node)) {
                client.set(node.path(), node.data());
            }
        }
    }

    private boolean isUnfinished(ZnodeState node) {
        return InterimAcl.isIn(client.getAcl(node.path()));
    }

    private boolean hasOtherData(ZnodeState node) {
        boolean isMaintained =
                BUILT_IN.contains(node.path()) || ZnodePath.name(node.path()).equals(STATS);
        return !isMaintained
                && !Arrays.equals(
                        ExistingZnode.bytes(node.data()),
                        ExistingZnode.bytes(client.get(node.path()).data()));
    }

    private boolean hasOtherAcl(ZnodeState node) {
        return !Set.copyOf(aclOf(node)).equals(Set.copyOf(client.getAcl(node.path())));
    }

    /** The ACL version of {@code /zookeeper/config} begins at -1, and that of the others at 0. */
    private static boolean hasDefaultAcl(ZnodeState node, Stat stat) {
        return BUILT_IN.contains(node.path()) && stat.aversion() == (node.path().endsWith("/config") ? -1 : 0);
    }

    private static List<Acl> aclOf(ZnodeState node) {
        return node.acl().isEmpty() ? Acl.OPEN : node.acl();
    }
}
