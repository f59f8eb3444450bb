package io.pinfold.groups;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.internal.Attempts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The znode that tells the processes at a {@link DistributedDoubleBarrier} that they may pass. It survives their sessions, so
 * it can be left over from an earlier round; its {@code czxid} tells the signs of two rounds apart. All calls wait through
 * outages. Immutable.
 */
record BarrierSign(ClientRuntime runtime, AsyncClient async, String barrier) {
    static final String NAME = "ready";

    String path() {
        return ZnodePath.child(barrier, NAME);
    }

    /**
     * {@return whether the sign exists; false if one of these processes has left} A request that is repeated after an
     * outage must not open the barrier for those who have come since.
     */
    CompletableFuture<Boolean> create(List<String> members) {
        List<Op> ops = new ArrayList<>();
        members.forEach(name -> ops.add(Op.check(ZnodePath.child(barrier, name))));
        ops.add(Op.create(path(), new byte[0]));
        CompletableFuture<Boolean> created = Attempts.repeat( // also while the server is full
                runtime,
                failure -> Failures.mayPass(Failures.causeOf(failure)),
                () -> IdempotentWrite.repeat(() -> async.multi(ops).thenApply(done -> true)));
        return Failures.ifRefused(Failures.ifRefused(created, ErrorCode.NODE_EXISTS, true), ErrorCode.NO_NODE, false);
    }

    CompletableFuture<Optional<Stat>> find() {
        return stat(path());
    }

    private CompletableFuture<Optional<Stat>> stat(String znode) {
        return Attempts.repeat(runtime, () -> async.exists(znode, null));
    }

    /** {@return whether one of these processes was there before the sign, so that its round is not over} */
    CompletableFuture<Boolean> isInUse(long czxid, List<String> members) {
        return members.stream()
                .map(name -> stat(ZnodePath.child(barrier, name))
                        .thenApply(stat -> stat.filter(member -> member.isEphemeral() && member.czxid() < czxid)
                                .isPresent()))
                .reduce((one, other) -> one.thenCombine(other, Boolean::logicalOr))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    /**
     * Deletes the sign of one round, never that of the next one: its version is changed first, because the versions of all
     * new signs are equal.
     */
    CompletableFuture<Boolean> delete(long czxid) {
        return Attempts.repeat(runtime, () -> deleteMarked(czxid))
                .thenCompose(gone -> gone ? CompletableFuture.completedFuture(true) : delete(czxid));
    }

    /** Sends one attempt to delete the sign that this process has passed by; it cannot be replaced while that process is there. */
    void deleteWhilePresent(String member) {
        var unused = async.multi(List.of(Op.check(member), Op.delete(path())));
    }

    /** {@return whether the sign is gone; if not, another process has changed it meanwhile} */
    private CompletableFuture<Boolean> deleteMarked(long czxid) {
        CompletableFuture<Optional<Stat>> marked = Failures.onRefusal(
                async.set(path(), new byte[0], 0).thenApply(Optional::of),
                ErrorCode.BAD_VERSION,
                () -> async.exists(path(), null));
        return Failures.ifRefused(marked, ErrorCode.NO_NODE, Optional.empty())
                .thenCompose(found -> found.filter(stat -> stat.czxid() == czxid)
                        .map(stat -> Failures.ifRefused(
                                Failures.ifRefused(
                                        async.delete(path(), stat.version()).thenApply(done -> true),
                                        ErrorCode.NO_NODE,
                                        true),
                                ErrorCode.BAD_VERSION,
                                false))
                        .orElseGet(() -> CompletableFuture.completedFuture(true)));
    }
}
