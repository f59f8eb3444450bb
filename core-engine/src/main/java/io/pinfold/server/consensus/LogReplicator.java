package io.pinfold.server.consensus;

import io.pinfold.server.storage.ChainHash;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.storage.LogSlice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader's log to one peer, and knows how far that peer has come. Entries come from memory while the peer keeps up, and
 * from the disk when it is behind. It gets a snapshot when the log begins too late for it. The bytes under way are limited. Confined
 * to its {@link LeaderState}.
 */
final class LogReplicator {
    /** How the peer gets entries. */
    enum Mode {
        /** Its link is down. */
        DOWN,
        /** A message at each heartbeat finds out up to where the logs are equal. */
        PROBING,
        /** Entries are sent without waiting for replies. */
        STREAMING,
        /** Entries come from the disk. */
        READING,
        /** It gets a snapshot. */
        SNAPSHOT
    }

    private record Sent(long zxid, long bytes) {}

    private final Replica replica;
    private final ReplicatedLog log;
    private final ReadIndexTracker readIndexes;

    final int id;
    Mode mode = Mode.DOWN;
    /** The next message continues after this entry. */
    private long sentZxid;
    /** Where the first of the probes under way continues: a peer that accepts it has all of them. */
    private long probedZxid = Long.MAX_VALUE;
    /** The logs are equal up to here. */
    long matchedZxid;
    /** The peer's log is durable and equal up to here. */
    long durableZxid;
    /** The most that this directory of the peer has made durable under this leader, also over earlier links. */
    private long acknowledgedZxid;

    /** Whether the peer's disk is nearly full, according to its last reply. */
    boolean diskSpaceLow;

    private long incarnation;
    /** The highest round the peer answered. */
    long round;
    /** The highest round that was sent to the peer, so that each round is sent only once. */
    private long askedRound;

    long lastContactNanos;
    /** When the last message was sent; long ago if the next one is due at once. */
    private long sentNanos = Long.MIN_VALUE / 2;

    /** When the last heartbeat was sent. */
    private long heartbeatNanos = Long.MIN_VALUE / 2;

    /** The last commit point that was sent to the peer. */
    private long sentCommitZxid;
    /** Whether the disk is reading for this peer. */
    private boolean reading;
    /** Whether what the disk reads is known to continue the peer's log. */
    private boolean continuesLog;
    /** Entries from the disk that follow {@link #sentZxid}, and wait for room in the window. */
    private final ArrayDeque<LogEntry> readAhead = new ArrayDeque<>();
    /** The chain value before the first of those entries. */
    private long readAheadChain;

    final SnapshotSender snapshot;

    /** Whether the peer has got entries since it was linked, so that it follows. */
    private boolean followed;
    /** Whether the peer has replied on this link. Until then it may ignore this leader, so it gets nothing that is sent only once. */
    private boolean answered;

    private final ArrayDeque<Sent> window = new ArrayDeque<>();
    private long windowBytes;

    LogReplicator(int id, Replica replica, ReadIndexTracker readIndexes) {
        this.id = id;
        this.replica = replica;
        this.log = replica.log;
        this.readIndexes = readIndexes;
        this.snapshot = new SnapshotSender(id, replica);
        this.lastContactNanos = replica.now;
    }

    /** Starts again on a new link: the peer may have lost entries that were not durable, or its whole directory. */
    void linked(long peerIncarnation) {
        if (incarnation != peerIncarnation) {
            incarnation = peerIncarnation;
            acknowledgedZxid = 0;
        }
        matchedZxid = 0;
        durableZxid = 0;
        round = 0;
        askedRound = 0;
        followed = false;
        answered = false;
        probeFrom(log.lastZxid());
    }

    /** The link broke, or the leadership ended. */
    void stop() {
        enter(Mode.DOWN);
    }

    private void probeFrom(long zxid) {
        enter(Mode.PROBING);
        sentZxid = zxid;
        probedZxid = Long.MAX_VALUE;
        sentNanos = Long.MIN_VALUE / 2;
        window.clear();
        windowBytes = 0;
    }

    private void enter(Mode next) {
        if (mode == Mode.SNAPSHOT) {
            replica.effects.disk(new DiskCommand.CloseSnapshot(id));
            snapshot.reset();
        }
        readAhead.clear();
        mode = next;
    }

    /** {@return whether the peer lacks only entries that are in memory, so that it gets each new one at once} */
    boolean isSynced() {
        return mode == Mode.STREAMING && matchedZxid >= log.sendableZxid();
    }

    /** {@return whether the peer has stored all that it was sent, and the rest has to come from this member's disk} */
    boolean waitsForLeadersDisk() {
        return mode == Mode.SNAPSHOT ? snapshot.waitsForDisk() : reading && window.isEmpty();
    }

    // ---- sending ----

