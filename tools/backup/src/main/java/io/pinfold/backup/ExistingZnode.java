package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Blocking;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Failures;
import io.pinfold.server.tree.ZnodeState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * What is at the path of a znode of a backup now. Immutable.
 *
 * @param stat null if there is no znode
 * @param acl its access control list; empty if there is no znode
 */
record ExistingZnode(Likeness likeness, @Nullable Stat stat, List<Acl> acl) {
    static final ExistingZnode MISSING = new ExistingZnode(Likeness.MISSING, null, List.of());

    /** How it compares with that of the backup. */
    enum Likeness {
        MISSING,
        /** Data and access control list are equal. */
        EQUAL,
        DIFFERENT,
        /** It is different, but nobody can miss it: the root of an ensemble that was never used, or what a restore left that broke off. */
        REPLACEABLE
    }

    /** What a restore does with a znode that exists. */
    enum Action {
        LEAVE,
        OVERWRITE,
        /** The restore may neither keep nor overwrite the content. */
        CONFLICT
    }

    /**
     * {@return what a restore does with this znode, which exists} The dry run asks the same question.
     *
     * @param isSelected false if the znode is only an ancestor of the restored subtree
     * @param wasMissing whether the znode was missing at the beginning, so that its content is another client's
     */
    Action action(ExistingPolicy policy, boolean isSelected, boolean wasMissing) {
        if (likeness == Likeness.EQUAL || !(isSelected || isUnfinished())) {
            return Action.LEAVE;
        }
        if (likeness == Likeness.REPLACEABLE) {
            return Action.OVERWRITE;
        }
        if (wasMissing || policy == ExistingPolicy.REFUSE) {
            return Action.CONFLICT;
        }
        return policy == ExistingPolicy.KEEP ? Action.LEAVE : Action.OVERWRITE;
    }

    /** {@return whether a restore broke off before the znode had its value, its sequence counter and its ACL} */
    boolean isUnfinished() {
        return InterimAcl.isIn(acl);
    }

    /** {@return how many children were ever created below it} */
    long childrenCreated() {
        return stat == null ? 0 : SequenceCounter.of(stat);
    }

    /**
     * Compares znodes of a backup with those that exist; asks for all at once. It reads only data of the same length, so it needs no more
     * memory than the given znodes.
     */
    static List<ExistingZnode> compare(PinfoldClient client, List<ZnodeState> nodes) throws InterruptedException {
        List<CompletableFuture<ExistingZnode>> answers =
                nodes.stream().map(node -> compare(client.async(), node)).toList();
        List<ExistingZnode> found = new ArrayList<>();
        for (CompletableFuture<ExistingZnode> answer : answers) {
            try {
                found.add(Blocking.get(Failures.ifRefused(answer, ErrorCode.NO_NODE, MISSING)));
            } catch (ExecutionException e) {
                throw Failures.rethrown(e);
            }
        }
        return found;
    }

    private static CompletableFuture<ExistingZnode> compare(AsyncClient client, ZnodeState wanted) {
        byte[] data = bytes(wanted.data());
        CompletableFuture<Optional<Stat>> exists = client.exists(wanted.path(), null);
        CompletableFuture<List<Acl>> acl = client.getAcl(wanted.path());
        return exists.thenCompose(stat -> {
            if (stat.isEmpty()) {
                return CompletableFuture.completedFuture(MISSING);
            }
            if (stat.get().dataLength() != data.length) {
                return acl.thenApply(list -> of(wanted, stat.get(), false, list));
            }
            return client.get(wanted.path(), null)
                    .thenCombine(
                            acl,
                            (node, list) -> of(wanted, node.stat(), Arrays.equals(data, bytes(node.data())), list));
        });
    }

    private static ExistingZnode of(ZnodeState wanted, Stat stat, boolean hasSameData, List<Acl> acl) {
        boolean isEqual = !stat.isEphemeral() && hasSameData && new HashSet<>(wanted.acl()).equals(new HashSet<>(acl));
        if (isEqual) {
            return new ExistingZnode(Likeness.EQUAL, stat, acl);
        }
        boolean isPristine = wanted.path().equals(ZnodePath.ROOT) && stat.version() == 0 && stat.aversion() == 0;
        boolean isReplaceable = !stat.isEphemeral() && (isPristine || InterimAcl.isIn(acl));
        return new ExistingZnode(isReplaceable ? Likeness.REPLACEABLE : Likeness.DIFFERENT, stat, acl);
    }

    /** No data and empty data look the same to most clients. */
    static byte[] bytes(byte @Nullable [] data) {
        return data == null ? new byte[0] : data;
    }
}
