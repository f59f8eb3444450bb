package io.pinfold.server.consensus;

import io.pinfold.server.storage.DiskResult;
import io.pinfold.server.storage.LogEntry;
import java.util.List;
import java.util.UUID;

/** The methods of {@link Replica} that a {@link SmallMember} calls, so that it can drive any {@link ReplicaVersion}. */
interface ReplicaApi {
    /** The methods of {@link ReplicatedLog} that the tests call. */
    interface Log {
        long baseZxid();

        boolean holds(long zxid, long chain);

        long chainAt(long zxid);

        List<LogEntry> inMemory();

        void recover(LogEntry entry, long maxBytes);
    }

    void advance(long nowNanos, long nowWallMillis);

    void endOfTurn();

    long nextDeadlineNanos();

    void followFiles();

    PeerHello hello();

    void onPeerUp(int peer, PeerHello hello);

    void onPeerDown(int peer, boolean closed);

    void onUnknownCaller(int peer, PeerHello hello);

    void onRefused(int peer);

    boolean isPlausible(Message message);

    void onMessage(int from, Message message);

    void onDisk(DiskResult result);

    void onAdopted(UUID cluster, boolean admitted);

    void onSnapshotInstalled(long zxid, long chain, ClusterMembership membership);

    long propose(byte[] payload);

    void readIndex(long token);

    boolean transferLeadership();

    boolean changeMembership(ClusterMembership target);

    boolean isMembershipChanging();

    long membershipOutcome();

    ClusterMembership membership();

    Role role();

    int leader();

    long epoch();

    long commitZxid();

    long durableZxid();

    long lastZxid();

    boolean serving();

    boolean accepting();
}