    /** Sends what is due at the end of a turn. */
    void feed() {
        if (mode == Mode.DOWN) {
            return;
        }
        if (mode == Mode.STREAMING && stream()) {
            keepInTouch();
            return;
        }
        if (mode == Mode.PROBING && !answered && probedZxid == Long.MAX_VALUE && probeWithEntries()) {
            return;
        }
        if (mode == Mode.SNAPSHOT) {
            for (Message block = snapshot.next(); block != null; block = snapshot.next()) {
                post(block);
            }
        }
        if (replica.now - sentNanos >= replica.options.heartbeatNanos()) {
            if (mode == Mode.PROBING && sentZxid >= log.sendableZxid()) {
                probed(log.floorZxid(sentZxid));
            } else if (mode == Mode.PROBING && answered) {
                read();
            } else if (mode == Mode.SNAPSHOT) {
                snapshot.begin(); // there may not have been one to send
            }
            heartbeat();
        } else if (askedRound < readIndexes.current()) {
            long before = sentNanos;
            heartbeat();
            sentNanos = before; // or many reads would put off what is tried again at each heartbeat
        } else if (sentCommitZxid < replica.commitZxid() && isSynced()) {
            sentCommitZxid = replica.commitZxid();
            replica.effects.send(id, new Message.Committed(replica.epoch, sentCommitZxid));
        }
    }

    /** The first probe carries a new leader's barrier, which saves a round trip. {@return whether there are entries to send} */
    private boolean probeWithEntries() {
        List<LogEntry> entries = sentZxid < log.lastZxid() ? nextInMemory() : List.of();
        if (!entries.isEmpty()) {
            heartbeatNanos = replica.now;
            probed(sentZxid);
            send(sentZxid, log.chainAt(sentZxid), entries);
        }
        return !entries.isEmpty();
    }

    /** A follower answers entries only after its fsync, which may take longer than the leader's timeout. It answers heartbeats at once. */
    private void keepInTouch() {
        if (replica.now - heartbeatNanos >= 2 * replica.options.heartbeatNanos()) {
            heartbeat();
        }
    }

    /** {@return whether any entries were sent} */
    private boolean stream() {
        long from = sentZxid;
        while (mode == Mode.STREAMING && sentZxid < log.lastZxid() && hasRoom()) {
            if (!readAhead.isEmpty()) {
                sendReadAhead();
                continue;
            }
            List<LogEntry> entries = nextInMemory();
            if (entries.isEmpty()) {
                read(); // does nothing while a read for an earlier link is under way
                break;
            }
            send(sentZxid, log.chainAt(sentZxid), entries);
        }
        return sentZxid != from;
    }

    /** {@return the next batch for the peer; none if it has to come from the disk} */
    private List<LogEntry> nextInMemory() {
        return sentZxid < log.sendableZxid()
                ? List.of()
                : log.slice(sentZxid, log.lastZxid(), replica.options.maxBatchBytes());
    }

    private boolean hasRoom() {
        long max = sentZxid < log.sendableZxid() ? replica.catchUpWindowBytes() : replica.options.maxWindowBytes();
        return windowBytes < max && replica.effects.hasRoom(id);
    }

    /** A probe goes out. Those that follow it continue it. */
    private void probed(long prevZxid) {
        sentZxid = prevZxid;
        probedZxid = Math.min(probedZxid, prevZxid);
    }

    /** Sends a heartbeat with the last zxid up to which the logs are known to be equal, or with that of the probe. */
    private void heartbeat() {
        heartbeatNanos = replica.now;
        long place = mode == Mode.PROBING ? sentZxid : matchedZxid;
        if (place >= log.sendableZxid()) {
            send(log.floorZxid(place), log.chainAt(place), List.of());
        } else {
            // This entry is not in memory, but the log of a follower is equal up to its own commit point.
            askedRound = readIndexes.current();
            post(new Message.Append(replica.epoch, 0, 0, List.of(), replica.commitZxid(), askedRound));
        }
    }

    private void send(long prevZxid, long prevChain, List<LogEntry> entries) {
        if (!entries.isEmpty()) {
            long bytes = 0;
            for (LogEntry entry : entries) {
                bytes += entry.payload().length + ReplicatedLog.ENTRY_OVERHEAD;
            }
            sentZxid = entries.get(entries.size() - 1).zxid();
            window.add(new Sent(sentZxid, bytes));
            windowBytes += bytes;
        }
        sentCommitZxid = replica.commitZxid();
        askedRound = readIndexes.current();
        post(new Message.Append(replica.epoch, prevZxid, prevChain, entries, sentCommitZxid, askedRound));
    }

    private void post(Message message) {
        sentNanos = replica.now;
        replica.effects.send(id, message);
    }

    // ---- replies ----

