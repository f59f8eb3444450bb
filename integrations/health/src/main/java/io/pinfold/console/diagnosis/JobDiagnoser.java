package io.pinfold.console.diagnosis;

import io.pinfold.NoAuthException;
import io.pinfold.NoNodeException;
import io.pinfold.ZnodePath;
import io.pinfold.client.Children;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.console.diagnosis.RecipeLayout.JobRecord;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.LockPlace;
import io.pinfold.locks.format.CommandFailure;
import io.pinfold.locks.format.StoredFailure;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the last recorded run of a job guard, its last failure, and the process that is running the job. Immutable. */
record JobDiagnoser(PinfoldClient client, String path) {
    static final String KIND = RecipeKind.JOB.toString();

    static final String EXCEPTION = "failed with";

    private static final String FAILED_RUN = "last failed run";
    private static final String LAST_RUN = "last recorded run";

    /** A record has two numbers, an owner and a time. Larger data are not read, which could time out on a slow link. */
    private static final int MAX_RECORD_BYTES = 16 * 1024;

    /** {@return the diagnosis; empty if the path, which has these children, is not a job's} */
    Optional<Diagnosis> examine(Children children) {
        int size = children.stat().dataLength();
        boolean isJob = size == 0
                ? hasOnlyItsLock(children) || hasFailure(children)
                : size <= MAX_RECORD_BYTES && recordIn(client.get(path)) != null;
        if (!isJob) {
            return Optional.empty();
        }
        // The lock is read first. Otherwise a run that ends between the reads would appear in none of them.
        Optional<LockPlace> runner =
                DistributedLock.at(client, lockPath()).inspect().holder();
        Optional<StoredFailure> failure = Optional.empty();
        List<String> gaps = List.of();
        try {
            failure = readFailure();
        } catch (NoAuthException e) {
            gaps = List.of("a failure cannot be ruled out: you may not read " + failurePath());
        }
        Node node = client.get(path);
        JobRecord last = recordIn(node);
        failure = failure.filter(stored -> stored.isCurrent(last == null ? 0 : last.fencingToken()));
        Map<String, String> facts =
                new LinkedHashMap<>(last == null ? Map.of(LAST_RUN, "none") : facts(last, node, failure));
        failure.ifPresent(stored -> addFailure(stored, facts));
        return Optional.of(new Diagnosis(
                path,
                KIND,
                runner.isPresent() ? "running" : "not running",
                facts,
                runner.map(holder -> participant(holder, last)).stream().toList(),
                List.of(),
                gaps));
    }

    /** {@return the last line about a job with these facts} A run that hangs looks like a long one. */
    static String conclusion(Map<String, String> facts) {
        if (facts.getOrDefault(EXCEPTION, "").startsWith(CommandFailure.PREFIX)) {
            return "the job has failed; look for the command's output on the host that ran it";
        }
        return facts.containsKey(FAILED_RUN)
                ? "the job has failed; the exception's message is in the log of the process that ran it"
                : "the servers know neither the job's schedule nor every failure, so check the time of the last run";
    }

    private String lockPath() {
        return ZnodePath.child(path, RecipeLayout.RUNNING);
    }

    private String failurePath() {
        return ZnodePath.child(path, StoredFailure.NAME);
    }

    /** Before its first record or failure, a job shows only by the directory of its lock. */
    private boolean hasOnlyItsLock(Children children) {
        return children.names().equals(List.of(RecipeLayout.RUNNING))
                && client.exists(lockPath())
                        .filter(stat -> RecipeLayout.isUsedLock(new ClientTree(client).someChildren(lockPath()), stat))
                        .isPresent();
    }

    private boolean hasFailure(Children children) {
        try {
            return children.names().contains(StoredFailure.NAME)
                    && readFailure().isPresent();
        } catch (NoAuthException e) {
            return false; // the name alone does not make a job
        }
    }

    private Optional<StoredFailure> readFailure() {
        try {
            return client.exists(failurePath())
                    .filter(stat -> stat.dataLength() <= MAX_RECORD_BYTES)
                    .flatMap(stat ->
                            StoredFailure.parse(client.get(failurePath()).data()));
        } catch (NoNodeException e) {
            return Optional.empty(); // a success has just deleted it
        }
    }

    private static void addFailure(StoredFailure failure, Map<String, String> facts) {
        facts.put(FAILED_RUN, "period " + failure.slot());
        facts.put("failed period start", failure.slotBegin().toString());
        facts.put("failed at", failure.time().toString());
        facts.put("failed on", failure.owner());
        facts.put(EXCEPTION, failure.exceptionClass());
        facts.put("failures in a row", Long.toString(failure.count()));
    }

    private static @Nullable JobRecord recordIn(Node node) {
        return JobRecord.parse(node.data(), node.stat());
    }

    private Map<String, String> facts(JobRecord last, Node node, Optional<StoredFailure> failure) {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put(LAST_RUN, "period " + last.period());
        last.start().ifPresent(start -> facts.put("period start", start.toString()));
        Optional<Instant> recorded = last.recordedAt(
                node.stat(),
                client.exists(lockPath()).orElse(null),
                failure.map(StoredFailure::fencingToken).orElse(0L));
        recorded.ifPresent(time -> facts.put("recorded at", time.toString()));
        facts.put("recorded by", last.owner());
        if (recorded.isEmpty()) {
            facts.put("note", "the record was restored, so the time of the run is unknown");
        }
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
