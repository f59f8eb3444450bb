package io.pinfold.server.storage;

import static io.pinfold.server.storage.Entries.appendForced;
import static io.pinfold.server.storage.Entries.offset;
import static io.pinfold.server.storage.Entries.range;
import static io.pinfold.server.storage.Entries.replayed;
import static io.pinfold.server.storage.Entries.shown;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a member with peers makes of damage: it goes on with what can be read, and remembers what was there. */
@Tag("slow")
class LostRangeTest {
    private static final StorageOptions PEERS = Entries.SMALL.hasPeers(true).snapshotsKept(2);
    private static final String LOG = FileNames.log(1);
    private static final byte[] STATE = {1, 2, 3};

    /** What a start finds: how much of the log 1, 2, 3..., behind which snapshot, and what is missing. */
    private record Found(
            long snapshotZxid, long lastZxid, @Nullable LostRange lostRange) {}

    private static MemoryDisk written(int entries) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (Storage storage = Storage.open(disk, PEERS)) {
            appendForced(storage, 1, entries);
        }
        return disk;
    }

    private static MemoryDisk flipped(MemoryDisk disk, String name, int at) {
        MemoryDisk copy = disk.copy();
        byte[] bytes = copy.bytes(name).clone();
        bytes[at] ^= 0x10;
        copy.put(name, bytes);
        return copy;
    }

    private static Found start(Storage storage) throws IOException {
        long zxid = 0;
        try (SnapshotReader snapshot = storage.newestSnapshot()) {
            zxid = snapshot == null ? 0 : snapshot.zxid();
        }
        List<String> entries = replayed(storage, zxid);
        long last = zxid + entries.size();
        assertEquals(shown(range(zxid + 1, last)), entries);
        assertEquals(last, storage.lastZxid());
        return new Found(zxid, last, storage.lostRange());
    }

    private static Found find(MemoryDisk disk) throws IOException {
        try (Storage storage = Storage.open(disk, PEERS)) {
            return start(storage);
        }
    }

    private static long neededBy(Found found) {
        return found.lostRange == null ? 0 : found.lostRange.neededZxid();
    }

    /** A leader sends what is missing, in two parts. */
    private static void repair(MemoryDisk disk, Found found, long last) throws IOException {
        long middle = (found.lastZxid + last) / 2;
        try (Storage storage = Storage.open(disk, PEERS)) {
            start(storage);
            appendForced(storage, found.lastZxid + 1, middle);
        }
        try (Storage storage = Storage.open(disk, PEERS)) {
            start(storage);
            assertEquals(middle < last, storage.lostRange() != null);
            appendForced(storage, middle + 1, last);
            assertNull(storage.lostRange());
        }
        assertEquals(last, find(disk).lastZxid);
        assertNull(find(disk).lostRange);
        assertTrue(
                disk.list().stream().noneMatch(FileNames::isSetAside),
                disk.list().toString());
    }

    private static void snapshot(Storage storage, long zxid) throws IOException {
        try (SnapshotWriter writer = storage.beginSnapshot(zxid)) {
            writer.write(STATE, 0, STATE.length);
            writer.commit();
        }
    }

    @Test
    void entriesAfterAFlippedByteAreRecordedAsLost() throws IOException {
        MemoryDisk disk = written(12);
        int size = disk.bytes(LOG).length;
        int[] places = IntStream.concat(IntStream.range(0, 72), IntStream.range(offset(1), offset(13)))
                .toArray();
        for (int at : places) {
            MemoryDisk rotten = flipped(disk, LOG, at);
            Found found = find(rotten);
            assertTrue(found.lastZxid < 12, "at " + at);
            assertEquals(new LostRange(found.lastZxid + 1, 12), found.lostRange, "at " + at);
            assertEquals(found, find(rotten), "again at " + at);
            if (at % 40 == 0) {
                repair(rotten, found, 12);
            }
        }
        for (int at = size - 13 * RecordFormat.SLOT; at < size; at++) {
            assertEquals(new Found(0, 12, null), find(flipped(disk, LOG, at)), "identifier at " + at);
        }
    }

    @Test
    void unreadableSectorCountsAsDamageThatPeersRepair() throws IOException {
        MemoryDisk disk = written(12);
        int size = disk.bytes(LOG).length;
        for (int at = 0; at < size; at += MemoryDisk.SECTOR) {
            MemoryDisk bad = disk.copy();
            bad.loseSector(LOG, at);
            Found found = find(bad);
            assertEquals(
                    found.lastZxid < 12 ? new LostRange(found.lastZxid + 1, 12) : null, found.lostRange, "at " + at);
            assertEquals(found, find(bad), "again at " + at);
            if (found.lastZxid < 12) {
                repair(bad, found, 12);
            }
        }
    }

    @Test
    void unreadableCopyOfIdentityOrMetadataIsRestored() throws IOException {
        for (String name :
                List.of(FileNames.IDENTITY_A, FileNames.IDENTITY_B, FileNames.METADATA_A, FileNames.METADATA_B)) {
            MemoryDisk bad = written(12);
            bad.loseSector(name, 0);
            assertEquals(new Found(0, 12, null), find(bad), name);
        }
    }

    @Test
    void damageInAnOlderFileIsRecorded() throws IOException {
        MemoryDisk rotten = flipped(written(300), LOG, offset(9) + 40);
        Found found = find(rotten);
        assertEquals(new Found(0, 8, new LostRange(9, 300)), found);
        assertEquals(found, find(rotten));
        repair(rotten, found, 300);
    }

    @Test
    void logFileWithoutItsHeaderShowsTheLastFsync() throws IOException {
        MemoryDisk disk = written(700);
        List<Long> files = FileNames.numbers(disk.list(), FileNames.LOG);
        assertTrue(files.size() > 3);
        for (long file : files) {
            MemoryDisk rotten = flipped(disk, FileNames.log(file), 30);
            Found found = find(rotten);
            assertEquals(700, neededBy(found));
            assertEquals(found.lastZxid + 1, found.lostRange == null ? 0 : found.lostRange.fromZxid());
            assertEquals(found, find(rotten));
            repair(rotten, found, 700);
        }
    }

    @Test
    void newestLogFileWithoutAnyTraceIsRefused() throws IOException {
        MemoryDisk disk = written(700);
        String newest = newestLog(disk);
        for (int length : List.of(disk.bytes(newest).length, 40)) {
            MemoryDisk blank = disk.copy();
            blank.put(newest, new byte[length]);

            StorageException refusal = assertThrows(StorageException.class, () -> find(blank));

            assertTrue(refusal.getMessage().contains("no trace of its entries"), refusal.getMessage());
            assertEquals(newest, newestLog(blank));
        }
    }

    @Test
    void unusedLogFileWithoutItsHeaderIsNoLoss() throws IOException {
        MemoryDisk disk = flipped(written(10), LOG, offset(9) + 40);
        Found before = find(disk); // continues in a new file

        assertEquals(before, find(flipped(disk, newestLog(disk), 30)));
    }

    @Test
    void logContinuesAfterWhatWasReplayedIfTheSnapshotThatReplacedItIsDamaged() throws IOException {
        MemoryDisk disk = written(3);
        byte[] replaced;
        try (Storage storage = Storage.open(disk, PEERS)) {
            appendForced(storage, 30, 30); // never committed
            replaced = disk.bytes(LOG).clone();
            storage.install(storage.receiveSnapshot(20, 7), 7);
            appendForced(storage, 40, 41);
        }
        disk.put(LOG, replaced); // a crash came before it was deleted

        assertEquals(3, find(flipped(disk, FileNames.snapshot(20), 20)).lastZxid);
    }

    private static String newestLog(MemoryDisk disk) throws IOException {
        return FileNames.log(Collections.max(FileNames.numbers(disk.list(), FileNames.LOG)));
    }

    @Test
    void missingLogFileThatASnapshotCoversIsNoLoss() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (Storage storage = Storage.open(disk, PEERS)) {
            appendForced(storage, 1, 500);
            snapshot(storage, 500);
            appendForced(storage, 501, 700);
        }
        assertEquals(new Found(500, 700, null), find(flipped(disk, FileNames.log(1), 30)));
        assertEquals(new Found(500, 700, null), find(flipped(disk, FileNames.log(2), 30)));
        assertEquals(new Found(500, 700, null), find(flipped(disk, LOG, offset(9))));
    }

    @Test
    void crashDuringRecoveryKeepsTheEvidenceOrTheWholeLog() throws IOException {
        for (MemoryDisk rotten : List.of(
                flipped(written(300), LOG, offset(9) + 40),
                flipped(written(12), LOG, offset(9) + 40),
                flipped(written(700), FileNames.log(2), 30))) {
            long all = find(rotten.copy()).lostRange.neededZxid();
            boolean crashed = true;
            for (int call = 1; crashed; call += 1 + call / 50) {
                MemoryDisk disk = rotten.copy();
                crashed = repairUntil(disk.crashAt(call), all);
                Found left = find(disk.afterCrash(new Random(call)));
                assertTrue(left.lastZxid >= all || neededBy(left) == all, "crash at " + call + " leaves " + left);
            }
        }
    }

    private static boolean repairUntil(MemoryDisk disk, long last) throws IOException {
        try (Storage storage = Storage.open(disk, PEERS)) {
            Found found = start(storage);
            storage.append(range(found.lastZxid + 1, last - 1));
            storage.force();
            storage.saveMetadata(storage.metadata().vote(3, 1));
            appendForced(storage, last, last);
            return false;
        } catch (MemoryDisk.Crash e) {
            return true;
        }
    }

    @Test
    void damagedSnapshotIsReplacedByAnOlderOneAndTheLog() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (Storage storage = Storage.open(disk, PEERS)) {
            appendForced(storage, 1, 500);
            snapshot(storage, 300);
            snapshot(storage, 500);
            storage.retain();
            appendForced(storage, 501, 510);
        }
        String newest = FileNames.snapshot(500);
        for (int at = 0; at < disk.bytes(newest).length; at++) {
            assertEquals(new Found(300, 510, null), find(flipped(disk, newest, at)), "at " + at);
        }
    }

    @Test
    void memberWithoutAReadableSnapshotWaitsForTheLeaders() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        StorageOptions keepOne = PEERS.snapshotsKept(1);
        try (Storage storage = Storage.open(disk, keepOne)) {
            appendForced(storage, 1, 500);
            snapshot(storage, 500);
            storage.retain();
            appendForced(storage, 501, 510);
        }
        MemoryDisk rotten = flipped(disk, FileNames.snapshot(500), 70);
        assertEquals(new Found(0, 0, new LostRange(1, 510)), find(rotten));
        assertEquals(new Found(0, 0, new LostRange(1, 510)), find(rotten));
        try (Storage storage = Storage.open(rotten, keepOne)) {
            SnapshotWriter received = storage.receiveSnapshot(505, 77);
            storage.install(received, 77);
            assertEquals(510, storage.lostRange().neededZxid());
            appendForced(storage, 506, 510);
            assertNull(storage.lostRange());
        }
        assertEquals(505, find(rotten).snapshotZxid);
        assertNull(find(rotten).lostRange);
    }

    @Test
    void newerSnapshotRepairsTheLossAtOnce() throws IOException {
        MemoryDisk rotten = flipped(written(300), LOG, offset(9) + 40);
        try (Storage storage = Storage.open(rotten, PEERS)) {
            start(storage);
            storage.install(storage.receiveSnapshot(400, 77), 77);
            assertNull(storage.lostRange());
        }
        assertEquals(new Found(400, 400, null), find(rotten));
    }

    @Test
    void serverWithoutPeersRefusesTheDamage() throws IOException {
        MemoryDisk rotten = flipped(written(12), LOG, offset(9) + 40);
        find(rotten);
        StorageException refused = assertThrows(StorageException.class, () -> Storage.open(rotten, Entries.SMALL));
        assertTrue(refused.getMessage().contains("accept-loss-from-0x9"), refused.getMessage());
        assertTrue(refused.getMessage().contains("up to 0xc was durable"), refused.getMessage());
    }

    @Test
    void operatorCanAcceptALossThatNoMemberCanRepair() throws IOException {
        MemoryDisk rotten = flipped(written(12), LOG, offset(9) + 40);
        assertEquals(new LostRange(9, 12), find(rotten).lostRange);
        rotten.put(FileNames.acceptLoss(9), new byte[0]);
        assertEquals(new Found(0, 8, null), find(rotten));
        assertFalse(rotten.list().contains(FileNames.acceptLoss(9)));
    }

    @Test
    void repairedLossIsForgottenBeforeTheLogIsTruncated() throws IOException {
        MemoryDisk rotten = flipped(written(12), LOG, offset(9) + 40);
        try (Storage storage = Storage.open(rotten, PEERS)) {
            start(storage);
            appendForced(storage, 9, 12);
            storage.cutAfter(10);
        }
        assertEquals(new Found(0, 10, null), find(rotten));
    }

    @Test
    void damagedRecordIsNotSentToAPeer() throws IOException {
        MemoryDisk disk = written(300);
        byte[] bytes = disk.bytes(LOG).clone();
        bytes[offset(9) + 40] ^= 1;
        try (Storage storage = Storage.open(disk, PEERS)) {
            start(storage);
            disk.put(LOG, bytes);
            LogSlice before = storage.peerReads().read(2, 3, 1 << 20);
            assertNotNull(before);
            assertEquals(8, before.entries().get(before.entries().size() - 1).zxid());
            assertNull(storage.peerReads().read(2, 8, 1 << 20));
            LogSlice behind = storage.peerReads().read(2, 250, 1 << 20);
            assertNotNull(behind);
            assertEquals(251, behind.entries().get(0).zxid());
        }
    }
}
