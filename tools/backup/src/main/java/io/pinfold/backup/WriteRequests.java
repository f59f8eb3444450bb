package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.server.tree.ZnodeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Distributes operations over as few requests as the {@link RequestLimit} allows, in their order. Confined to one thread. */
final class WriteRequests {
    private final RequestLimit limit;
    private final List<List<Op>> requests = new ArrayList<>();
    private long bytesOfLast;

    WriteRequests(RequestLimit limit) {
        this.limit = limit;
    }

    /** Adds operations that stay in one request. */
    void add(List<Op> ops) {
        if (ops.isEmpty()) {
            return;
        }
        long bytes = RequestLimit.bytesOf(ops);
        if (requests.isEmpty() || bytesOfLast + bytes > limit.transactionBytes()) {
            requests.add(new ArrayList<>());
            bytesOfLast = 0;
        }
        requests.get(requests.size() - 1).addAll(ops);
        bytesOfLast += bytes;
    }

    /** {@return the operations of each request} */
    List<List<Op>> all() {
        return requests;
    }

    /** Sends the operations of one request. An operation that is too long for a transaction may still fit without one. */
    CompletableFuture<?> send(AsyncClient client, List<Op> ops) {
        if (ops.size() == 1 && RequestLimit.bytesOf(ops) > limit.transactionBytes()) {
            if (ops.get(0) instanceof Op.SetData set) {
                return client.set(set.path(), set.data(), set.version());
            }
            if (ops.get(0) instanceof Op.Create create) {
                CreateOptions options = CreateOptions.of(create.mode()).withAcl(create.acl());
                return client.create(
                        create.path(),
                        create.data(),
                        create.mode().hasTtl() ? options.withTtl(Duration.ofMillis(create.ttlMillis())) : options);
            }
        }
        return client.multi(ops);
    }

    /** {@return the operation that creates a znode as the backup has it} */
    static Op creation(ZnodeState node) {
        return creation(node, node.path(), node.data(), node.acl());
    }

    /** {@return the operation that creates a znode of the same kind} */
    static Op creation(ZnodeState node, String path, byte @Nullable [] data, List<Acl> acl) {
        CreateMode mode = switch (node.kind()) {
            case CONTAINER -> CreateMode.CONTAINER;
            case TTL -> CreateMode.PERSISTENT_WITH_TTL;
            default -> CreateMode.PERSISTENT;
        };
        return new Op.Create(path, data, acl, mode, mode.hasTtl() ? node.ttlMillis() : -1);
    }
}
