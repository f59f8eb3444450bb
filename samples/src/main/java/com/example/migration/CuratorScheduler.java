package com.example.migration;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;

/** Before: a scheduler that runs its jobs in one process. */
final class CuratorScheduler implements Closeable {
    private final LeaderLatch latch;

    CuratorScheduler(CuratorFramework client, Consumer<String> status) throws Exception {
        latch = new LeaderLatch(client, "/scheduler", "", LeaderLatch.CloseMode.NOTIFY_LEADER);
        latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                status.accept("active");
            }

            @Override
            public void notLeader() {
                status.accept("standby");
            }
        });
        latch.start();
    }

    /** Each process calls this when a job is due. */
    void runIfLeader(Runnable job) {
        if (latch.hasLeadership()) {
            job.run();
        }
    }

    @Override
    public void close() throws IOException {
        latch.close();
    }
}
