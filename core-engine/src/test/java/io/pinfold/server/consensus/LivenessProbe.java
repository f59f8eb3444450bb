package io.pinfold.server.consensus;

import io.pinfold.server.consensus.Violation.Property;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Ends all faults, and checks that the members then do what they must. */
final class LivenessProbe {
    private static final int TIMEOUT_MILLIS = 60_000;
    static final int TICK_MILLIS = 50;
    private static final int REDIAL_MILLIS = 250;
    /** A leader steps down after two election timeouts without a quorum. */
    private static final int STEP_DOWN_MILLIS = 800;

    private final SmallCluster cluster;

    LivenessProbe(SmallCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Runs exactly these members, with working links and disks. They must elect a leader, catch up without any write, have their
     * directories recorded, and then commit a write. Nothing is checked if the {@link FaultModel} lets them wait for others.
     */
    void recover(List<Integer> ids) {
        boolean isEverybody = ids.containsAll(cluster.installed())
                && cluster.configured().voters().stream()
                        .allMatch(id -> ids.contains(id) || cluster.oracle.agreed() != null);
        if (!isEverybody && !FaultModel.of(cluster).isSufficient(ids::contains)) {
            cluster.tell("these members may wait for others");
            return;
        }
        cluster.briefly(() -> {
            heal(ids);
            await("elect a leader and catch up", () -> hasCaughtUp(ids));
            if (isEverybody && !cluster.oracle.isIntentReached()) {
                await("follow the files", () -> cluster.oracle.isIntentReached() && hasCaughtUp(ids));
            }
            SmallMember leader = cluster.leader();
            leader.read(-1);
            leader.propose(List.of("probe"));
            long written = leader.api.lastZxid();
            await("commit a write", () -> cluster.lastCommitted() >= written && hasCaughtUp(ids));
        });
    }

    /** The leader of a calm ensemble falls silent, and its links stay open. If the others are enough, they must replace it. */
    void silenceLeader() {
        List<Integer> others = followersOfCalmLeader();
        if (!others.isEmpty() && FaultModel.of(cluster).isSufficient(others::contains)) {
            cluster.vanish(cluster.leader().id);
            cluster.briefly(() -> await("replace a silent leader", () -> hasCaughtUp(others)));
        }
    }

    /** The leader of a calm ensemble hands over. If another voter runs, that must succeed. */
    void handOver() {
        List<Integer> others = followersOfCalmLeader();
        SmallMember former = cluster.leader();
        if (others.stream().anyMatch(id -> former.membership.isVoter(id))) {
            long epoch = former.ledEpoch;
            cluster.briefly(() -> {
                former.transfer();
                await("complete a handover", () -> former.ledEpoch != epoch && hasCaughtUp(cluster.running()));
            });
        }
    }

    /** {@return the other members that run; none unless all have caught up, and nothing is delayed or half open} */
    private List<Integer> followersOfCalmLeader() {
        List<Integer> running = cluster.running();
        boolean isCalm = cluster.blocked.isEmpty()
                && cluster.slow.isEmpty()
                && hasCaughtUp(running)
                && FaultModel.of(cluster).isSufficient(running::contains)
                && running.stream()
                        .allMatch(id -> cluster.member(id).links.keySet().stream()
                                .allMatch(peer -> cluster.isLinked(id, peer)));
        return isCalm ? running.stream().filter(id -> id != cluster.leader().id).toList() : List.of();
    }

    /** Breaks all links of a member. Unless it is a majority by itself, it must not go on leading. */
    void isolate(int id) {
        SmallMember member = cluster.member(id);
        List.copyOf(member.links.keySet()).forEach(peer -> cluster.unlink(id, peer, false));
        cluster.briefly(() -> {
            for (int passed = 0; passed < STEP_DOWN_MILLIS; passed += TICK_MILLIS) {
                member.pass(TICK_MILLIS);
            }
        });
        if (member.ledEpoch != 0 && !FaultModel.isMajority(member.membership, voter -> voter == id)) {
            throw new Violation(Property.LIVENESS, "member " + id + " goes on leading without a majority");
        }
    }

    private void heal(List<Integer> ids) {
        cluster.useChance(new SplittableRandom(0)); // equal timeouts could split the votes forever
        cluster.blocked.clear();
        cluster.slow.clear();
        cluster.running().stream().filter(id -> !ids.contains(id)).forEach(cluster::crash);
        for (int id : cluster.running()) {
            for (int peer : List.copyOf(cluster.member(id).links.keySet())) {
                if (!cluster.isLinked(id, peer)) {
                    cluster.unlink(peer, id, false);
                }
            }
        }
        ids.stream().filter(id -> !cluster.isRunning(id)).forEach(cluster::start);
    }

    private void await(String goal, BooleanSupplier isReached) {
        for (int passed = 0; passed < TIMEOUT_MILLIS; passed += TICK_MILLIS) {
            if (passed % REDIAL_MILLIS == 0) {
                cluster.linkAll();
            }
            cluster.settle();
            if (isReached.getAsBoolean()) {
                return;
            }
            cluster.passForAll(TICK_MILLIS);
        }
        throw new Violation(Property.LIVENESS, "the members do not " + goal + ":" + states());
    }

    private boolean hasCaughtUp(List<Integer> ids) {
        SmallMember leader = cluster.leader();
        if (leader == null
                || leader.isChangeRequested
                || leader.api.isMembershipChanging()
                || leader.api.lastZxid() != cluster.lastCommitted()) {
            return false;
        }
        return ids.stream()
                .filter(leader.membership::isMember)
                .map(cluster::member)
                .allMatch(member -> member.api.leader() == leader.id
                        && member.api.epoch() == leader.ledEpoch
                        && member.appliedZxid == cluster.lastCommitted()
                        && leader.membership.incarnationOf(member.id) == member.disk.incarnation);
    }

    private String states() {
        return cluster.running().stream()
                .map(id -> "\n  " + id + " " + Told.state(cluster.member(id)))
                .collect(Collectors.joining());
    }
}
