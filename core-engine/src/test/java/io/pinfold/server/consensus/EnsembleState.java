package io.pinfold.server.consensus;

import io.pinfold.server.consensus.MemberState.Sent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A state of the {@link ModelChecker}: members 1 to n, the messages between them, and the oracle. Its steps do what the commands of a
 * {@link SmallCluster} do. A step changes the state, so the checker takes a {@link #copy} first, which shares all unchanged parts.
 */
final class EnsembleState {
    private static final Sent[] EMPTY = new Sent[0];

    final int size;
    private final MemberState[] members;
    /** The messages from each member to each other one; null without a link. */
    private final Sent[][] wires;

    private SafetyOracle oracle;
    private long oracleFingerprint;

    /** Takes over a cluster in which the members 1 to n run. */
    EnsembleState(SmallCluster cluster) {
        MemberState.Table table = new MemberState.Table();
        size = cluster.running().size();
        members = new MemberState[size];
        wires = new Sent[size * size][];
        oracle = cluster.oracle.copy();
        oracleFingerprint = oracle.fingerprint();
        for (int id = 1; id <= size; id++) {
            SmallMember member = cluster.member(id);
            members[id - 1] = table.of(member);
            member.links.forEach((peer, link) -> wires[wire(member.id, peer)] = link.wire().stream()
                    .map(arrival -> ((SmallMember.Arrival) arrival).message())
                    .map(message -> new Sent(peer, message, Fingerprint.of(message)))
                    .toArray(Sent[]::new));
        }
    }

    private EnsembleState(EnsembleState other) {
        size = other.size;
        members = other.members.clone();
        wires = other.wires.clone();
        oracle = other.oracle;
        oracleFingerprint = other.oracleFingerprint;
    }

    EnsembleState copy() {
        return new EnsembleState(this);
    }

    long fingerprint() {
        long hash = oracleFingerprint;
        for (MemberState member : members) {
            hash = Fingerprint.mix(hash, member.fingerprint);
        }
        for (Sent[] wire : wires) {
            hash = Fingerprint.mix(hash, wire == null ? -1 : wire.length);
            for (int i = 0; wire != null && i < wire.length; i++) {
                hash = Fingerprint.mix(hash, wire[i].fingerprint());
            }
        }
        return hash;
    }

    /** {@return a hash of what is left after a power failure of all members} */
    long diskFingerprint() {
        long hash = oracleFingerprint;
        for (MemberState member : members) {
            hash = Fingerprint.mix(hash, member.diskFingerprint);
        }
        return hash;
    }

    MemberState member(int id) {
        return members[id - 1];
    }

    @Nullable
    ClusterMembership agreed() {
        return oracle.agreed();
    }

    FaultModel faults() {
        return new FaultModel(oracle, this::disk, id -> false);
    }

    private @Nullable SmallDisk disk(int id) {
        return id <= size ? member(id).disk : null;
    }

    private int wire(int from, int to) {
        return (from - 1) * size + to - 1;
    }

    boolean isLinked(int a, int b) {
        return wires[wire(a, b)] != null;
    }

    boolean hasMessage(int from, int to) {
        return isLinked(from, to) && wires[wire(from, to)].length > 0;
    }

    /** {@return whether the transport would open this link} */
    boolean mayLink(int a, int b) {
        return admission(a).connects(admission(b)) || admission(b).connects(admission(a));
    }

    private Admission admission(int id) {
        List<MemberView> peers = new ArrayList<>();
        for (int peer = 1; peer <= size; peer++) {
            if (isLinked(id, peer)) {
                peers.add(member(peer).view);
            }
        }
        return new Admission(member(id).view, peers);
    }

    // ---- steps ----

    void deliver(int from, int to) {
        Sent[] wire = wires[wire(from, to)];
        Message message = wire[0].message();
        wires[wire(from, to)] = Arrays.copyOfRange(wire, 1, wire.length);
        give(to, Fingerprint.mix(wire[0].fingerprint(), from), member -> member.receive(from, message));
    }

    void link(int a, int b) {
        MemberState first = member(a);
        MemberState second = member(b);
        wires[wire(a, b)] = EMPTY;
        wires[wire(b, a)] = EMPTY;
        PeerHello ofA = first.view.hello();
        PeerHello ofB = second.view.hello();
        give(a, Fingerprint.mix(second.helloFingerprint, b), member -> member.onPeerUp(b, ofB));
        give(b, Fingerprint.mix(first.helloFingerprint, a), member -> member.onPeerUp(a, ofA));
    }

    void unlink(int a, int b) {
        disconnect(a, b);
        give(a, Fingerprint.of("unlink", b), member -> member.lose(b, false));
        give(b, Fingerprint.of("unlink", a), member -> member.lose(a, false));
    }

    /** Ends a process, which its peers notice, and starts the next one without links. */
    void replaceProcess(int id, MemberState next) {
        members[id - 1] = next;
        for (int peer = 1; peer <= size; peer++) {
            if (isLinked(id, peer)) {
                disconnect(id, peer);
                give(peer, Fingerprint.of("crash", id), member -> member.lose(id, true));
            }
        }
    }

    private void disconnect(int a, int b) {
        wires[wire(a, b)] = null;
        wires[wire(b, a)] = null;
    }

    /** Gives an input, which the key identifies, to a member. Checks all safety properties afterwards. */
    void give(int id, long key, Consumer<SmallMember> input) {
        MemberState.Transition transition = member(id).after(key, input);
        members[id - 1] = transition.next();
        for (Sent sent : transition.sent()) {
            if (sent.to() <= size && isLinked(id, sent.to())) {
                Sent[] wire = wires[wire(id, sent.to())];
                Sent[] longer = Arrays.copyOf(wire, wire.length + 1);
                longer[wire.length] = sent;
                wires[wire(id, sent.to())] = longer;
            }
        }
        if (!transition.events().isEmpty()) {
            observe(transition.events());
        }
        for (MemberState leader : members) {
            if (leader.ledEpoch != 0) {
                oracle.requireComplete(leader.view.id(), leader.ledEpoch, (zxid, chain) -> leader.holds(chain));
            }
        }
        for (int peer : transition.relinks()) {
            if (isLinked(id, peer)) {
                unlink(id, peer);
            }
        }
    }

    private void observe(List<SafetyOracle.Event> events) {
        oracle = oracle.copy();
        events.forEach(event -> oracle.observe(event, id -> id <= size ? List.of(member(id).disk) : List.of()));
        oracleFingerprint = oracle.fingerprint();
    }
}
