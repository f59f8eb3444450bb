package io.pinfold.config;

import static java.util.Objects.requireNonNull;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The missing znodes that one transaction creates for a configuration: keys, the root and its parents. Each copies the ACL
 * of the nearest existing znode above it, as {@link InheritedAcls} describes. Not thread-safe.
 */
final class NewKeys {
    /** The ACLs of the new znodes, and those that the children of their existing parents get. */
    private final Map<String, CompletableFuture<List<Acl>>> acls = new HashMap<>();

    private NewKeys() {}

    /**
     * {@return a future that completes when the ACLs are known}
     *
     * @param paths the missing znodes; a missing parent precedes its children
     */
    static CompletableFuture<NewKeys> prepare(RecipeClient client, AsyncClient async, String root, List<String> paths) {
        InheritedAcls inherited = new InheritedAcls(client, async, "Nothing was changed");
        NewKeys keys = new NewKeys();
        for (String path : paths) {
            CompletableFuture<List<Acl>> acl = keys.acls.computeIfAbsent(
                    ZnodePath.parent(path),
                    parent -> parent.length() < root.length()
                            ? inherited.belowDirectory(parent)
                            : inherited.belowKey(parent));
            keys.acls.put(path, acl);
        }
        return CompletableFuture.allOf(keys.acls.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> keys);
    }

    /** {@return whether one of the prepared znodes gets an ACL other than the default} */
    boolean protects(String path) {
        return !aclOf(path).equals(Acl.OPEN);
    }

    /** {@return the operation that creates one of the prepared znodes} */
    Op creation(String path, byte[] data) {
        return new Op.Create(path, data, aclOf(path), CreateMode.PERSISTENT, -1);
    }

    private List<Acl> aclOf(String path) {
        return requireNonNull(acls.get(path)).join();
    }
}
