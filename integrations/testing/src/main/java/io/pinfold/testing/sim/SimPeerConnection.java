package io.pinfold.testing.sim;

import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.consensus.ProbeResult;
import io.pinfold.server.engine.PeerLink;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Consumer;

/** One connection between two members. Confined to the simulation thread. */
final class SimPeerConnection {
    private static final int HALF_OPEN_MILLIS = 3000;
    /** On {@link Hardware}, a longer frame arrives in pieces of this size. */
    private static final int PIECE_BYTES = 64 << 10;

    /** The pieces are smaller on a narrow link, which would otherwise seem silent between them. */
    private static final long MAX_PIECE_NANOS = 60 * SimCluster.MILLI;

    private final SimCluster cluster;
    private final End a;
    private final End b;
    private boolean open = true;

    SimPeerConnection(SimCluster cluster, SimMember one, SimMember other) {
        this.cluster = cluster;
        this.a = new End(one, other);
        this.b = new End(other, one);
        a.up();
        b.up();
    }

    boolean joins(int id, int other) {
        return a.owner.id == id && b.owner.id == other || a.owner.id == other && b.owner.id == id;
    }

    boolean joins(SimMember member) {
        return a.owner == member || b.owner == member;
    }

    SimMember other(SimMember member) {
        return a.owner == member ? b.owner : a.owner;
    }

    /** {@return whether both ends take each other for members} */
    boolean isWanted() {
        return a.owner.isMember(b.owner) && b.owner.isMember(a.owner);
    }

    /** The partition from this member has ended: delayed frames arrive now, or the connection breaks. */
    void reopened(int from) {
        End end = a.owner.id == from ? b : a;
        if (!end.held.isEmpty()) {
            if (cluster.below(end.kind, 3) == 0) {
                drop(false);
            } else {
                cluster.mark(RareState.LATE_FRAMES);
                end.release();
            }
        }
    }

    void drop(boolean closed) {
        if (open) {
            open = false;
            a.down(closed);
            b.down(closed);
            cluster.network.dropped(this);
        }
    }

    /** One of the two processes has ended. If the peer did not notice, it uses the connection for a while. */
    void lost(boolean seen) {
        if (seen) {
            drop(true);
        } else if (open) {
            open = false;
            cluster.mark(RareState.HALF_OPEN);
            cluster.network.dropped(this);
            cluster.after(cluster.below(a.kind, HALF_OPEN_MILLIS) * SimCluster.MILLI, () -> {
                a.down(false);
                b.down(false);
            });
        }
    }

    /** One member's end of the connection. */
    private final class End implements PeerLink {
        private final SimMember owner;
        private final SimMember peer;
        private final String kind;
        /** Frames that a partition delays on their way to the owner. */
        private final ArrayDeque<byte[]> held = new ArrayDeque<>();
        /** The time at which the latest frame arrives at the owner. */
        private long arrivesAtOwner;

        End(SimMember owner, SimMember peer) {
            this.owner = owner;
            this.peer = peer;
            this.kind = "pipe" + owner.id + '-' + peer.id;
        }

        void up() {
            PeerHello hello = peer.engine().hello();
            byte[] key = peer.engine().sessionKey();
            later(() -> owner.turn(() -> {
                if (open) {
                    owner.engine().onPeerUp(peer.id, hello, key, this);
                }
            }));
        }

        void down(boolean closed) {
            later(() -> owner.turn(() -> owner.engine().onPeerDown(peer.id, this, closed)));
        }

        private void later(Runnable news) {
            later(0, news);
        }

        /** Tells the owner something when so many bytes have reached it, behind all earlier ones. */
        private void later(int bytes, Runnable news) {
            Hardware hardware = cluster.hardware();
            long delay = cluster.network.delay(kind)
                    + (hardware == null ? 0 : hardware.transmit(peer.id, owner.id, bytes, cluster.nowNanos()));
            arrivesAtOwner = Math.max(arrivesAtOwner, cluster.nowNanos() + delay);
            cluster.after(arrivesAtOwner - cluster.nowNanos(), news);
        }

        private void arrive(byte[] frame) {
            if (cluster.network.isCut(peer.id, owner.id) || !held.isEmpty()) {
                held.add(frame);
            } else {
                deliver(frame);
            }
        }

        private void arrivePartly() {
            if (!cluster.network.isCut(peer.id, owner.id) && held.isEmpty()) {
                owner.turn(() -> {
                    if (open) {
                        owner.reporter().heard(peer.id);
                        owner.engine().onPeerProgress(peer.id, this);
                    }
                });
            }
        }

        void release() {
            while (!held.isEmpty()) {
                deliver(held.remove());
            }
        }

        private void deliver(byte[] frame) {
            owner.turn(() -> {
                if (open) {
                    owner.reporter().heard(peer.id);
                    owner.engine().onPeerFrame(peer.id, this, frame, 0, frame.length);
                }
            });
        }

        @Override
        public void send(byte[] bytes, int length) {
            byte[] copy = Arrays.copyOf(bytes, length);
            owner.reporter().messageSent(peer.id, copy);
            End other = this == a ? b : a;
            if (open && !isLost()) {
                boolean late = cluster.bug == PlantedBug.FRAMES_REORDERED && cluster.below("bug." + kind, 50) == 0;
                int rest = length;
                for (int piece = pieceBytes(); rest > piece; rest -= piece) {
                    other.later(piece, other::arrivePartly);
                }
                other.later(rest, () -> {
                    if (late) {
                        cluster.after(3 * SimCluster.MILLI, () -> other.arrive(copy));
                    } else {
                        other.arrive(copy);
                    }
                });
            }
        }

        private int pieceBytes() {
            Hardware hardware = cluster.hardware();
            return hardware == null
                    ? Integer.MAX_VALUE
                    : PIECE_BYTES
                            / (int) (1 + hardware.transmitNanos(owner.id, peer.id, PIECE_BYTES) / MAX_PIECE_NANOS);
        }

        @Override
        public boolean hasFlowControl() {
            return true;
        }

        @Override
        public boolean probeAddress(int member, Consumer<ProbeResult> onResult) {
            ProbeResult result = (member == peer.id ? owner : peer).probe(member);
            later(() -> owner.turn(() -> onResult.accept(result)));
            return true;
        }

        private boolean isLost() {
            return cluster.bug == PlantedBug.FRAME_LOST && cluster.below("bug." + kind, 50) == 0;
        }

        @Override
        public void close(String reason) {
            drop(false);
        }
    }
}
