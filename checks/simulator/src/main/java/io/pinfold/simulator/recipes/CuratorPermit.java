package io.pinfold.simulator.recipes;

import io.pinfold.ErrorCode;
import io.pinfold.simulator.Holders.Claim;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import org.jspecify.annotations.Nullable;

/**
 * One permit, as Apache Curator acquires it: under a lock it creates a znode, and waits until there are no more znodes
 * than permits. Confined to the simulation thread.
 */
final class CuratorPermit implements CuratorProgram.Acquisition, CuratorSequentialNode.Next {
    private final WorkloadContext context;
    private final CuratorProcess process;
    private final String path;
    private final String leases;
    private final int size;
    private final Runnable granted;
    private final CuratorLockQueue turn;
    private CuratorSequentialNode permit;
    private boolean full;
    private boolean over;

    CuratorPermit(WorkloadContext context, CuratorProcess process, String path, int size, Runnable granted) {
        this.context = context;
        this.process = process;
        this.path = path;
        this.leases = path + "/leases";
        this.size = size;
        this.granted = granted;
        this.turn = CuratorLockQueue.first(process, path + "/locks", "lock-", queue -> take());
        this.permit = new CuratorSequentialNode(process, leases, "lease-", this);
    }

    @Override
    public void begin() {
        turn.begin();
    }

    private void take() {
        permit = new CuratorSequentialNode(process, leases, "lease-", this);
        permit.begin();
    }

    @Override
    public void created() {
        listLeases();
    }

    private void listLeases() {
        full = false;
        process.onNews(this::news);
        process.session().ask(new Request.GetChildren(leases, true), (code, body) -> {
            if (code != ErrorCode.OK) {
                process.later(this::listLeases);
                return;
            }
            var names = ReplyFieldCodec.readStrings(body);
            if (!names.contains(permit.name())) {
                startOver();
            } else if (names.size() <= size) {
                have();
            } else {
                full = true;
            }
        });
    }

    /** The session has changed, so the lock is lost, too. */
    private void startOver() {
        process.noMoreNews();
        turn.begin();
    }

    private void news(@Nullable String where) {
        if (full && (where == null || where.equals(leases))) {
            listLeases();
        }
    }

    private void have() {
        process.noMoreNews();
        CuratorSequentialNode mine = permit;
        context.holders()
                .gained(path, mine.name(), mine.czxid(), 1, size, () -> over ? Claim.OVER : process.claim(mine));
        turn.release();
        granted.run();
    }

    @Override
    public void release() {
        over = true;
        process.delete(permit.path());
    }
}
