package io.pinfold.server.learner;

import io.pinfold.server.move.LiveMove;
import io.pinfold.server.tree.Txn;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** How a ZooKeeper ensemble is followed, for operators. Thread-safe; each field has one writer. */
final class FollowStatus {
    /** A copy is not ready if its oldest change has been waiting for longer. */
    static final long MOST_BEHIND_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperFollower.class);
    private static final JsonFactory JSON = new JsonFactory();

    /**
     * The last comparison with a second snapshot. Immutable.
     *
     * @param zxid the change as of which both were compared; 0 if that has not happened
     * @param difference what differed first; empty if nothing did
     */
    record Comparison(long zxid, int znodes, String difference) {}

    private static final Comparison NONE = new Comparison(0, 0, "");

    private final Instant since = Instant.now();
    private final int memberId;
    final ReceivedChanges received;
    private final Set<Integer> serversWithLocalSessions = new ConcurrentSkipListSet<>();
    volatile String leader = "";
    volatile long epoch;
    volatile boolean hasLocalSessions;
    /** Why there is no connection; empty if there is one. */
    volatile String obstacle = "the first connection has not been made";

    /** The last change that the ensemble decided; 0 while it decides. */
    volatile long tookOver;

    volatile long zxid;
    /** Changes after which the digests were the same. */
    final LongAdder identical = new LongAdder();
    /** Changes after which they were not. */
    final LongAdder different = new LongAdder();
    /** Changes with a wrong digest before a right one. */
    final LongAdder wrongDigests = new LongAdder();
    /** Changes without a digest. */
    final LongAdder uncompared = new LongAdder();

    volatile List<String> reports = List.of();
    volatile Comparison comparison = NONE;
    /** False from the start of the server until the first {@link Preflight}. */
    volatile boolean isPreflightKnown = true;

    volatile LiveMove.Differences preflight = new LiveMove.Differences(List.of(), List.of());
    /** As of which change a snapshot replaced the copy; 0 if none did. */
    volatile long copiedZxid;

    FollowStatus(int memberId, ReceivedChanges received) {
        this.memberId = memberId;
        this.received = received;
    }

    /** A change was applied, after which the digest was the same, or the leader sent none. */
    void onApplied(Txn txn, boolean isCompared, boolean isSessionKnown) {
        zxid = txn.zxid();
        (isCompared ? identical : uncompared).increment();
        if (!isSessionKnown) { // the first byte of a session ID is the number of its server
            serversWithLocalSessions.add((int) (txn.sessionId() >>> 56));
        }
    }

    /** The leader sent a wrong digest with a change, but the right one with the next. */
    void onWrongDigest(Difference change) {
        if (wrongDigests.sum() == 0) { // the others are only counted
            LOG.warn("digest-wrong zxid=0x{} reason={}", Long.toHexString(change.zxid()), change.reason());
        }
        wrongDigests.increment();
    }

    /** {@return what has to be changed in the ensemble or here before clients can move} */
    List<String> blocking() {
        List<String> reasons = new ArrayList<>(preflight.blocking());
        if (hasLocalSessions) {
            reasons.add("the configuration has localSessionsEnabled=true");
        }
        for (int server : serversWithLocalSessions) {
            reasons.add("server " + server + " has localSessionsEnabled=true");
        }
        if (uncompared.sum() > 0 && identical.sum() == 0) {
            reasons.add(
                    "changes have no digest: a server is older than ZooKeeper 3.6, or has zookeeper.digest.enabled=false");
        }
        return reasons;
    }

    /** {@return the reports that the operator has not deleted} */
    private List<String> remainingReports() {
        return reports.stream().filter(report -> Files.exists(Path.of(report))).toList();
    }

    /** {@return the last comparison of the present copy} */
    private Comparison compared() {
        Comparison last = comparison;
        return last.zxid < copiedZxid ? NONE : last;
    }

    /** {@return whether the copy is proven to be identical, and nothing prevents the move} */
    boolean isReady() {
        Comparison last = compared();
        return obstacle.isEmpty()
                && isPreflightKnown
                && received.waitingMillis() <= MOST_BEHIND_MILLIS
                && identical.sum() > 0
                && last.zxid != 0
                && last.difference.isEmpty()
                && remainingReports().isEmpty()
                && blocking().isEmpty();
    }

    /** {@return everything as one JSON object in one line} */
    String toJson() {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            Comparison last = compared();
            json.writeStartObject();
            json.writeNumberProperty("member", memberId);
            json.writeBooleanProperty("ready", isReady());
            json.writeStringProperty("tookOver", tookOver == 0 ? "" : hex(tookOver));
            json.writeStringProperty("obstacle", obstacle);
            json.writeStringProperty("leader", leader);
            json.writeNumberProperty("epoch", epoch);
            json.writeStringProperty("zxid", hex(zxid));
            json.writeNumberProperty("behindMillis", received.waitingMillis());
            json.writeStringProperty(
                    "since", since.truncatedTo(ChronoUnit.SECONDS).toString());
            json.writeNumberProperty("identical", identical.sum());
            json.writeNumberProperty("wrongDigests", wrongDigests.sum());
            writeTexts(json, "differences", remainingReports());
            json.writeStringProperty("comparedZxid", last.zxid == 0 ? "" : hex(last.zxid));
            json.writeNumberProperty("comparedZnodes", last.znodes);
            json.writeStringProperty("comparedDifference", last.difference);
            writeTexts(json, "blocking", blocking());
            writeTexts(json, "notes", preflight.harmless());
            json.writeEndObject();
        }
        return text.toString();
    }

    private static void writeTexts(JsonGenerator json, String name, List<String> texts) {
        json.writeName(name);
        json.writeArray(texts.toArray(String[]::new), 0, texts.size());
    }

    private static String hex(long number) {
        return "0x" + Long.toHexString(number);
    }
}
