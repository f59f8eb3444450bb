package io.pinfold.console;

import io.pinfold.console.monitor.JobState;
import io.pinfold.server.engine.stats.RecentChanges;
import io.pinfold.server.engine.stats.RecentChanges.Change;
import io.pinfold.server.tree.Znode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Finds jobs that appear without a run, as in a restore. Only their data shows that they are jobs, and a change lacks it. Stateless. */
final class NewJobs {
    private NewJobs() {}

    /** {@return the paths of the written znodes that may be jobs} */
    static CompletableFuture<List<String>> find(MemberQueries queries, List<Change> changes) {
        Set<String> written = changes.stream()
                .filter(change -> change.type() == RecentChanges.Type.DATA_CHANGED
                        || (change.type() == RecentChanges.Type.CREATED && change.ephemeral() == null))
                .map(Change::path)
                .collect(Collectors.toSet());
        List<String> jobs = new ArrayList<>();
        return queries.forEach(written, (view, path) -> {
                    Znode node = view.znode(path);
                    if (node != null && node.dataLength() > 0 && JobState.mayBeJob(node)) {
                        jobs.add(path);
                    }
                })
                .thenApply(_ -> jobs);
    }
}
