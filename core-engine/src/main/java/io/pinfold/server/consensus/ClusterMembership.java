package io.pinfold.server.consensus;

import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster, and which of them vote. While the voters change, each decision needs the old and the new majority.
 * Immutable.
 *
 * @param members all members, by ascending id
 * @param voters ids of those whose majority decides, ascending
 * @param outgoing ids of the former voters, whose majority is needed, too, until the change is complete; else empty
 * @param removed ids of those that reconfig has removed, ascending: no configuration file brings them back
 * @param followsFiles whether the configuration files have listed exactly the members since the last reconfig, so that they may remove some
 */
public record ClusterMembership(
        List<ClusterMember> members,
        List<Integer> voters,
        List<Integer> outgoing,
        List<Integer> removed,
        boolean followsFiles) {
    /** First byte of the payload of an entry that changes the membership. */
    public static final int PAYLOAD_TYPE = 2;

    private static final int MAX_MEMBERS = 255;
    /** Stands among the removed members for ZooKeeper servers. No member has this number. */
    private static final int ZOOKEEPER = 255;

    public ClusterMembership {
        members = members.stream()
                .sorted(Comparator.comparingInt(ClusterMember::id))
                .toList();
        voters = List.copyOf(voters);
        outgoing = List.copyOf(outgoing);
        removed = List.copyOf(removed);
    }

    /** Creates a membership that does not follow the configuration files. */
    public ClusterMembership(
            List<ClusterMember> members, List<Integer> voters, List<Integer> outgoing, List<Integer> removed) {
        this(members, voters, outgoing, removed, false);
    }

    /** {@return a membership in which every member that is not an observer votes} */
    public static ClusterMembership of(List<ClusterMember> members) {
        List<Integer> voters = members.stream()
                .filter(m -> !m.observer())
                .map(ClusterMember::id)
                .sorted()
                .toList();
        return new ClusterMembership(members, voters, List.of(), List.of());
    }

    /** {@return this membership for members that took over from ZooKeeper servers; all later ones remember that} */
    public ClusterMembership afterZooKeeper() {
        return new ClusterMembership(members, voters, outgoing, List.of(ZOOKEEPER));
    }

    /** {@return whether the first members took over from ZooKeeper servers} */
    public boolean isAfterZooKeeper() {
        return removed.contains(ZOOKEEPER);
    }

    /** {@return this membership with another value of {@link #followsFiles}} */
    ClusterMembership followingFiles(boolean follows) {
        return new ClusterMembership(members, voters, outgoing, removed, follows);
    }

    /** {@return whether a change is under way} */
    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /** {@return the member with this id, or null} */
    public @Nullable ClusterMember find(int id) {
        for (ClusterMember member : members) {
            if (member.id() == id) {
                return member;
            }
        }
        return null;
    }

    /** {@return the recorded data directory of a member; 0 if there is none} */
    public long incarnationOf(int id) {
        ClusterMember member = find(id);
        return member == null ? 0 : member.incarnation();
    }

    /** {@return whether a member is a voter or an observer, and does not only learn in order to become one} */
    boolean isMember(int id) {
        ClusterMember member = find(id);
        return member != null && (member.observer() || isVoter(id));
    }

    /** {@return whether a member's vote counts in the old or the new majority} */
    public boolean isVoter(int id) {
        return contains(voters, id) || contains(outgoing, id);
    }

    /** Each turn asks this many times, and {@link List#contains} would box the id and call {@code equals}. */
    private static boolean contains(List<Integer> ids, int id) {
        for (int i = 0; i < ids.size(); i++) {
            if (ids.get(i) == id) {
                return true;
            }
        }
        return false;
    }

    /** {@return whether a member is a voter with a recorded data directory} */
    boolean hasVote(int id) {
        long incarnation = incarnationOf(id);
        return incarnation != 0 && incarnation != ClusterMember.NO_DIRECTORY && isVoter(id);
    }

    /** {@return whether the members that match are a quorum} */
    public boolean isQuorum(IntPredicate yes) {
        return isQuorum(yes, id -> true);
    }

    /**
     * {@return whether the members that agree are a quorum}
     *
     * @param counts the members whose data directories count; of two voters, one is enough
     */
    boolean isQuorum(IntPredicate yes, IntPredicate counts) {
        return isMajority(voters, yes, counts) && (!needsOutgoing() || isMajority(outgoing, yes, counts));
    }

    /** {@return whether the old majority is needed, too: otherwise both could decide alone} */
    private boolean needsOutgoing() {
        return !outgoing.isEmpty();
    }

    private static boolean isMajority(List<Integer> ids, IntPredicate yes, IntPredicate counts) {
        boolean allCount = isPairThatCounts(ids, counts);
        int count = 0;
        for (int i = 0; i < ids.size(); i++) {
            if (yes.test(ids.get(i)) && (allCount || counts.test(ids.get(i)))) {
                count++;
            }
        }
        return count > ids.size() / 2;
    }

    /**
     * {@return whether these are two voters, of which one has a data directory that counts} Each of their decisions needed that one,
     * so the other may have any directory. Otherwise two voters would never decide again when one loses its disk.
     */
    private static boolean isPairThatCounts(List<Integer> ids, IntPredicate counts) {
        return ids.size() == 2 && (counts.test(ids.get(0)) || counts.test(ids.get(1)));
    }

    /** {@return the other one of two voters with this member; during a change, for the old and for the new voters} */
    List<Integer> partnersOf(int id) {
        return Stream.of(voters, outgoing)
                .filter(ids -> ids.size() == 2 && ids.contains(id))
                .map(ids -> ids.get(1 - ids.indexOf(id)))
                .toList();
    }

    /**
     * {@return the highest zxid that a quorum has reached}
     *
     * @param counts the members whose data directories count; of two voters, one is enough
     */
    long reachedByQuorum(IntToLongFunction reached, IntPredicate counts) {
        long now = reachedByMajority(voters, reached, counts);
        return needsOutgoing() ? Math.min(now, reachedByMajority(outgoing, reached, counts)) : now;
    }

    private static long reachedByMajority(List<Integer> ids, IntToLongFunction reached, IntPredicate counts) {
        boolean allCount = isPairThatCounts(ids, counts);
        long[] all = new long[ids.size()];
        for (int i = 0; i < all.length; i++) {
            all[i] = allCount || counts.test(ids.get(i)) ? reached.applyAsLong(ids.get(i)) : 0;
        }
        Arrays.sort(all);
        // The lowest of the highest that are a majority; nobody has reached less than nothing.
        return all.length == 0 ? 0 : Math.max(0, all[(all.length - 1) / 2]);
    }

    /** {@return this membership with the data directory that a function gives for each member} */
    ClusterMembership withIncarnations(IntToLongFunction incarnations) {
        List<ClusterMember> changed = members.stream()
                .map(m -> m.withIncarnation(incarnations.applyAsLong(m.id())))
                .toList();
        return new ClusterMembership(changed, voters, outgoing, removed, followsFiles);
    }

    /** {@return this membership with each wildcard host replaced by the member's real one, unless that is empty or a wildcard too} */
    public ClusterMembership withoutWildcards(IntFunction<String> hosts) {
        List<ClusterMember> changed = new ArrayList<>();
        for (ClusterMember member : members) {
            String host = ClusterMember.isWildcard(member.host()) ? hosts.apply(member.id()) : "";
            changed.add(host.isEmpty() || ClusterMember.isWildcard(host) ? member : member.withHost(host));
        }
        return new ClusterMembership(changed, voters, outgoing, removed, followsFiles);
    }

    /** {@return the joint membership that begins the change to another one, without learners that are to leave} */
    ClusterMembership joinedWith(ClusterMembership target) {
        List<ClusterMember> all = new ArrayList<>(target.members);
        for (ClusterMember member : members) {
            if (isVoter(member.id()) && target.find(member.id()) == null) {
                all.add(member);
            }
        }
        return new ClusterMembership(
                all, target.voters, voters, removedWith(target.members, target.followsFiles), target.followsFiles);
    }

    /** {@return the membership that completes a change: only the new voters and the observers} */
    ClusterMembership completed() {
        List<ClusterMember> left = members.stream()
                .filter(m -> voters.contains(m.id()) || m.observer())
                .toList();
        return new ClusterMembership(left, voters, List.of(), removedWith(left, followsFiles), followsFiles);
    }

    /** {@return this membership with additional learners} */
    ClusterMembership withLearners(List<ClusterMember> learners) {
        List<ClusterMember> all = new ArrayList<>(members);
        all.addAll(learners);
        return new ClusterMembership(all, voters, outgoing, removed, followsFiles);
    }

    /** {@return the members that have left when the next membership takes effect} The files may list again what they have removed. */
    private List<Integer> removedWith(List<ClusterMember> next, boolean isByFiles) {
        TreeSet<Integer> ids = new TreeSet<>(removed);
        if (!isByFiles) {
            members.stream().map(ClusterMember::id).filter(this::isMember).forEach(ids::add);
        }
        next.forEach(member -> ids.remove(member.id()));
        return List.copyOf(ids);
    }

    /** {@return the payload of an entry that makes this the membership} */
    public byte[] toPayload() {
        JuteWriter out = new JuteWriter(256);
        out.writeByte(PAYLOAD_TYPE);
        out.writeInt(members.size());
        for (ClusterMember member : members) {
            out.writeInt(member.id());
            out.writeLong(member.incarnation());
            out.writeBool(member.observer());
            out.writeString(member.host());
            out.writeInt(member.peerPort());
            out.writeInt(member.electionPort());
            out.writeString(member.clients());
        }
        writeIds(out, voters);
        writeIds(out, outgoing);
        if (!removed.isEmpty() || followsFiles) { // the last two fields are optional in stored memberships
            writeIds(out, removed);
        }
        if (followsFiles) {
            out.writeBool(true);
        }
        return out.toByteArray();
    }

    private static void writeIds(JuteWriter out, List<Integer> ids) {
        out.writeInt(ids.size());
        ids.forEach(out::writeInt);
    }

    /** {@return whether an entry with this payload changes the membership} */
    public static boolean isMembership(byte[] payload) {
        return payload.length > 0 && payload[0] == PAYLOAD_TYPE;
    }

    /** Reads the payload of an entry that changes the membership. */
    public static ClusterMembership fromPayload(byte[] payload) throws MalformedFrameException {
        JuteReader in = new JuteReader(payload);
        if (in.readByte() != PAYLOAD_TYPE) {
            throw new MalformedFrameException("no membership");
        }
        int count = readCount(in);
        List<ClusterMember> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(new ClusterMember(
                    in.readInt(), in.readLong(), in.readBool(), text(in), in.readInt(), in.readInt(), text(in)));
        }
        List<Integer> voters = readIds(in);
        List<Integer> outgoing = readIds(in);
        List<Integer> removed = in.remaining() == 0 ? List.of() : readIds(in);
        return new ClusterMembership(members, voters, outgoing, removed, in.remaining() > 0 && in.readBool());
    }

    private static int readCount(JuteReader in) throws MalformedFrameException {
        int count = in.readCount();
        if (count > MAX_MEMBERS) {
            throw new MalformedFrameException("a membership of " + count + " members");
        }
        return count;
    }

    private static List<Integer> readIds(JuteReader in) throws MalformedFrameException {
        int count = readCount(in);
        List<Integer> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(in.readInt());
        }
        return ids;
    }

    private static String text(JuteReader in) throws MalformedFrameException {
        String text = in.readString();
        return text == null ? "" : text;
    }
}
