package io.pinfold.election;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A way to find the leader. Confined to its observer's executor. */
interface LeaderWatcher {
    /** Receives the results. */
    interface Reports {
        void saw(Optional<Leader> leader);

        void failed(@Nullable Throwable failure);
    }

    /** Finds the leader, and reports later changes. Replaces an earlier search. */
    void findLeader();

    /** Removes all watches. */
    void close();
}
