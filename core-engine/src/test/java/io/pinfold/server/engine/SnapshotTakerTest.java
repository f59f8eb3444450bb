package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.SnapshotCapture;
import io.pinfold.server.tree.SnapshotRestore;
import io.pinfold.server.tree.TreeListener;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SnapshotTakerTest {
    private static EngineHarness every(int transactions) {
        return new EngineHarness(
                new DataTree(),
                1,
                new EngineOptions(
                        1,
                        new byte[32],
                        EngineHarness.TICK,
                        EngineHarness.MIN_SESSION,
                        EngineHarness.MAX_SESSION,
                        10_000,
                        10_000,
                        1 << 20,
                        1 << 24,
                        100,
                        transactions,
                        Policy.DEFAULT,
                        Integer.MAX_VALUE,
                        TurnLimits.DEFAULT));
    }

    @Test
    void snapshotIsTakenAfterTheConfiguredTransactionsAndHasTheStateOfItsZxid() throws MalformedFrameException {
        EngineHarness harness = every(2000);
        Client client = harness.session();
        for (int i = 0; i < 1000; i++) {
            client.create("/n" + i);
        }
        for (int i = 0; i < 999; i++) {
            client.send(new Request.SetData("/n" + i, new byte[] {2}, -1));
        }
        harness.engine.endOfTurn();
        long due = harness.log.get(harness.log.size() - 1).zxid();
        harness.force();
        harness.engine.endOfTurn();
        client.create("/late");
        harness.settle();

        assertEquals(List.of("begin 0x" + Long.toHexString(due), "commit"), harness.snapshotCalls);
        DataTree restored = restored(harness);
        assertEquals(due, restored.lastZxid());
        assertNotNull(restored.get("/n999"));
        assertNull(restored.get("/late"));
        assertNotNull(harness.tree.get("/late"));
    }

    @Test
    void largeTreeIsWrittenLessOften() {
        EngineHarness harness = every(10);
        Client client = harness.session();
        for (int i = 0; i < 2000; i++) {
            client.create("/n" + i);
            harness.settle();
        }

        int snapshots = harness.snapshotCalls.size() / 2;
        assertTrue(snapshots >= 3 && snapshots <= 10, snapshots + " snapshots while the tree grew to 2000 znodes");
    }

    @Test
    void lowDiskSpaceMakesASnapshotDueSooner() {
        EngineHarness harness = every(1_000_000);
        Client client = harness.session();
        client.create("/value");
        for (int i = 0; i < 4; i++) {
            client.send(new Request.SetData("/value", new byte[1 << 19], -1));
            harness.settle();
        }
        assertEquals(List.of(), harness.snapshotCalls);

        harness.engine.onDiskSpace(true);
        harness.settle();

        assertEquals(2, harness.snapshotCalls.size());
    }

    @Test
    void fewLargeTransactionsMakeASnapshotDue() {
        EngineHarness harness = every(1_000_000);
        Client client = harness.session();
        client.create("/value");
        int writes = 0;
        while (harness.snapshotCalls.isEmpty() && writes < 200) {
            client.send(new Request.SetData("/value", new byte[1 << 19], -1));
            harness.settle();
            harness.log.clear();
            writes++;
        }
        assertEquals(128, writes);
    }

    private static DataTree restored(EngineHarness harness) throws MalformedFrameException {
        SnapshotRestore restore = new SnapshotRestore();
        for (byte[] block : harness.snapshotBlocks) {
            restore.add(block, 0, block.length);
        }
        return restore.finish();
    }

    @Test
    void nextSnapshotBeginsOnlyAfterTheFirst() {
        EngineHarness harness = every(2000);
        Client client = harness.session();
        harness.answersCommits = false;
        write(harness, client, 0, 2000);
        write(harness, client, 2000, 4100);
        assertEquals(2, harness.snapshotCalls.size());

        harness.engine.onSnapshotDone();
        harness.settle();

        assertEquals(4, harness.snapshotCalls.size());
    }

    @Test
    void stateWrittenByChangesReachesTheDiskInSmallBlocks() throws MalformedFrameException {
        EngineHarness harness = every(2000);
        Client client = harness.session();
        for (int i = 0; i < 20; i++) {
            client.send(new Request.Create(
                    OpCode.CREATE, "/large" + i, new byte[900_000], Acl.OPEN, CreateMode.PERSISTENT.flag(), -1));
            harness.settle();
        }
        write(harness, client, 0, 1979);

        assertEquals(2, harness.snapshotCalls.size());
        assertTrue(harness.snapshotBlocks.stream().allMatch(block -> block.length <= 1 << 20));
        assertNotNull(restored(harness).get("/large19"));
    }

    @Test
    void formerStatesWaitForASlowDiskInsteadOfPilingUpBehindIt() throws MalformedFrameException {
        EngineHarness harness = snapshotOnAStalledDisk();
        Client client = harness.session();
        int handedOver = harness.snapshotBlocks.size();
        for (int i = 0; i < 100; i++) {
            client.send(new Request.Delete("/large" + i, -1));
        }
        harness.settle();
        harness.answersBlocks = true;
        harness.engine.onSnapshotBlock();
        harness.answersBlocks = false;
        harness.settle();
        assertEquals(handedOver + 1, harness.snapshotBlocks.size());

        harness.answersBlocks = true;
        harness.engine.onSnapshotBlock();
        harness.settle();

        assertEquals(2, harness.snapshotCalls.size());
        assertNotNull(restored(harness).get("/large99"));
    }

    @Test
    void snapshotBeginsAgainIfTheHeapCannotHoldBothStates() {
        EngineHarness harness = snapshotOnAStalledDisk();
        Client client = harness.session();
        for (int i = 0; i < 100; i++) {
            client.send(new Request.SetData("/large" + i, new byte[100_000], -1));
            harness.settle();
        }

        assertEquals("abandon", harness.snapshotCalls.get(1));
        assertTrue(harness.snapshotCalls.get(2).startsWith("begin"));
    }

    @Test
    void writersWaitForTheSecondAttemptNearTheDataLimit() {
        EngineHarness harness = snapshotOnAStalledDisk();
        Client client = harness.session();
        for (int i = 0; !harness.snapshotCalls.contains("commit") && i < 2_000; i++) {
            if (harness.tree.lastZxid() == harness.engine.lastZxid()) {
                client.send(new Request.SetData("/large" + i * 37 % 100, new byte[100_000], -1));
            }
            harness.settle();
            if (i % 20 == 0) { // the disk is slower than the writer
                harness.completeSnapshotBlock();
            }
        }

        assertEquals(
                List.of("begin", "abandon", "begin", "commit"),
                harness.snapshotCalls.stream().map(call -> call.split(" ")[0]).toList());
    }

    @Test
    void writersDoNotWaitForASnapshotWhoseDiskHangs() {
        EngineHarness harness = snapshotOnAStalledDisk();
        Client client = harness.session();
        for (int i = 0; i < 100; i++) {
            client.send(new Request.SetData("/large" + i, new byte[100_000], -1));
            harness.settle();
        }
        long paused = harness.tree.lastZxid();
        assertTrue(paused < harness.engine.lastZxid());

        harness.at(6_000);
        harness.settle();

        assertTrue(harness.tree.lastZxid() > paused);
    }

    @Test
    void oneTransactionThatTouchesEveryZnodeEndsTheCaptureAtOnce() {
        DataTree tree = new DataTree();
        List<Txn.Body> touches = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Txn.Body create = new Txn.Create("/n" + i, new byte[100_000], Acl.OPEN, NodeKind.PERSISTENT, i + 1, 0);
            tree.apply(new Txn(i + 1, 0, 0, 0, create), TreeListener.NONE);
            touches.add(new Txn.Create("/n" + i + "/child", null, Acl.OPEN, NodeKind.PERSISTENT, 1, 0));
        }
        SnapshotCapture capture = tree.beginCapture();
        capture.limitTo(tree.dataSize() + 1_000_000);

        tree.apply(new Txn(101, 0, 0, 0, new Txn.Multi(touches)), TreeListener.NONE);

        assertTrue(capture.hasOverflowed());
        assertTrue(capture.backlogBytes() < 1_500_000);
    }

    /** {@return a member at its data limit, whose disk has stalled in the middle of a snapshot} */
    private static EngineHarness snapshotOnAStalledDisk() {
        EngineHarness harness = every(0);
        Client client = harness.session();
        for (int i = 0; i < 100; i++) {
            client.send(new Request.Create(
                    OpCode.CREATE, "/large" + i, new byte[100_000], Acl.OPEN, CreateMode.PERSISTENT.flag(), -1));
            harness.settle();
        }
        harness.engine.limitData(harness.tree.dataSize(), zxid -> new DataTree());
        harness.answersBlocks = false;
        harness.engine.inspect().takeSnapshot();
        harness.settle();
        assertEquals(1, harness.snapshotCalls.size());
        return harness;
    }

    private static void write(EngineHarness harness, Client client, int from, int to) {
        for (int i = from; i < to; i++) {
            client.create("/n" + i);
        }
        harness.settle();
    }
}
