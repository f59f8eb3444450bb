package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.engine.stats.RecentChanges;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Limit;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules by which a client that comes back learns what it missed (setWatches, setWatches2). */
class RestoredWatchesTest {
    private final EngineHarness harness = new EngineHarness();
    private Client writer;
    private Client returning;

    @BeforeEach
    void connect() {
        writer = harness.session();
        returning = harness.session();
    }

    private long write(Request request) {
        writer.send(request);
        harness.settle();
        return harness.tree.lastZxid();
    }

    private long create(String path) {
        writer.create(path);
        harness.settle();
        return harness.tree.lastZxid();
    }

    private List<String> restore(long seen, List<String> data, List<String> exist, List<String> child) {
        returning.send(-8, new Request.SetWatches(seen, data, exist, child));
        harness.settle();
        return returning.received();
    }

    @Test
    void dataWatchReportsADeletion() {
        long seen = create("/a");
        write(new Request.Delete("/a", -1));

        assertEquals(List.of("event NODE_DELETED /a", "-8 0"), restore(seen, List.of("/a"), List.of(), List.of()));
    }

    @Test
    void dataWatchReportsAChange() {
        long seen = create("/a");
        write(new Request.SetData("/a", null, -1));

        assertEquals(List.of("event NODE_DATA_CHANGED /a", "-8 0"), restore(seen, List.of("/a"), List.of(), List.of()));
    }

    @Test
    void dataWatchWithoutAChangeIsSetAgain() {
        long seen = create("/a");
        assertEquals(List.of("-8 0"), restore(seen, List.of("/a"), List.of(), List.of()));

        write(new Request.SetData("/a", null, -1));

        assertEquals(List.of("event NODE_DATA_CHANGED /a"), returning.received());
    }

    @Test
    void existsWatchReportsACreation() {
        long seen = harness.tree.lastZxid();
        create("/a");

        assertEquals(List.of("event NODE_CREATED /a", "-8 0"), restore(seen, List.of(), List.of("/a"), List.of()));
    }

    @Test
    void existsWatchOnAMissingZnodeIsSetAgain() {
        assertEquals(List.of("-8 0"), restore(harness.tree.lastZxid(), List.of(), List.of("/a"), List.of()));

        create("/a");

        assertEquals(List.of("event NODE_CREATED /a"), returning.received());
    }

    @Test
    void childWatchReportsCreatedAndDeletedChildren() {
        long seen = create("/a");
        create("/a/b");

        assertEquals(
                List.of("event NODE_CHILDREN_CHANGED /a", "-8 0"), restore(seen, List.of(), List.of(), List.of("/a")));
        long later = harness.tree.lastZxid();
        write(new Request.Delete("/a/b", -1));
        assertEquals(
                List.of("event NODE_CHILDREN_CHANGED /a", "-8 0"), restore(later, List.of(), List.of(), List.of("/a")));
    }

    @Test
    void childWatchWithoutAChangeIsSetAgain() {
        create("/a");
        long seen = create("/a/b");
        assertEquals(List.of("-8 0"), restore(seen, List.of(), List.of(), List.of("/a")));

        create("/a/c");

        assertEquals(List.of("event NODE_CHILDREN_CHANGED /a"), returning.received());
    }

    @Test
    void childWatchReportsADeletion() {
        long seen = create("/a");
        write(new Request.Delete("/a", -1));

        assertEquals(List.of("event NODE_DELETED /a", "-8 0"), restore(seen, List.of(), List.of(), List.of("/a")));
    }

    @Test
    void persistentWatchesAreSetAgainAndReportNoMissedChange() {
        long seen = create("/a");
        create("/a/b");
        returning.send(
                -8,
                new Request.SetWatches(
                        OpCode.SET_WATCHES2, seen, List.of(), List.of(), List.of(), List.of("/a"), List.of("/")));
        harness.settle();
        assertEquals(List.of("-8 0"), returning.received());

        create("/a/c");

        assertEquals(List.of("event NODE_CREATED /a/c", "event NODE_CHILDREN_CHANGED /a"), returning.received());
    }

    @Test
    void eachEventHasItsOwnTypePathAndZxidAndAMissedOneHasNoZxid() {
        create("/a");
        create("/b");
        returning.send(new Request.AddWatch("/", 1));
        Request setA = new Request.SetData("/a", null, -1);

        long first = write(setA);
        long second = write(
                new Request.Multi(List.of(setA, new Request.SetData("/b", null, -1), new Request.Delete("/b", -1))));

        assertEquals(
                List.of(
                        "1 0",
                        "event NODE_DATA_CHANGED /a",
                        "event NODE_DATA_CHANGED /a",
                        "event NODE_DATA_CHANGED /b",
                        "event NODE_DELETED /b",
                        "event NODE_DELETED /b",
                        "-8 0"),
                restore(first, List.of("/b"), List.of(), List.of()));
        assertEquals(List.of(first, second, second, second, -1L), returning.eventZxids);
    }

    @Test
    void operatorsSeeEveryKindOfChange() {
        RecentChanges recent = harness.engine.inspect().recentChanges();
        recent.take(); // starts the recording

        create("/a");
        write(new Request.SetData("/a", null, -1));
        write(new Request.SetAcl("/a", Acl.READ_ONLY, -1));
        write(new Request.Delete("/a", -1));

        assertEquals(
                List.of("CREATED /a", "DATA_CHANGED /a", "ACL_CHANGED /a", "DELETED /a"),
                recent.take().changes().stream()
                        .map(change -> change.type() + " " + change.path())
                        .toList());
    }

