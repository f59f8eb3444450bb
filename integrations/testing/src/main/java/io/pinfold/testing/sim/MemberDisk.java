package io.pinfold.testing.sim;

import io.pinfold.server.engine.Engine;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskQueue;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.server.storage.Storage;
import io.pinfold.testing.sim.oracle.SimEvent;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Simulates the disk thread and the snapshot thread of a member, with their delays: the real queue and storage code on
 * a simulated disk. Confined to the simulation thread.
 */
final class MemberDisk {
    private static final long FULL_PAUSE_NANOS = 20 * SimCluster.MILLI;
    private static final long HUNG_PAUSE_NANOS = 100 * SimCluster.MILLI;

    private final SimMachine machine;
    private final SimCluster simCluster;
    private final SimMember member;
    private final DiskQueue queue;
    private final MemberSnapshots snapshots;
    /** On {@link Hardware}, the results that wait for the fsyncs of their command. */
    private final List<DiskResult> results = new ArrayList<>();

    private boolean working;
    private long askedZxid;
    /** The last zxid of each append without an fsync, and the number of earlier requests to truncate the log. */
    private final ArrayDeque<long[]> unforced = new ArrayDeque<>();

    private final List<Long> cuts = new ArrayList<>();
    private long keptZxid;

    /** A disk operation that may fail. */
    interface Work {
        void run() throws IOException;
    }

    MemberDisk(SimMachine machine, SimMember member, Storage storage) {
        this.machine = machine;
        this.simCluster = machine.simCluster();
        this.member = member;
        this.queue = new DiskQueue(storage, this::onResult);
        this.keptZxid = storage.lastZxid();
        this.askedZxid = keptZxid;
        this.snapshots = new MemberSnapshots(this, storage);
    }

    MemberSnapshots snapshots() {
        return snapshots;
    }

    /** {@return the last durable zxid of the log} */
    long keptZxid() {
        return keptZxid;
    }

    void snapshotTaken() {
        simCluster.mark(RareState.SNAPSHOT_TAKEN);
    }

    void later(Work work) {
        simCluster.after(machine.diskNanos(), () -> guarded(work));
    }

    /** {@return the number of fsyncs so far} */
    int fsyncs() {
        return machine.disk().fsyncs();
    }

    /** Goes on when so many fsyncs have taken their time. Without {@link Hardware}, {@link #later} has charged the whole operation. */
    void afterFsyncs(int count, Work next) throws IOException {
        Hardware hardware = simCluster.hardware();
        if (hardware == null || count == 0) {
            next.run();
        } else {
            long nanos = hardware.syncNanos(machine.id, count, simCluster.nowNanos());
            long jitter = nanos / 1000 * simCluster.below("fsync" + machine.id, 100);
            simCluster.after(
                    nanos + Math.min(jitter, hardware.fsyncNanos(machine.id)), () -> unlessHung(hardware, next));
        }
    }

    private void unlessHung(Hardware hardware, Work next) {
        if (hardware.isDiskHung(machine.id) && !member.isDead()) {
            simCluster.after(HUNG_PAUSE_NANOS, () -> unlessHung(hardware, next));
        } else {
            guarded(next);
        }
    }

    /** Ends the process when the disk or the power fails. */
    private void guarded(Work work) {
        if (member.isDead()) {
            return;
        }
        try {
            work.run();
        } catch (PowerLossException e) {
            machine.powerCut();
        } catch (IOException e) {
            machine.stoppedByDisk();
        }
    }

    private void queue(DiskCommand command) {
        queue.add(command);
        if (!working) {
            working = true;
            simCluster.after(0, () -> guarded(this::begin));
        }
    }

    private void begin() throws IOException {
        int before = fsyncs();
        if (machine.isFull()) {
            simCluster.after(
                    FULL_PAUSE_NANOS, () -> guarded(this::begin)); // whoever writes the log waits for disk space
        } else if (queue.begin()) {
            int begun = fsyncs() - before;
            later(() -> finish(begun));
        } else {
            working = false;
        }
    }

    private void finish(int earlierFsyncs) throws IOException {
        int before = fsyncs();
        queue.finish();
        afterFsyncs(earlierFsyncs + fsyncs() - before, () -> {
            results.forEach(this::onDisk);
            results.clear();
            if (!member.isDead()) {
                begin();
            }
        });
    }

    /** Does what the engine wants, and answers it. */
    void add(DiskCommand command) {
        if (command instanceof DiskCommand.Append append) {
            askedZxid = append.lastZxid();
            unforced.add(new long[] {askedZxid, cuts.size()});
            if (simCluster.bug == PlantedBug.ACKNOWLEDGED_BEFORE_FORCE) {
                simCluster.after(0, () -> answer(new DiskResult.Forced(append.lastZxid())));
            }
        } else if (command instanceof DiskCommand.Cut cut) {
            askedZxid = Math.min(askedZxid, cut.zxid());
            cuts.add(cut.zxid());
            keptZxid = Math.min(keptZxid, cut.zxid());
            machine.kept(keptZxid);
        } else if (command instanceof DiskCommand.SaveVote vote && simCluster.bug == PlantedBug.VOTE_LOST) {
            simCluster.after(0, () -> answer(new DiskResult.VoteSaved(vote.epoch())));
            return;
        } else if (command instanceof DiskCommand.ReadLog) {
            simCluster.mark(RareState.LOG_READ_FOR_PEER);
        }
        queue(command);
    }

    // ---- answers of the disk ----

    void answer(Consumer<Engine> news) {
        member.turn(() -> news.accept(member.engine()));
    }

    private void answer(DiskResult result) {
        answer(engine -> engine.onDisk(result));
    }

    private void onResult(DiskResult result) {
        if (simCluster.hardware() == null) {
            onDisk(result);
        } else {
            results.add(result);
        }
    }

    private void onDisk(DiskResult result) {
        if (result instanceof DiskResult.Forced forced) {
            keptZxid = withoutWhatIsCut(forced.zxid());
            machine.kept(keptZxid);
            simCluster.report(new SimEvent.EntriesDurable(simCluster.nowNanos(), machine.id, keptZxid));
            if (simCluster.bug == PlantedBug.FORCE_COVERS_LATER_ENTRIES) {
                answer(new DiskResult.Forced(Math.max(forced.zxid(), askedZxid)));
                return;
            }
        } else if (result instanceof DiskResult.SnapshotStored stored && stored.last()) {
            keptZxid = stored.zxid();
            askedZxid = keptZxid;
            machine.kept(keptZxid);
            member.reporter().installed(keptZxid);
        }
        answer(result);
    }

    /** Entries that were fsynced may be about to be truncated. */
    private long withoutWhatIsCut(long zxid) {
        long[] append = unforced.remove();
        while (append[0] != zxid) {
            append = unforced.remove();
        }
        long kept = zxid;
        for (int i = (int) append[1]; i < cuts.size(); i++) {
            kept = Math.min(kept, cuts.get(i));
        }
        return kept;
    }
}
