package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.server.tree.Txn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queues that come back while their producers go on. The log shows which numbers a producer could get after each transaction. */
@Tag("slow")
class SequenceNumbersTest extends BackupScene {
    private static final String QUEUE = "/queue";
    private static final int ITEMS = 1_500;

    /** {@return the lowest number of a new item at any moment since the queue was created for the last time} */
    private long lowestNumber() throws IOException {
        long[] lowest = {Long.MAX_VALUE};
        long[] created = {0};
        boolean[] isOpen = {false};
        DataDirectory.read(data(), storage -> {
            DataDirectory.forEachTransaction(storage, 0, storage.lastZxid(), txn -> {
                for (Txn.Body change : DataDirectory.changes(txn)) {
                    if (change instanceof Txn.Create create && create.path().equals(QUEUE)) {
                        lowest[0] = Long.MAX_VALUE;
                        created[0] = 0;
                        isOpen[0] = maySomebodyCreate(create.acl());
                    } else if (change instanceof Txn.Create create
                            && ZnodePath.parent(create.path()).equals(QUEUE)) {
                        created[0] = create.parentCreated();
                    } else if (change instanceof Txn.SetAcl set && set.path().equals(QUEUE)) {
                        isOpen[0] = maySomebodyCreate(set.acl());
                    }
                }
                lowest[0] = isOpen[0] ? Math.min(lowest[0], created[0]) : lowest[0];
            });
            return true;
        });
        return lowest[0];
    }

    private static boolean maySomebodyCreate(List<Acl> acl) {
        return acl.stream()
                .anyMatch(entry -> entry.scheme().equals("world") && (entry.permissions() & Acl.CREATE) != 0);
    }

    private void createAndDeleteQueue(int items) {
        client.create(QUEUE, new byte[0]);
        for (int i = 0; i < items; i += 500) {
            List<Op> ops = new ArrayList<>();
            for (int j = i; j < Math.min(i + 500, items); j++) {
                ops.add(Op.create(QUEUE + "/item-", new byte[0], CreateMode.PERSISTENT_SEQUENTIAL));
            }
            client.multi(ops);
        }
        List<Op> ops = client.children(QUEUE).stream()
                .map(name -> Op.delete(ZnodePath.child(QUEUE, name)))
                .collect(Collectors.toCollection(ArrayList::new));
        ops.add(Op.delete(QUEUE));
        client.multi(ops);
    }

    private void assertNoNumberCanBeGivenTwice(int items) throws IOException {
        createAndDeleteQueue(items);

        Run undo = run("undo", QUEUE, "--data", data().toString());

        assertEquals(0, undo.exitCode(), undo.err());
        assertEquals(items, client.children(QUEUE).size());
        assertEquals(Acl.OPEN, client.getAcl(QUEUE));
        assertTrue(lowestNumber() >= items, "a producer could get the number " + lowestNumber());
    }

    @Test
    void producerGetsNoNumberTwiceWhenAShortQueueComesBack() throws IOException {
        assertNoNumberCanBeGivenTwice(100);
    }

    @Test
    void producerGetsNoNumberTwiceWhenALongQueueComesBack() throws IOException {
        assertNoNumberCanBeGivenTwice(ITEMS);
    }

    @Test
    void countersOfManyJobsAreRestoredInOneTransaction() {
        List<String> jobs = IntStream.range(0, 100).mapToObj(i -> "/jobs/" + i).toList();
        List<Op> ops = new ArrayList<>(List.of(Op.create("/jobs", new byte[0])));
        for (String job : jobs) {
            ops.add(Op.create(job, new byte[0]));
            ops.addAll(SequenceCounter.jump(job, job.endsWith("0") ? 5_000 : 365));
        }
        client.multi(ops);
        client.deleteRecursively("/jobs");

        Run undo = run("undo", "/jobs", "--data", data().toString());

        assertEquals(0, undo.exitCode(), undo.err());
        for (String job : jobs) {
            Stat stat = client.get(job).stat();
            assertEquals(client.get("/jobs").stat().czxid(), stat.czxid(), job);
            assertTrue(SequenceCounter.of(stat) >= (job.endsWith("0") ? 5_000 : 365), job);
        }
    }

    @Test
    void restoreContinuesIfAFormerOneBrokeOffBeforeTheCounterWasRight() {
        createAndDeleteQueue(ITEMS);
        client.create(QUEUE, new byte[0]);
        client.addAuth("digest", "app:pw".getBytes(UTF_8));
        client.setAcl(QUEUE, InterimAcl.whileCreated(Acl.OPEN));

        Run undo = run("undo", QUEUE, "--data", data().toString(), "--identity", "digest:app:pw");

        assertEquals(0, undo.exitCode(), undo.err());
        assertEquals(Acl.OPEN, client.getAcl(QUEUE));
        assertTrue(client.create(QUEUE + "/item-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                        .path()
                        .compareTo(String.format(QUEUE + "/item-%010d", ITEMS))
                >= 0);
    }
}
