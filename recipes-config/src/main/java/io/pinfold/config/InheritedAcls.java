package io.pinfold.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.NoAuthException;
import io.pinfold.Op;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Futures;
import io.pinfold.internal.HiddenDigests;
import io.pinfold.internal.core.AclChoice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads the ACLs that new znodes copy from their ancestors. If the client has its own ACL provider, it reads nothing and
 * returns {@link Acl#OPEN}, which the client replaces with the provider's ACL. Immutable.
 */
final class InheritedAcls {
    private static final int READ_AND_WRITE = Acl.READ | Acl.WRITE;

    private final AsyncClient async;
    private final boolean copiesAcls;
    private final String consequence;

    /** @param consequence begins the message of a refusal, and says what has not happened */
    InheritedAcls(RecipeClient client, AsyncClient async, String consequence) {
        this.async = async;
        this.copiesAcls = client.runtime().shared(AclChoice.class, () -> AclChoice.DEFAULT) == AclChoice.DEFAULT;
        this.consequence = consequence;
    }

    /** {@return the ACL for a child of a configuration's root or key} */
    CompletableFuture<List<Acl>> belowKey(String parent) {
        return read(parent).thenApply(acl -> requireComplete(parent, acl.orElseThrow(() -> refusal(parent))));
    }

    /**
     * {@return the ACL for a child of a znode that may be a shared directory} A client that may not read the ACL can create
     * the child only if the directory is shared, and the server refuses it otherwise.
     */
    CompletableFuture<List<Acl>> belowDirectory(String parent) {
        return read(parent)
                .thenApply(acl -> requireComplete(
                        parent, acl.map(InheritedAcls::openIfShared).orElse(Acl.OPEN)));
    }

    /** {@return the same for a parent that may be missing, from its nearest existing ancestor} */
    CompletableFuture<List<Acl>> belowNearest(String parent) {
        return Failures.onRefusal(
                belowDirectory(parent),
                ErrorCode.NO_NODE,
                () -> parent.equals(ZnodePath.ROOT)
                        ? completedFuture(Acl.OPEN) // the client's namespace is missing
                        : belowNearest(ZnodePath.parent(parent)));
    }

    /** {@return the same operations, in which each creation with the default ACL has an inherited one} */
    CompletableFuture<List<Op>> applyTo(List<Op> ops) {
        Map<String, CompletableFuture<List<Acl>>> aclsBelow = new HashMap<>();
        List<CompletableFuture<Op>> changed = new ArrayList<>();
        for (Op op : ops) {
            if (copiesAcls && op instanceof Op.Create(var path, var data, var chosen, var mode, long ttlMillis)) {
                CompletableFuture<List<Acl>> acl = chosen.equals(Acl.OPEN)
                        ? aclsBelow.computeIfAbsent(ZnodePath.parent(path), this::belowNearest)
                        : completedFuture(chosen);
                aclsBelow.put(path, acl.thenApply(InheritedAcls::openIfShared));
                changed.add(acl.thenApply(own -> new Op.Create(path, data, own, mode, ttlMillis)));
            } else {
                changed.add(completedFuture(op));
            }
        }
        return Futures.map(changed, Function.identity());
    }

    /** {@return the ACL of a znode; empty if the client may not read it} */
    private CompletableFuture<Optional<List<Acl>>> read(String path) {
        return copiesAcls
                ? Failures.ifRefused(async.getAcl(path).thenApply(Optional::of), ErrorCode.NO_AUTH, Optional.empty())
                : completedFuture(Optional.of(Acl.OPEN));
    }

    /**
     * A directory is shared if anybody may create znodes in it, or if some client may do so without reading and writing it.
     * Such an ACL protects only the directory, and its copy could lock the creator out.
     */
    private static List<Acl> openIfShared(List<Acl> acl) {
        boolean isShared = acl.stream()
                .filter(entry -> (entry.permissions() & Acl.CREATE) != 0)
                .anyMatch(entry ->
                        entry.scheme().equals("world") || (entry.permissions() & READ_AND_WRITE) != READ_AND_WRITE);
        return isShared ? Acl.OPEN : acl;
    }

    private List<Acl> requireComplete(String parent, List<Acl> acl) {
        if (HiddenDigests.occurIn(acl)) {
            throw refusal(parent);
        }
        return acl;
    }

    private NoAuthException refusal(String parent) {
        return new NoAuthException(
                parent,
                consequence + ": a new znode copies the ACL of " + parent
                        + ", which this client cannot read completely."
                        + " Grant it the ADMIN permission, or choose the ACLs of new znodes with the client's acl(...)."
                        + " With acl(AclProvider.OPEN), everyone can read and change them");
    }
}
