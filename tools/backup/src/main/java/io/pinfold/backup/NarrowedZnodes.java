package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.tree.ZnodeState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Znodes that have an {@link InterimAcl} while a transaction replaces their data. Confined to one thread. */
final class NarrowedZnodes {
    /** A znode as it was before. */
    private record Former(int version, List<Acl> acl) {}

    private final PinfoldClient client;
    private final RequestLimit limit;
    private final Map<String, Former> former = new HashMap<>();

    NarrowedZnodes(PinfoldClient client, RequestLimit limit) {
        this.client = client;
        this.limit = limit;
    }

    /** {@return the change that lets only those use a znode who may use the present and the new content} */
    CompletableFuture<Stat> narrow(ZnodeState node, Stat stat, List<Acl> present) {
        former.putIfAbsent(node.path(), new Former(stat.version(), present)); // a second attempt finds the interim list
        List<Acl> both = InterimAcl.whileReplaced(present, node.acl());
        return client.async()
                .setAcl(node.path(), limit.fitsAcl(node.path(), both) ? both : InterimAcl.SHORTEST, stat.aversion());
    }

    /** The transaction was carried out, so the former lists do not count any more. */
    void clear() {
        former.clear();
    }

    /** The transaction will not come: gives back the former lists, or nobody could use the znodes if this client has no login. */
    void giveBack(List<ZnodeState> nodes) throws InterruptedException {
        List<ZnodeState> narrowed =
                nodes.stream().filter(node -> former.containsKey(node.path())).toList();
        try {
            List<ExistingZnode> found = ExistingZnode.compare(client, narrowed);
            List<CompletableFuture<Stat>> changes = new ArrayList<>();
            for (int i = 0; i < narrowed.size(); i++) {
                String path = narrowed.get(i).path();
                Stat stat = found.get(i).stat();
                Former before = former.get(path);
                if (stat != null
                        && before != null
                        && stat.version() == before.version() // otherwise it may have the new data
                        && InterimAcl.isIn(found.get(i).acl())) {
                    changes.add(client.async().setAcl(path, before.acl(), stat.aversion()));
                }
            }
            SubtreeRestore.await(changes);
        } catch (PinfoldException e) {
            // the connection is lost, and the next restore continues
        }
    }
}
