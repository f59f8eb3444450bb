package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.Op;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * How the creation of one znode is divided into requests. The restore sends them, and its dry run checks them. Immutable.
 *
 * @param requests the operations that must stay in one request, in their order
 * @param isWhole whether one request does everything; otherwise the znode has an {@link InterimAcl} until a further request sets its own
 */
record Creation(ZnodeState node, List<List<Op>> requests, boolean isWhole) {
    /**
     * {@return a single request if that fits, so that nobody sees the znode without its value or its counter}
     *
     * @param counting the operations that advance its sequence counter
     */
    static Creation of(ZnodeState node, List<Op> counting, RequestLimit limit) {
        List<Op> whole = new ArrayList<>(counting);
        whole.add(0, WriteRequests.creation(node));
        return limit.fits(whole) ? new Creation(node, List.of(whole), true) : inSteps(node, counting, limit);
    }

    /** {@return a creation with an interim ACL, in as few requests as the limit allows} */
    static Creation inSteps(ZnodeState node, List<Op> counting, RequestLimit limit) {
        String path = node.path();
        List<Acl> acl = InterimAcl.whileCreated(node.acl());
        if (!limit.fits(List.of(WriteRequests.creation(node, path, null, acl)))) {
            acl = InterimAcl.SHORTEST;
        }
        List<Op> withValue = List.of(WriteRequests.creation(node, path, node.data(), acl));
        if (limit.fits(withValue)) {
            return new Creation(node, List.of(withValue, counting), false);
        }
        List<Op> empty = List.of(WriteRequests.creation(node, path, null, acl));
        return new Creation(node, List.of(empty, List.of(new Op.SetData(path, node.data(), 0)), counting), false);
    }

    /** Fails if the servers are known to reject the path, the value or the ACL, even in a request of its own. */
    void requireFit(RequestLimit limit) throws IOException {
        if (isWhole) {
            return;
        }
        for (List<Op> request : requests) {
            for (Op op : request) {
                limit.require(node.path(), op instanceof Op.SetData ? "value" : "path", RequestLimit.requestBytes(op));
            }
        }
        limit.require(node.path(), "ACL", RequestLimit.requestBytes(node.path(), node.acl()));
    }
}
