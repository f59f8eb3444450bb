package io.pinfold.server.rehearsal;

import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.engine.Engine;
import io.pinfold.server.engine.PeerLink;
import io.pinfold.server.storage.DiskResult;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;

/** A whole engine as a member of an {@link InMemoryEnsemble}. Subclasses give it a disk. */
public abstract class EngineMember extends InMemoryEffects implements InMemoryEnsemble.Member<EngineMember> {
    /** The engine takes a longer time between two looks at its clock for a pause of its process. */
    private static final long LONGEST_TICK_MILLIS = 200;

    public final int id;
    /** What the disk has done, and the engine learns in the next {@link #work}. */
    protected final Queue<Runnable> diskAnswers = new ArrayDeque<>();

    protected long nowMillis;

    private final TreeMap<Integer, PeerLink> links = new TreeMap<>();

    protected EngineMember(int id) {
        this.id = id;
    }

    protected abstract Engine engine();

    protected long wallMillis() {
        return nowMillis;
    }

    /** Gives the engine an input, in a turn of its own. */
    public void turn(Runnable input) {
        advance();
        input.run();
        endTurn(engine());
    }

    private void advance() {
        engine().advance(nowMillis * 1_000_000, wallMillis());
    }

    @Override
    public void pass(long millis) {
        for (long left = millis; left > 0; left -= LONGEST_TICK_MILLIS) {
            nowMillis += Math.min(left, LONGEST_TICK_MILLIS);
            advance();
        }
        turn(() -> {});
    }

    /** Keeps a result of the disk for the next {@link #work}. */
    protected final void answer(DiskResult result) {
        diskAnswers.add(() -> engine().onDisk(result));
    }

    @Override
    public boolean work() {
        int answers = diskAnswers.size();
        for (int i = 0; i < answers; i++) {
            turn(diskAnswers.remove());
        }
        return answers > 0;
    }

    @Override
    public PeerHello hello() {
        return engine().hello();
    }

    @Override
    public void onPeerUp(EngineMember peer, PeerHello hello, Queue<Runnable> wire) {
        PeerLink link = new PeerLink() {
            @Override
            public void send(byte[] bytes, int length) {
                byte[] frame = Arrays.copyOf(bytes, length);
                wire.add(() -> peer.receive(id, frame));
            }

            @Override
            public boolean readsLoans() {
                return true;
            }

            @Override
            public void close(String reason) {
                throw new IllegalStateException(reason);
            }
        };
        links.put(peer.id, link);
        turn(() -> engine().onPeerUp(peer.id, hello, peer.engine().sessionKey(), link));
    }

    private void receive(int peer, byte[] frame) {
        PeerLink link = Objects.requireNonNull(links.get(peer));
        turn(() -> engine().onPeerFrame(peer, link, frame, 0, frame.length));
    }

    @Override
    public void onPeerDown(int peer, boolean closed) {
        PeerLink link = Objects.requireNonNull(links.remove(peer));
        turn(() -> engine().onPeerDown(peer, link, closed));
    }

    @Override
    public String toString() {
        return engine().describe();
    }
}
