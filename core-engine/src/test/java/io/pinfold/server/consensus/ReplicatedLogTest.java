package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.recovery.Recovery;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.storage.MemoryDisk;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member has the places of all entries that may not be committed, and the payloads of as many as fit. */
class ReplicatedLogTest {
    private static final int PAYLOAD = 1000;
    private static final int ENTRIES = 500;

    private static List<LogEntry> entries() {
        List<LogEntry> entries = new ArrayList<>();
        for (long zxid = 1; zxid <= ENTRIES; zxid++) {
            byte[] payload = new byte[PAYLOAD];
            payload[1] = (byte) zxid;
            entries.add(new LogEntry(zxid, payload));
        }
        return entries;
    }

    @Test
    @Tag("slow")
    void startKeepsNoMorePayloadsThanARunningMember() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (Storage storage = Storage.open(disk, StorageOptions.defaults().segmentBytes(1 << 16))) {
            storage.append(entries());
            storage.force();
        }
        try (Storage storage = Storage.open(disk, StorageOptions.defaults().segmentBytes(1 << 16))) {
            ClusterMembership alone =
                    ClusterMembership.of(List.of(new ClusterMember(1, 0, false, "localhost", 1, 2, "")));
            ReplicaOptions options = ReplicaOptions.of(1, 1, 1, 1, 20 * PAYLOAD, () -> 0);
            ReplicatedLog log =
                    Recovery.recover(storage, alone, options, false).replica().log();
            assertEquals(20, log.inMemory().size());
            assertEquals(storage.chainAt(1), log.chainAt(1));
            assertEquals(ENTRIES, log.lastZxid());
            assertEquals(storage.chainAt(ENTRIES), log.lastChain());
        }
    }

    @Test
    void releasedEntriesAreRestoredUnchanged() {
        ReplicatedLog log = new ReplicatedLog(0, 0);
        List<LogEntry> entries = entries();
        entries.forEach(entry -> log.recover(entry, 0));
        assertTrue(log.slice(7, ENTRIES, PAYLOAD).isEmpty());

        log.restore(List.of(new LogEntry(8, new byte[PAYLOAD]), entries.get(8)));
        assertTrue(
                log.slice(7, ENTRIES, PAYLOAD).isEmpty(),
                "an entry with another payload is not the one that was released");
        assertEquals(List.of(entries.get(8)), log.slice(8, ENTRIES, 10 * PAYLOAD));
    }

    @Test
    void releasedEntriesAreTruncatedLikeOthers() {
        ReplicatedLog log = new ReplicatedLog(0, 0);
        entries().forEach(entry -> log.recover(entry, 300 * PAYLOAD));
        long chain = log.chainAt(100);
        log.cutAfter(100);
        assertEquals(100, log.lastZxid());
        assertEquals(chain, log.lastChain());

        LogEntry next = new LogEntry(1000, new byte[1]);
        log.append(next);
        assertEquals(List.of(next), log.inMemory());
    }

    @Test
    void committedEntryIsNotAppliedWhileItIsReleased() {
        ReplicatedLog log = new ReplicatedLog(0, 0);
        List<LogEntry> entries = entries();
        entries.forEach(entry -> log.recover(entry, 0));
        log.commit(1);
        assertNull(log.takeCommitted());

        log.restore(entries);
        assertEquals(entries.get(0), log.takeCommitted());
        assertNull(log.takeCommitted(), "the second entry is not committed");
    }

    @Test
    void onlyAppliedEntriesAreTrimmedAndTheOthersSurviveGrowth() {
        ReplicatedLog log = new ReplicatedLog(0, 0);
        List<LogEntry> entries = entries();
        entries.subList(0, 100).forEach(log::append);
        log.commit(50);
        entries.subList(0, 50).forEach(entry -> assertEquals(entry, log.takeCommitted()));
        log.trim(Long.MAX_VALUE, 0);
        entries.subList(100, ENTRIES).forEach(log::append);

        assertEquals(50, log.baseZxid());
        assertEquals(entries.subList(50, ENTRIES), log.inMemory());
    }
}
