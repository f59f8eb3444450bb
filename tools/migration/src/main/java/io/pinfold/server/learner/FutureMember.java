package io.pinfold.server.learner;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.storage.ChainHash;
import io.pinfold.server.storage.LogEntry;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What this server will be when it has taken over. Immutable; the array must not be changed.
 *
 * @param id its number
 * @param incarnation of its data directory
 * @param members of the new ensemble, as the configuration lists them; empty for a server of its own
 * @param cluster the id of a cluster that begins here
 * @param sessionKey the secret of that cluster
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record FutureMember(int id, long incarnation, List<ClusterMember> members, UUID cluster, byte[] sessionKey) {
    public FutureMember {
        members = List.copyOf(members);
    }

    /** {@return the others} */
    List<ClusterMember> others() {
        return members.stream().filter(member -> member.id() != id).toList();
    }

    /** {@return the members as one line, by which servers see that they list the same ones} */
    String membersText() {
        return members.stream().map(ClusterMember::line).sorted().collect(Collectors.joining(","));
    }

    /** {@return this server without any other, as the payload of a log entry} */
    public byte[] alone() {
        return ClusterMembership.of(List.of(new ClusterMember(id, incarnation, false, "", 0, 0, "")))
                .afterZooKeeper()
                .toPayload();
    }

    /** {@return the entry with which this server's log goes on after a takeover} It says who votes from now on. */
    public LogEntry firstOwnEntry(TakeoverFile file) {
        TakeoverFile.Founding founding = file.founding();
        return new LogEntry(
                file.firstOwnZxid(), founding == null ? alone() : ChainHash.beginning(founding.membership()));
    }

    /** {@return the new ensemble, whose members have these data directories} */
    TakeoverFile.Founding founding(long digest, Map<Integer, Long> incarnations) {
        ClusterMembership all = ClusterMembership.of(members.stream()
                .map(member -> member.withIncarnation(incarnations.getOrDefault(member.id(), 0L)))
                .toList());
        return new TakeoverFile.Founding(
                digest, cluster, sessionKey, all.afterZooKeeper().toPayload());
    }

    @Override
    public String toString() {
        return "FutureMember[id=" + id + "]"; // without the secret
    }
}
