package io.pinfold.server.rehearsal;

import io.pinfold.server.consensus.PeerHello;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Members that are linked in memory. Messages arrive, disks work and time passes only when the caller says so. A link is two wires,
 * which are named {@code from>to}. Confined to one thread.
 */
public class InMemoryEnsemble<M extends InMemoryEnsemble.Member<? super M>> {
    private static final int MOST_STEPS = 10_000;

    /** A replica or a whole engine, whose peers are of the type {@code P}. Each call is a turn of its own. */
    public interface Member<P> {
        PeerHello hello();

        /** @param wire takes the arrival of each message that this member sends to the peer */
        void onPeerUp(P peer, PeerHello hello, Queue<Runnable> wire);

        void onPeerDown(int peer, boolean closed);

        /** Lets the disk do what it was asked for until now. {@return whether that was anything} */
        boolean work();

        /** Lets the member's clock go on. */
        void pass(long millis);
    }

    /** The members that run, by id. */
    protected final TreeMap<Integer, M> members = new TreeMap<>();

    private final TreeMap<String, Queue<Runnable>> wires = new TreeMap<>();

    public InMemoryEnsemble() {}

    public M member(int id) {
        M member = members.get(id);
        if (member == null) {
            throw new IllegalArgumentException("Member " + id + " does not run");
        }
        return member;
    }

    public List<Integer> running() {
        return List.copyOf(members.keySet());
    }

    public void link(int a, int b) {
        Queue<Runnable> toB = new ArrayDeque<>();
        Queue<Runnable> toA = new ArrayDeque<>();
        wires.put(a + ">" + b, toB);
        wires.put(b + ">" + a, toA);
        PeerHello ofA = member(a).hello();
        member(a).onPeerUp(member(b), member(b).hello(), toB);
        member(b).onPeerUp(member(a), ofA, toA);
    }

    /** Makes all links that are missing. */
    public void linkAll() {
        for (int a : running()) {
            for (int b : running()) {
                if (a < b && !wires.containsKey(a + ">" + b)) {
                    link(a, b);
                }
            }
        }
    }

    /**
     * Breaks a link, if there is one; what is under way is lost.
     *
     * @param closed whether each end learns that the other process closed it
     */
    public void unlink(int a, int b, boolean closed) {
        if (wires.remove(a + ">" + b) != null) {
            wires.remove(b + ">" + a);
            if (members.containsKey(a)) {
                member(a).onPeerDown(b, closed);
            }
            member(b).onPeerDown(a, closed);
        }
    }

    /** Breaks all links of a member, also of one that has just ended. */
    public void isolate(int id, boolean closed) {
        running().forEach(other -> unlink(id, other, closed));
    }

    /** {@return the wires on which a message can arrive} */
    public List<String> busyWires() {
        return wires.keySet().stream().filter(wire -> underWay(wire) > 0).toList();
    }

    /** {@return the number of messages on a wire} */
    public int underWay(String wire) {
        Queue<Runnable> arrivals = wires.get(wire);
        return arrivals == null ? 0 : arrivals.size();
    }

    /** Lets the first messages on a wire arrive, unless it breaks meanwhile. */
    public void deliver(String wire, int count) {
        for (int i = 0; i < count && wires.containsKey(wire); i++) {
            wires.get(wire).remove().run();
        }
    }

    /** Lets what is under way on some wires arrive, but not the answers to it. {@return whether there are any wires} */
    protected final boolean deliverAll(List<String> busy) {
        TreeMap<String, Integer> due = new TreeMap<>();
        busy.forEach(wire -> due.put(wire, underWay(wire)));
        due.forEach(this::deliver);
        return !due.isEmpty();
    }

    /** {@return the members whose disks work in the next step} */
    protected List<M> working() {
        return List.copyOf(members.values());
    }

    /** Lets what is under way arrive, and then the disks work. {@return whether anything happened} */
    public boolean step() {
        boolean any = deliverAll(busyWires());
        for (M member : working()) {
            any |= member.work();
        }
        return any;
    }

    /** Takes steps until nothing is left to do. */
    public void settle() {
        for (int steps = 0; step(); steps++) {
            if (steps == MOST_STEPS) {
                throw new IllegalStateException("The members do not settle: " + members);
            }
        }
    }

    public void passForAll(long millis) {
        List.copyOf(members.values()).forEach(member -> member.pass(millis));
    }
}
