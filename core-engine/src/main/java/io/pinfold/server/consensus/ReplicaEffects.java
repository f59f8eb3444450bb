package io.pinfold.server.consensus;

import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.LogEntry;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The requests of a {@link Replica} to its environment. No call blocks or calls the replica back; the results are inputs of the
 * replica.
 */
public interface ReplicaEffects {
    /** Sends to a peer whose link is up; in order, until the link breaks. */
    void send(int peer, Message message);

    /**
     * Passes a command to the disk, which processes {@link #joinCluster} and all commands in order; {@link Replica#onDisk} gets the
     * results. The last block of a received snapshot also replaces the state, which {@link Replica#onSnapshotInstalled} reports.
     */
    void disk(DiskCommand command);

    /**
     * Makes an empty directory one of this cluster; answered by {@link Replica#onAdopted}.
     *
     * @param from the peer whose cluster it is, 0 when it is the one of the directory itself
     * @param admitted whether this member's votes mean something: the cluster has no history yet, or has taken it in
     */
    void joinCluster(int from, UUID cluster, boolean admitted);

    /**
     * Opens the link to a peer again, because its greeting is outdated; {@link Replica#onPeerDown} and
     * {@link Replica#onPeerUp} follow.
     */
    void relink(int peer);

    /** An entry is committed. Called once for each entry, in order, but not for entries that a snapshot contains. */
    void committed(LogEntry entry);

    /** {@link Replica#role}, {@link Replica#leader}, {@link Replica#epoch} or {@link Replica#serving} has changed. */
    void leadershipChanged();

    /** The members to connect to have changed. */
    void membershipChanged(ClusterMembership membership);

    /** This member was still the leader after the request. */
    void readIndexConfirmed(long token);

    /** It is unknown whether this member was still the leader after the request. */
    void readIndexLost(long token);

    /** {@return the measured round-trip time of the link to a peer, without the time that this member's data queue on it; 0 if it is unknown} */
    long roundTripNanos(int peer);

    /** {@return the round-trip time of the link to a peer when both directions were last idle; 0 if it is unknown} */
    long idleRoundTripNanos(int peer);

    /** {@return the measured time that an fsync takes on this member or on a linked one; 0 if it is unknown} */
    long fsyncNanos(int member);

    /** {@return whether more entries or snapshot blocks may be sent to a peer now, without delaying small messages for long} */
    boolean hasRoom(int peer);

    /**
     * Lets a voter, which may be this member, probe the peer addresses of another member.
     *
     * @param onResult is called once, unless a link to one of the two breaks first; it only records the result for the next turn
     * @return false if that voter cannot probe
     */
    default boolean probeAddress(int voter, int member, Consumer<ProbeResult> onResult) {
        return false;
    }

    /** {@return whether the state machine takes another entry now} If not, {@link Replica#resumeApplying} follows. */
    boolean mayApply();

    /** Reports something to the operator: one sentence without a full stop. */
    default void notice(ClusterWarning kind, String what) {}

    /** An invariant of the protocol is broken; the member must stop. */
    void broken(String what);
}
