package io.pinfold.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.NodeExistsException;
import io.pinfold.client.CreateOptions;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of a restore does not depend on how many children a znode has had. */
@Tag("slow")
class OldCounterTest extends BackupScene {
    @ParameterizedTest
    @ValueSource(longs = {401, 300_000_000, 1_500_000_000, Integer.MAX_VALUE})
    void counterIsSetInAFewTransactionsAlsoByASecondRun(long count) throws IOException {
        write(count, Acl.OPEN);
        long before = client.create("/before", null).stat().czxid();

        restore();
        restore();

        assertEquals(String.format(Locale.ROOT, "/queue/n-%010d", count), next());
        long transactions = client.create("/after", null).stat().czxid() - before;
        assertTrue(transactions < 20, transactions + " transactions");
    }

    @Test
    void slowCounterAnnouncesTheRemainingTimeAndThenItsProgress() throws InterruptedException {
        client.create("/queue", null);
        SequenceCounter.advance(client, RequestLimit.UNKNOWN, "/queue", 1_000, () -> 0, notice -> fail(notice));
        LongSupplier fiveMillisPerStep =
                () -> 5_000_000 * SequenceCounter.of(client.exists("/queue").orElseThrow());
        List<String> notices = new ArrayList<>();

        SequenceCounter.advance(client, RequestLimit.UNKNOWN, "/queue", 5_000, fiveMillisPerStep, notices::add);

        String beginning = "the sequence counter of /queue has to be advanced step by step: it is at ";
        assertEquals(
                List.of(
                        beginning + "1,400 of 5,000, and the rest takes about 18 s",
                        beginning + "3,800 of 5,000, and the rest takes about 6 s"),
                notices);
    }

    @Test
    void exhaustedCounterStaysExhausted() throws IOException {
        write(5_000_000_000L, Acl.OPEN);

        restore();

        assertThrows(NodeExistsException.class, this::next);
    }

    @Test
    void creatorOfAZnodeNeedsNoRightToAdministerIt() throws IOException {
        write(300_000_000, List.of(new Acl(Acl.ALL & ~Acl.ADMIN, "world", "anyone")));

        restore();

        assertEquals("/queue/n-0300000000", next());
    }

    @Test
    void othersWithoutThatRightAdvanceTheCounterStepByStep() throws IOException {
        List<Acl> acl = List.of(new Acl(Acl.ALL & ~Acl.ADMIN, "world", "anyone"));
        long before = client.create("/queue", null, CreateOptions.PERSISTENT.withAcl(acl))
                .stat()
                .czxid();
        write(20_000, acl);

        restore();

        assertEquals("/queue/n-0000020000", next());
        assertTrue(client.create("/after", null).stat().czxid() - before > 50);
    }

    @Test
    void oneRefusedJumpLeavesNoCounterOfItsBatchBehind() throws IOException {
        List<Acl> acl = List.of(new Acl(Acl.ALL & ~Acl.ADMIN, "world", "anyone"));
        Map<String, Integer> counts =
                new TreeMap<>(Map.of("/q", 5, "/q/a", 365, "/q/b", 900, "/q/c", 7, "/q/d", 2_000));
        client.create("/q", null, CreateOptions.PERSISTENT.withAcl(acl));
        try (BackupWriter writer = new BackupWriter(file(), new BackupHeader("/q", 1, 0))) {
            for (Map.Entry<String, Integer> znode : counts.entrySet()) {
                writer.add(new ZnodeState(
                        znode.getKey(), null, acl, NodeKind.PERSISTENT, 0, 0, 1, 1, 1, 0, 0, znode.getValue(), 0, 0));
            }
            writer.complete();
        }

        restore();

        counts.forEach((path, count) -> {
            assertTrue(SequenceCounter.of(client.get(path).stat()) >= count, path);
            assertEquals(acl, client.getAcl(path), path);
        });
    }

    @Test
    void ordinaryCreationSetsNoCounter() {
        client.create("/queue", null);

        assertEquals(
                "/queue/pinfold-restore=99",
                client.create("/queue/pinfold-restore=99", null).path());
        assertEquals("/queue/n-0000000001", next());
    }

    private void write(long count, List<Acl> acl) throws IOException {
        try (BackupWriter writer = new BackupWriter(file(), new BackupHeader("/queue", 1, 0))) {
            writer.add(new ZnodeState("/queue", null, acl, NodeKind.PERSISTENT, 0, 0, 1, 1, 1, 0, 0, count, 0, 0));
            writer.complete();
        }
    }

    private void restore() {
        Run run = run("restore", file().toString());
        assertEquals(0, run.exitCode(), run.err());
    }

    private String next() {
        return client.create("/queue/n-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                .path();
    }
}
