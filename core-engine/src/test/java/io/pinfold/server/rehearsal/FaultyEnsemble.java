package io.pinfold.server.rehearsal;

import java.util.List;
import java.util.TreeSet;

/** An ensemble in which a test can stop wires and disks, and end members. */
public class FaultyEnsemble<M extends InMemoryEnsemble.Member<? super M>> extends InMemoryEnsemble<M> {
    /** The wires on which messages get stuck. */
    public final TreeSet<String> blocked = new TreeSet<>();
    /** The members whose disks only work when the test names them. */
    public final TreeSet<Integer> slow = new TreeSet<>();

    protected FaultyEnsemble() {}

    @Override
    public List<String> busyWires() {
        return super.busyWires().stream()
                .filter(wire -> !blocked.contains(wire))
                .toList();
    }

    @Override
    protected List<M> working() {
        return running().stream()
                .filter(id -> !slow.contains(id))
                .map(this::member)
                .toList();
    }

    /** Lets what is under way on a wire arrive, even if it is blocked. */
    public void deliver(String wire) {
        deliver(wire, underWay(wire));
    }

    /** Lets what is under way arrive on some wires, or on all if none is named. {@return whether anything was} */
    public boolean deliver(List<String> only) {
        return deliverAll(busyWires().stream()
                .filter(wire -> only.isEmpty() || only.contains(wire))
                .toList());
    }

    /** Ends the process of a member. */
    public void crash(int id) {
        members.remove(id);
        isolate(id, true);
    }

    /** Lets the clocks of some members go on. */
    public void pass(long millis, int... ids) {
        for (int id : ids) {
            member(id).pass(millis);
        }
    }

    /** Settles again and again while time goes on for everybody. */
    public void run(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            settle();
            passForAll(10);
        }
        settle();
    }
}
