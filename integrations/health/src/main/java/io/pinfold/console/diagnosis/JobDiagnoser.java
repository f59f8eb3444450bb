package io.pinfold.console.diagnosis;

import io.pinfold.ZnodePath;
import io.pinfold.client.Children;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.console.diagnosis.RecipeLayout.JobRecord;
import io.pinfold.console.diagnosis.RecipeLayout.Marker;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.LockPlace;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the last recorded run of a job guard, and the process that is running the job. Immutable. */
record JobDiagnoser(PinfoldClient client, String path) {
    static final String KIND = "job";
    /** A failed run leaves no trace, and a run that hangs looks like a long one. */
    static final String CONCLUSION =
            "the servers know neither the job's schedule nor its failures, so check the time of the last run";

    private static final String LAST_RUN = "last recorded run";

    /** A record has two numbers, an owner and a time. Larger data are not read, which could time out on a slow link. */
    private static final int MAX_RECORD_BYTES = 16 * 1024;

    /** {@return the diagnosis; empty if the path, which has these children, is not a job's} */
    Optional<Diagnosis> examine(Children children) {
        int size = children.stat().dataLength();
        boolean isJob =
                size == 0 ? hasOnlyItsLock(children) : size <= MAX_RECORD_BYTES && recordIn(client.get(path)) != null;
        if (!isJob) {
            return Optional.empty();
        }
        // The lock is read first. Otherwise a run that ends between the two reads would appear in neither.
        Optional<LockPlace> runner =
                DistributedLock.at(client, lockPath()).inspect().holder();
        Node node = client.get(path);
        JobRecord last = recordIn(node);
        return Optional.of(new Diagnosis(
                path,
                KIND,
                runner.isPresent() ? "running" : "not running",
                last == null ? Map.of(LAST_RUN, "none") : facts(last, node),
                runner.map(holder -> participant(holder, last)).stream().toList(),
                List.of(),
                List.of()));
    }

    private String lockPath() {
        return ZnodePath.child(path, RecipeLayout.RUNNING);
    }

    /** Before its first record, a job shows only by a child that is, or has been, the directory of a lock. */
    private boolean hasOnlyItsLock(Children children) {
        if (!children.names().equals(List.of(RecipeLayout.RUNNING))) {
            return false;
        }
        List<String> lockNodes = new ClientTree(client).someChildren(lockPath());
        return lockNodes != null
                && lockNodes.stream().allMatch(name -> Marker.of(name) == Marker.LOCK)
                && client.exists(lockPath())
                        .filter(stat -> stat.cversion() != 0)
                        .isPresent();
    }

    private static @Nullable JobRecord recordIn(Node node) {
        return JobRecord.parse(node.data(), node.stat());
    }

    private static Map<String, String> facts(JobRecord last, Node node) {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put(LAST_RUN, "period " + last.period());
        last.start().ifPresent(start -> facts.put("period start", start.toString()));
        facts.put("recorded at", Instant.ofEpochMilli(node.stat().mtime()).toString());
        facts.put("recorded by", last.owner());
        return facts;
    }

    private static Participant participant(LockPlace holder, @Nullable JobRecord last) {
        String note = last != null && last.fencingToken() == holder.fencingToken()
                ? "already recorded: the job runs at most once, or has finished and still holds its lock"
                : "";
        return new Participant(
                "running",
                holder.owner(),
                holder.fencingToken(),
                holder.since(),
                holder.sessionId(),
                holder.path(),
                note);
    }
}
