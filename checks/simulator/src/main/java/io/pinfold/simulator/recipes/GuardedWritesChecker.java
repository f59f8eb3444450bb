package io.pinfold.simulator.recipes;

import io.pinfold.Op;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.framework.Lease;
import io.pinfold.testing.sim.oracle.CommittedZnode;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A znode that the holders of one lease write their tokens to, in transactions that check the lease. Checks that no
 * write of a lease is committed after a later grant. Confined to the simulation thread.
 */
final class GuardedWritesChecker {
    private static final String PROMISE = "guarded writes";

    private final WorkloadContext context;
    private final String path;
    private long highest;
    private int version;

    GuardedWritesChecker(WorkloadContext context, String name) {
        this.context = context;
        this.path = "/guarded-" + name;
        context.environment().onCommit(this::checkToken);
    }

    /** A lease was granted. */
    void granted(ProgramRun run, Lease lease) {
        highest = Math.max(highest, lease.fencingToken());
        if (context.environment().committed(path) == null) {
            run.client().async().create(path, new byte[0], CreateOptions.PERSISTENT);
        }
    }

    /** A holder writes, possibly after it has lost the lease. */
    void write(ProgramRun run, Lease lease) {
        byte[] data = String.valueOf(lease.fencingToken()).getBytes(StandardCharsets.UTF_8);
        AsyncClient calls = run.client().async();
        if (context.has(Mistake.UNGUARDED_WRITES)) {
            calls.set(path, data, -1);
        } else {
            calls.multi(List.of(lease.checkOp(), Op.set(path, data)));
        }
    }

    private void checkToken() {
        CommittedZnode now = context.environment().committed(path);
        if (now != null && now.version() > version) {
            version = now.version();
            long token = Long.parseLong(now.data());
            if (token < highest) {
                context.environment()
                        .violated(
                                PROMISE,
                                path + " was written with token " + token + " after " + highest + " was granted");
            }
        }
    }
}
