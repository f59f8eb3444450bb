package io.pinfold.server.consensus;

import io.pinfold.server.storage.DiskCommand;

/**
 * Receives a snapshot from the leader, block by block. It survives changes of the role and the epoch, because the disk completes
 * what it has begun. Until then this member appends nothing and begins no election. Confined to its {@link Replica}.
 */
final class SnapshotReceiver {
    private final ReplicaEffects effects;
    /** The snapshot that is being received; 0 if none is. */
    private long zxid;

    private int next;
    /** Whether a block is with the disk. */
    private boolean storing;
    /** The snapshot for which the leader waits for a reply; 0 for none. */
    private long owedZxid;

    SnapshotReceiver(ReplicaEffects effects) {
        this.effects = effects;
    }

    boolean isStoring() {
        return storing;
    }

    /** A block arrived. If it is not the next one, the reply names that. */
    void offer(Message.SnapshotBlock block) {
        if (storing) {
            zxid = 0; // the blocks belong to two leaders or two attempts: start again when the disk is ready
            owedZxid = block.zxid();
            return;
        }
        if (block.index() == 0) {
            zxid = block.zxid();
            next = 0;
        }
        if (block.zxid() != zxid || block.index() != next) {
            owedZxid = block.zxid();
            return;
        }
        storing = true;
        owedZxid = 0;
        effects.disk(
                new DiskCommand.StoreSnapshot(block.zxid(), block.chain(), block.index(), block.block(), block.last()));
    }

    /** The disk has a block. */
    void stored(long ofZxid, int index) {
        storing = false;
        if (ofZxid == zxid) {
            next = index + 1;
        }
        if (owedZxid == 0) {
            owedZxid = ofZxid;
        }
    }

    /** A snapshot was installed. The leader may still wait for a reply about a newer one. */
    void installed(long ofZxid) {
        zxid = 0;
        if (owedZxid == ofZxid) {
            owedZxid = 0;
        }
    }

    /** Requests the next block, if the leader waits for a reply. */
    void answer(int leader, long epoch) {
        if (owedZxid != 0 && !storing) {
            int wanted = owedZxid == zxid ? next : 0;
            effects.send(leader, new Message.SnapshotReply(epoch, owedZxid, wanted));
            owedZxid = 0;
        }
    }

    @Override
    public String toString() {
        return zxid == 0 && !storing
                ? ""
                : " snapshot=0x" + Long.toHexString(zxid) + "/" + next + (storing ? " storing" : "");
    }
}