    @Test
    void persistentWatchOfAnUnknownModeIsRefused() {
        returning.send(new Request.AddWatch("/", 2));

        create("/a");

        assertEquals(List.of("1 -5"), returning.received());
    }

    @Test
    void watchesEndWithTheirConnection() {
        returning.send(new Request.Exists("/a", true));
        harness.settle();
        returning.received();
        returning.disconnect();

        create("/a");

        assertEquals(List.of(), returning.received());
    }

    private static EngineHarness withManyWatches() {
        EngineOptions large = new EngineOptions(
                1,
                new byte[32],
                1000,
                2000,
                20_000,
                1000,
                10,
                1 << 20,
                1 << 24,
                70_000,
                0,
                Policy.DEFAULT,
                Integer.MAX_VALUE,
                TurnLimits.DEFAULT);
        return new EngineHarness(new DataTree(), 1, large);
    }

    private static Request many() {
        List<String> paths = IntStream.range(0, 60_000).mapToObj(i -> "/" + i).toList();
        return new Request.SetWatches(0, List.of(), paths, List.of());
    }

    @Test
    void manyWatchesEndWithTheirConnectionInSteps() {
        EngineHarness large = withManyWatches();
        Client other = large.session();
        Client client = large.session();
        client.send(many());
        other.send(new Request.Exists("/1", true));
        large.settle();

        client.disconnect();
        List<Integer> left = new ArrayList<>();
        for (int turn = 0; turn < 7; turn++) {
            left.add(large.engine.inspect().watches());
            large.engine.endOfTurn();
        }
        assertEquals(List.of(50_001, 50_001, 40_001, 30_001, 20_001, 10_001, 1), left);

        other.create("/1");
        large.settle();
        assertEquals(List.of("1 -101", "event NODE_CREATED /1", "2 0"), other.received());
    }

    @Test
    void closedConnectionWithManyWatchesIsToldOfNothing() {
        EngineHarness large = withManyWatches();
        Client other = large.session();
        Client client = large.session();
        client.send(many());
        large.settle();
        client.received();

        client.disconnect();
        assertEquals(List.of(), large.engine.inspect().watchers("/59999", 10));
        other.create("/59999");
        large.settle();
        assertEquals(List.of(), client.received());
        assertEquals(0, large.engine.inspect().watches());
    }

    @Test
    void reconnectedClientGetsTheShareOfItsOldConnection() {
        EngineHarness large = withManyWatches();
        Client client = large.session();
        Client again = large.session();
        client.send(many());
        large.settle();

        client.disconnect();
        again.send(many());
        large.settle();

        assertEquals(List.of("1 0"), again.received());
        assertEquals(60_000, large.engine.inspect().watches());
    }

    @Test
    void removedWatchSendsNoEventAndCannotBeRemovedTwice() {
        returning.send(new Request.Exists("/a", true));
        returning.send(new Request.RemoveWatches("/a", 2));
        returning.send(new Request.RemoveWatches("/a", 2));
        returning.send(new Request.CheckWatches("/a", 3));
        returning.send(new Request.CheckWatches("/a", 9));
        harness.settle();

        create("/a");

        assertEquals(List.of("1 -101", "2 0", "3 -121", "4 -121", "5 -5"), returning.received());
    }

    @Test
    void watchAboveTheLimitIsRefused() {
        for (int i = 0; i < 100; i++) {
            returning.send(new Request.Exists("/w" + i, true));
        }
        harness.settle();
        returning.received();

        returning.send(new Request.Exists("/more", true));
        returning.send(new Request.Exists("/more", false));
        returning.send(new Request.AddWatch("/more", 0));
        harness.settle();

        assertEquals(List.of("101 -7", "102 -101", "103 -7"), returning.received());
        assertEquals(2, harness.engine.inspect().use(Limit.WATCHES).rejections());
    }

    @Test
    void connectionWithFewWatchesUsesAReserveAboveTheLimit() {
        for (int i = 0; i < 100; i++) {
            returning.send(new Request.Exists("/w" + i, true));
        }
        harness.settle();
        Client waiter = harness.session();

        for (int i = 0; i < 7; i++) {
            waiter.send(new Request.Exists("/lock" + i, true));
        }
        harness.settle();

        assertEquals(List.of("1 -101", "2 -101", "3 -101", "4 -101", "5 -101", "6 -101", "7 -7"), waiter.received());
    }

    @Test
    void restoredWatchesOfEveryKindCountAndEachPathCountsOnce() {
        List<String> paths = IntStream.range(0, 100).mapToObj(i -> "/n" + i).toList();

        assertEquals(List.of("-8 -7"), restore(0, List.of(), paths, List.of("/")));
        assertEquals(List.of("event NODE_DELETED /n0", "-8 0"), restore(0, List.of(), paths, paths.subList(0, 1)));
    }

    @Test
    void restoringTooManyWatchesSetsNone() {
        Client client = harness.session();
        List<String> paths = IntStream.range(0, 99).mapToObj(i -> "/n" + i).toList();
        client.send(new Request.SetWatches(
                OpCode.SET_WATCHES2, 0, List.of(), paths, List.of(), List.of("/p"), List.of("/q")));
        client.send(new Request.SetWatches(0, List.of("/1", "/2"), paths, List.of()));
        harness.settle();

        assertEquals(List.of("1 -7", "2 -7"), client.received());
        assertTrue(harness.engine.describe().contains(" watches=0 "), harness.engine.describe());

        client.send(
                new Request.SetWatches(OpCode.SET_WATCHES2, 0, List.of(), paths, List.of(), List.of("/p"), List.of()));
        harness.settle();
        assertEquals(List.of("3 0"), client.received());
        assertTrue(harness.engine.describe().contains(" watches=100 "), harness.engine.describe());
    }
}
