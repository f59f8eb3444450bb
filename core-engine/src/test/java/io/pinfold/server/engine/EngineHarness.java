package io.pinfold.server.engine;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.RecoveredReplica;
import io.pinfold.server.consensus.ReplicaOptions;
import io.pinfold.server.consensus.ReplicatedLog;
import io.pinfold.server.consensus.Vote;
import io.pinfold.server.rehearsal.InMemoryEffects;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.tree.DataTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** An engine without threads, sockets or a disk: the test decides when the log is durable. */
final class EngineHarness extends InMemoryEffects {
    static final int TICK = 1000;
    static final int MIN_SESSION = 2000;
    static final int MAX_SESSION = 20_000;

    final List<LogEntry> log = new ArrayList<>();
    final List<String> audited = new ArrayList<>();
    final List<String> expiries = new ArrayList<>();
    final List<String> snapshotCalls = new ArrayList<>();
    final List<byte[]> snapshotBlocks = new ArrayList<>();
    Set<AuditLine.Kind> auditing = Set.of(AuditLine.Kind.values());
    final DataTree tree;
    final ReplicatedLog replicatedLog;
    final Engine engine;
    /** What session ids are made of. */
    long random;

    long nowMillis;
    long wallOffsetMillis;
    boolean answersCommits = true;
    boolean answersBlocks = true;
    /** Whether a test makes requests fail in ways that no code expects. */
    boolean failuresExpected;

    private boolean wantsTurn;
    private int unansweredBlocks;
    private long saved;
    private long appendedZxid;

    EngineHarness() {
        this(new DataTree(), 1, options());
    }

    EngineHarness(DataTree tree, long epoch, EngineOptions options) {
        this(tree, epoch, options, List.of(options.memberId()));
    }

    /** @param voters members without addresses; the engine takes another such member for a ZooKeeper ensemble */
    EngineHarness(DataTree tree, long epoch, EngineOptions options, List<Integer> voters) {
        this.tree = tree;
        this.replicatedLog = new ReplicatedLog(tree.lastZxid(), 0);
        ClusterMembership members = ClusterMembership.of(voters.stream()
                .map(id -> new ClusterMember(id, 1, false, "", 0, 0, ""))
                .toList());
        UUID cluster = new UUID(1, 1);
        RecoveredReplica replica = new RecoveredReplica(
                cluster,
                true,
                true,
                new Vote(epoch - 1, 1),
                members,
                true,
                replicatedLog,
                0,
                ClusterMembership.of(List.of()),
                false);
        this.engine = new Engine(
                options,
                this,
                new EngineStart(tree, replica, ReplicaOptions.defaults(options.memberId(), 1, () -> random)),
                0,
                0);
        engine.advance(0, 0);
        settle();
        settle();
        log.clear();
    }

    static EngineOptions options() {
        return new EngineOptions(
                1,
                new byte[32],
                TICK,
                MIN_SESSION,
                MAX_SESSION,
                1000,
                10,
                1 << 20,
                1 << 24,
                100,
                0,
                Policy.DEFAULT,
                Integer.MAX_VALUE,
                TurnLimits.DEFAULT);
    }

    static EngineOptions options(int maxSessions) {
        return options(Policy.DEFAULT, maxSessions);
    }

    static EngineOptions options(Policy policy) {
        return options(policy, Integer.MAX_VALUE);
    }

    private static EngineOptions options(Policy policy, int maxSessions) {
        return new EngineOptions(
                1,
                new byte[32],
                TICK,
                MIN_SESSION,
                MAX_SESSION,
                1000,
                10,
                1 << 20,
                1 << 24,
                100,
                0,
                policy,
                maxSessions,
                TurnLimits.DEFAULT);
    }

    // ---- environment ----

    /** Ends the turn without anything having become durable. */
    void turn() {
        endTurn(engine);
    }

    /** Ends exactly one turn. {@return whether the engine has asked for another one} */
    boolean singleTurn() {
        wantsTurn = false;
        engine.endOfTurn();
        return wantsTurn;
    }

    @Override
    public void turnAgain() {
        super.turnAgain();
        wantsTurn = true;
    }

    /** Ends the turn, makes everything durable that was appended, and ends that turn, too. */
    void settle() {
        turn();
        if (saved != 0) {
            engine.onDisk(new DiskResult.VoteSaved(saved));
            saved = 0;
            turn();
        }
        force();
        turn();
    }

    /** Makes everything durable that was appended. */
    void force() {
        engine.onDisk(new DiskResult.Forced(appendedZxid));
    }

    /** Lets time pass, in which the engine runs. */
    void at(long millis) {
        while (nowMillis + 100 < millis) {
            pausedUntil(nowMillis + 100);
        }
        pausedUntil(millis);
    }

    /** The process stands still until this time. */
    void pausedUntil(long millis) {
        nowMillis = millis;
        engine.advance(millis * 1_000_000, millis + wallOffsetMillis);
    }

    Client connect() {
        return connect("127.0.0.1");
    }

    Client connect(String address) {
        Client client = new Client();
        client.connection = engine.onConnected(client, address);
        return client;
    }

    /** A client with a session of the longest timeout. */
    Client session() {
        return session(MAX_SESSION);
    }

    Client session(int timeoutMillis) {
        return session("127.0.0.1", timeoutMillis);
    }

    /** A client of another machine. */
    Client session(String address) {
        return session(address, MAX_SESSION);
    }

    private Client session(String address, int timeoutMillis) {
        Client client = connect(address);
        client.greet(0, 0, new byte[16], timeoutMillis);
        settle();
        client.welcome();
        return client;
    }

    @Override
    public void disk(DiskCommand command) {
        if (command instanceof DiskCommand.Append append) {
            log.addAll(append.entries());
            appendedZxid = append.lastZxid();
        } else if (command instanceof DiskCommand.SaveVote vote) {
            saved = vote.epoch();
        } else {
            throw new AssertionError("a lone member has everything in memory, but wants " + command);
        }
    }

    @Override
    public void beginSnapshot(long zxid) {
        snapshotCalls.add("begin 0x" + Long.toHexString(zxid));
    }

    @Override
    public void snapshotBlock(byte[] bytes) {
        snapshotBlocks.add(bytes);
        if (answersBlocks) {
            engine.onSnapshotBlock();
        } else {
            unansweredBlocks++;
        }
    }

    /** Lets the disk complete one block, if it has any. */
    void completeSnapshotBlock() {
        if (unansweredBlocks > 0) {
            unansweredBlocks--;
            engine.onSnapshotBlock();
        }
    }

    @Override
    public void commitSnapshot() {
        snapshotCalls.add("commit");
        if (answersCommits) {
            engine.onSnapshotDone();
        }
    }

    @Override
    public void abandonSnapshot() {
        snapshotCalls.add("abandon");
    }

    @Override
    public void audit(String line) {
        audited.add(line.replace('\t', ' '));
    }

    @Override
    public void sessionExpired(long sessionId, long timeoutMillis, int ephemerals, String firstPath) {
        expiries.add(sessionId + " after " + timeoutMillis + " ms with " + ephemerals + " " + firstPath);
    }

    @Override
    public boolean audits(AuditLine.Kind kind) {
        return auditing.contains(kind);
    }

    @Override
    public String serverUser() {
        return "zookeeper";
    }

    @Override
    public void requestFailed(String client, Throwable cause) {
        if (!failuresExpected) {
            super.requestFailed(client, cause);
        }
    }

    /** A client of this engine. */
    class Client extends EngineClient {
        Client() {
            super(engine);
        }
    }
}
