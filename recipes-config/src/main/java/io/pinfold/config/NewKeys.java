package io.pinfold.config;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.NoAuthException;
import io.pinfold.Op;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.internal.HiddenDigests;
import io.pinfold.internal.core.AclChoice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The missing znodes that one transaction creates in a configuration. Each key copies the ACL of the nearest existing key
 * above it, or of the root, unless the client has its own ACL provider. Not thread-safe.
 */
final class NewKeys {
    private final AsyncClient async;
    private final String root;
    private final boolean copiesAcls;
    /** The ACLs of the new znodes, and those of their existing parents. */
    private final Map<String, CompletableFuture<List<Acl>>> acls = new HashMap<>();

    private NewKeys(RecipeClient client, AsyncClient async, String root) {
        this.async = async;
        this.root = root;
        this.copiesAcls = client.runtime().shared(AclChoice.class, () -> AclChoice.DEFAULT) == AclChoice.DEFAULT;
    }

    /**
     * {@return a future that completes when the ACLs are known}
     *
     * @param paths the missing znodes; a missing parent precedes its children
     */
    static CompletableFuture<NewKeys> prepare(RecipeClient client, AsyncClient async, String root, List<String> paths) {
        NewKeys keys = new NewKeys(client, async, root);
        for (String path : paths) {
            keys.acls.put(path, keys.acls.computeIfAbsent(ZnodePath.parent(path), keys::aclBelow));
        }
        return CompletableFuture.allOf(keys.acls.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(read -> keys);
    }

    /** {@return the operation that creates one of the prepared znodes} */
    Op creation(String path, byte[] data) {
        return new Op.Create(path, data, requireNonNull(acls.get(path)).join(), CreateMode.PERSISTENT, -1);
    }

    /** The client replaces {@link Acl#OPEN} with the ACL of its provider. The znodes above the root belong to others. */
    private CompletableFuture<List<Acl>> aclBelow(String parent) {
        if (!copiesAcls || parent.length() < root.length()) {
            return completedFuture(Acl.OPEN);
        }
        return async.getAcl(parent).handle((acl, failure) -> {
            if (failure != null && !(Failures.causeOf(failure) instanceof NoAuthException)) {
                throw Failures.causeOf(failure);
            }
            if (acl == null || HiddenDigests.occurIn(acl)) {
                throw new NoAuthException(
                        parent,
                        "Nothing was changed: a new key copies the ACL of " + parent + ", which this client cannot"
                                + " read completely. Grant it the ADMIN permission, or choose the ACLs of new keys with"
                                + " the client's acl(...). With acl(AclProvider.OPEN), everyone can read and change them");
            }
            return acl;
        });
    }
}
