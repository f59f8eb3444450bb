package io.pinfold.server.consensus;

import io.pinfold.server.consensus.Violation.Property;
import java.util.List;

/**
 * Procedures with disks that are safe only if the members can reach each other within a few seconds. Each is one command of a script,
 * so that a search puts no other fault in between. The members must be stopped.
 */
final class DiskSwaps {
    private static final int SLICE_MILLIS = 250;

    private final SmallCluster cluster;

    DiskSwaps(SmallCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts a member with a new disk and its old file. If it cannot join with that, an operator corrects the file. */
    void replace(int id) {
        cluster.wipe(id);
        cluster.startWithOldFile(id);
        runLinked(3500);
        if (!cluster.disk(id).joined) {
            cluster.crash(id);
            cluster.start(id);
        }
    }

    /** Starts a member with the kept copy of its directory, and a file that lists today's voters. It is linked a moment later. */
    void restore(int id) {
        cluster.putBack(id);
        cluster.list(cluster.oracle.agreed().voters());
        cluster.start(id);
        cluster.list(List.of());
        cluster.run(2 * SLICE_MILLIS);
        runLinked(2000);
    }

    /** So many members run without their volumes for a while that nobody may lead. Then just enough of them stop, and get them back. */
    void unmount(List<Integer> ids) {
        ids.forEach(cluster::wipe);
        ids.forEach(cluster::start);
        runLinked(2000);
        if (cluster.leader() != null) {
            throw new Violation(Property.LIVENESS, "member " + cluster.leader().id + " serves without a majority");
        }
        int missing = ids.size() - (cluster.oracle.agreed().voters().size() - 1) / 2;
        for (int id : ids.subList(0, missing)) {
            cluster.crash(id);
            cluster.remount(id);
        }
    }

    private void runLinked(int millis) {
        for (int passed = 0; passed < millis; passed += LivenessProbe.TICK_MILLIS) {
            if (passed % SLICE_MILLIS == 0) {
                cluster.linkAll();
            }
            cluster.settle();
            cluster.briefly(() -> cluster.passForAll(LivenessProbe.TICK_MILLIS));
        }
    }
}