    /** {@return whether more is durable on the peer} */
    boolean onReply(Message.AppendReply reply) {
        lastContactNanos = replica.now;
        answered = true;
        if (!reply.accepted()) {
            onRefusal(reply.lastZxid());
            return false;
        }
        // A refusal may repeat a round of an earlier epoch. A follower answers each new round with an acceptance, too.
        round = Math.max(round, reply.round());
        diskSpaceLow = reply.diskSpaceLow();
        matched(reply.lastZxid());
        boolean bySnapshot = mode == Mode.SNAPSHOT && snapshot.zxid() != 0 && reply.lastZxid() >= snapshot.zxid();
        if (bySnapshot) {
            enter(Mode.STREAMING);
            sentZxid = reply.lastZxid();
        }
        if (mode == Mode.STREAMING && !followed) {
            followed = true;
            replica.status().follows(bySnapshot);
        }
        return durable(Math.min(reply.durableZxid(), matchedZxid));
    }

    private void onRefusal(long lastZxid) {
        if (mode != Mode.PROBING && mode != Mode.STREAMING || lastZxid >= sentZxid) {
            return;
        }
        // A peer whose log ends before what it acknowledged could vote for a candidate that lacks those entries.
        if (lastZxid < acknowledgedZxid && acknowledgedZxid <= sentZxid) {
            post(new Message.Reminder(replica.epoch, acknowledgedZxid));
        }
        probeFrom(Math.max(lastZxid, matchedZxid)); // the reply may be older than a snapshot that the peer installed
    }

    /** The peer's log equals the leader's up to here. If that answers a probe, all that follows is sent without waiting. */
    private void matched(long zxid) {
        matchedZxid = Math.max(matchedZxid, zxid);
        if (zxid < probedZxid) {
            return;
        }
        if (mode == Mode.PROBING) {
            mode = Mode.STREAMING;
            sentZxid = Math.max(sentZxid, matchedZxid);
            probedZxid = Long.MAX_VALUE;
        } else if (mode == Mode.READING) {
            continuesLog = true;
        }
    }

    private boolean durable(long zxid) {
        while (!window.isEmpty() && window.peekFirst().zxid <= zxid) {
            windowBytes -= window.pollFirst().bytes;
        }
        boolean isMore = zxid > durableZxid;
        durableZxid = Math.max(durableZxid, zxid);
        acknowledgedZxid = Math.max(acknowledgedZxid, durableZxid);
        return isMore;
    }

    /** {@return whether the peer has stored more blocks} */
    boolean onReply(Message.SnapshotReply reply) {
        lastContactNanos = replica.now;
        return mode == Mode.SNAPSHOT && snapshot.onReply(reply);
    }

    // ---- from the disk ----

    private void read() {
        if (!reading) {
            reading = true;
            continuesLog = mode == Mode.STREAMING;
            mode = Mode.READING;
            int most = continuesLog ? replica.readAheadBytes() : replica.options.maxBatchBytes();
            replica.effects.disk(new DiskCommand.ReadLog(id, sentZxid, most));
        }
    }

    /**
     * @param slice null if the log begins later
     */
    void onLogRead(@Nullable LogSlice slice) {
        reading = false;
        if (mode != Mode.READING) {
            return;
        }
        if (slice == null) {
            mode = Mode.SNAPSHOT;
            snapshot.begin();
            return;
        }
        probed(slice.previousZxid());
        List<LogEntry> entries = slice.entries();
        if (continuesLog && !entries.isEmpty()) {
            mode = Mode.STREAMING;
            readAhead.addAll(entries);
            readAheadChain = slice.previousChain();
            sendReadAhead();
        } else { // entries that may not continue the peer's log are sent as a probe
            mode = Mode.PROBING;
            send(slice.previousZxid(), slice.previousChain(), entries);
        }
    }

    private void sendReadAhead() {
        long prevChain = readAheadChain;
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        for (LogEntry next = readAhead.peek(); next != null; next = readAhead.peek()) {
            bytes += next.payload().length;
            if (!entries.isEmpty() && bytes > replica.options.maxBatchBytes()) {
                break;
            }
            entries.add(readAhead.remove());
        }
        if (!readAhead.isEmpty()) {
            entries.forEach(entry -> readAheadChain = ChainHash.next(readAheadChain, entry));
        }
        send(sentZxid, prevChain, entries);
    }

    void onSnapshotRead(DiskResult.SnapshotRead read) {
        boolean isWanted = mode == Mode.SNAPSHOT;
        snapshot.onRead(read, isWanted);
        if (isWanted && read.index() == 0 && read.zxid() <= matchedZxid) {
            // This member's log is damaged after the snapshot. A newer one is being written: try again at the next
            // heartbeat.
            probeFrom(matchedZxid);
            sentNanos = replica.now;
        }
    }

    @Override
    public String toString() {
        return mode + " sent=0x" + Long.toHexString(sentZxid) + " matched=0x" + Long.toHexString(matchedZxid)
                + " durable=0x" + Long.toHexString(durableZxid) + " window=" + windowBytes
                + (mode == Mode.SNAPSHOT ? " snapshot=" + snapshot : "")
                + (reading ? " reading" : "");
    }
}
