package com.example.migration;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.election.LeadershipListener;
import io.pinfold.election.TermEnd;
import java.util.function.Consumer;

/** After: a scheduler that runs its jobs in one process. */
final class PinfoldScheduler implements AutoCloseable {
    private final LeaderElection election;

    PinfoldScheduler(PinfoldClient client, Consumer<String> status) {
        election = LeaderElection.at(client, "/scheduler");
        LeadershipListener listener = new LeadershipListener() {
            @Override
            public void elected(Leadership leadership) {
                status.accept("active");
            }

            @Override
            public void revoked(TermEnd end) {
                status.accept("standby");
            }
        };
        election.start(listener).exceptionally(failure -> {
            status.accept("failed: " + failure);
            return null;
        });
    }

    /** Each process calls this when a job is due. */
    void runIfLeader(Runnable job) {
        if (election.hasLeadership()) {
            job.run();
        }
    }

    @Override
    public void close() {
        election.close();
    }
}
