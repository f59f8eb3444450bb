package io.pinfold.client.session;

import static io.pinfold.client.session.SessionHarness.T;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ErrorCode;
import io.pinfold.client.session.WatchRequest.Kind;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Watches after replies, lost connections and ended sessions. */
class WatchesTest {
    private final List<String> events = new ArrayList<>();
    private final WatchTarget one = (type, path, zxid) -> events.add("one " + type + " " + path);
    private final WatchTarget two = (type, path, zxid) -> events.add("two " + type + " " + path);
    private int xid = 1;

    private SessionHarness harness = SessionHarness.attached(2);

    private void watch(Kind kind, String path, WatchTarget target, int err) {
        harness.submit(TestCall.get(path).watching(kind, target));
        harness.reply(xid++, err);
        harness.seen.clear();
    }

    private void reattach() {
        harness.breakConnection();
        if (!harness.open) {
            harness.pass(25 * SessionHarness.MILLI);
        }
        harness.attach();
    }

    @Test
    void watchesAreRenewedBeforeNewCallsWithTheLastZxid() {
        watch(Kind.DATA, "/data", one, 0);
        watch(Kind.EXISTS, "/here", one, 0);
        watch(Kind.EXISTS, "/absent", one, -101);
        watch(Kind.CHILDREN, "/children", one, 0);
        harness.breakConnection();
        harness.submit(TestCall.get("/new"));
        harness.attach();

        assertEquals(
                new Request.SetWatches(104, List.of("/data", "/here"), List.of("/absent"), List.of("/children")),
                harness.nextRequest(-8));
        assertEquals(new Request.GetData("/new", false), harness.nextRequest(5));
    }

    @Test
    void persistentWatchesAreRenewedAndGetAResyncEvent() {
        watch(Kind.PERSISTENT, "/p", one, 0);
        watch(Kind.RECURSIVE, "/r", two, -101);
        reattach();
        assertEquals(
                new Request.SetWatches(
                        OpCode.SET_WATCHES2, 102, List.of(), List.of(), List.of(), List.of("/p"), List.of("/r")),
                harness.nextRequest(-8));
        assertEquals(List.of(), events);

        harness.reply(-8, 0);

        assertEquals(List.of("one RESYNC /p", "two RESYNC /r"), events);
    }

    @Test
    void missedEventsArriveOnTheNewConnection() {
        watch(Kind.DATA, "/data", one, 0);
        reattach();

        harness.event(3, "/data");
        harness.reply(-8, 0);
        harness.event(3, "/data");

        assertEquals(List.of("one NODE_DATA_CHANGED /data"), events);
    }

    @Test
    void watchOfACallThatWasLostIsNotRenewed() {
        harness.submit(TestCall.get("/data").watching(Kind.DATA, one));
        harness.seen.clear();

        reattach();

        assertTrue(harness.seen.isEmpty());
    }

    @Test
    void readThatFailedSetsNoWatch() {
        watch(Kind.DATA, "/data", one, -101);
        watch(Kind.CHILDREN, "/data", one, -101);
        watch(Kind.EXISTS, "/secret", one, -102);

        reattach();

        assertTrue(harness.seen.isEmpty());
    }

    @Test
    void cancelledCallGetsNoEvents() {
        TestCall call = TestCall.get("/data").watching(Kind.DATA, one);
        harness.submit(call);
        call.cancelled = true;

        harness.reply(xid++, 0);
        harness.event(3, "/data");

        assertEquals(List.of(), events);
    }

    @Test
    void largeSetsOfWatchesAreRenewedInBatchesThatAServerAccepts() {
        String longName = "x".repeat(1000);
        int count = 500;
        for (int i = 0; i < count; i++) {
            watch(i % 2 == 0 ? Kind.DATA : Kind.RECURSIVE, "/" + longName + i, one, 0);
        }

        reattach();

        int batches = harness.seen.size();
        assertTrue(batches >= 4, batches + " batches");
        int paths = 0;
        for (SessionHarness.Seen seen : harness.seen) {
            JuteWriter out = new JuteWriter();
            seen.request().write(out);
            assertTrue(out.size() <= (128 << 10) + 64, "a batch of " + out.size() + " bytes");
            if (seen.request() instanceof Request.SetWatches set) {
                paths += set.data().size() + set.persistentRecursive().size();
            }
        }
        assertEquals(count, paths);
        for (int i = 0; i < batches; i++) {
            harness.reply(-8, 0);
        }
        assertEquals(count / 2, events.size());
    }

    @Test
    void endOfTheSessionEndsOneShotWatchesAndKeepsPersistentOnes() {
        watch(Kind.DATA, "/data", one, 0);
        watch(Kind.CHILDREN, "/data", one, 0);
        watch(Kind.PERSISTENT, "/p", two, 0);
        harness.breakConnection();

        harness.refuse();
        assertEquals(List.of("one WATCH_LOST /data"), events);
        harness.attach(99, SessionHarness.TIMEOUT_MILLIS);

        assertEquals(
                new Request.SetWatches(
                        OpCode.SET_WATCHES2, 0, List.of(), List.of(), List.of(), List.of("/p"), List.of()),
                harness.nextRequest(-8));
        harness.reply(-8, 0);
        assertEquals(List.of("one WATCH_LOST /data", "two RESYNC /p"), events);
    }

    @Test
    void closingEndsAllWatches() {
        watch(Kind.DATA, "/data", one, 0);
        watch(Kind.RECURSIVE, "/r", two, 0);

        harness.input(session -> session.close(harness.now, harness.now + T));
        harness.reply(xid, 0);

        assertEquals(List.of("one WATCH_LOST /data", "two WATCH_LOST /r"), events);
    }

    @Test
    void persistentWatchesThatTheServerRefusesAreReportedAsLostOnce() {
        watch(Kind.PERSISTENT, "/p", one, 0);
        reattach();
        harness.seen.clear();

        harness.reply(-8, -6);
        reattach();

        assertEquals(List.of("one WATCH_LOST /p"), events);
        assertTrue(harness.seen.isEmpty());
    }

    @Test
    void watchesOverTheServersLimitAreSetAsSoonAsItAcceptsThem() {
        watch(Kind.DATA, "/data", one, 0);
        watch(Kind.PERSISTENT, "/p", two, 0);
        reattach();
        Request renewal = harness.nextRequest(-8);

        harness.reply(-8, ErrorCode.NO_ROOM.number());
        assertTrue(harness.seen.isEmpty(), "sent again at once");
        harness.pass(T / 4);
        harness.takePings();
        assertEquals(renewal, harness.nextRequest(-8));
        harness.event(3, "/data");
        harness.reply(-8, 0);

        assertEquals(List.of("one NODE_DATA_CHANGED /data", "two RESYNC /p"), events);
    }

    @Test
    void nextServerReportsWhatWasMissedWhileTheOneBeforeRefusedTheWatches() {
        watch(Kind.DATA, "/data", one, 0);
        reattach();
        Request renewal = harness.nextRequest(-8);
        harness.reply(-8, ErrorCode.NO_ROOM.number());
        watch(Kind.DATA, "/data", one, -101); // the client has seen a later zxid now

        reattach();
        assertEquals(renewal, harness.nextRequest(-8));
        harness.reply(-8, 0);
        harness.pass(T / 4);
        harness.takePings();

        assertTrue(harness.seen.isEmpty(), "sent once more");
    }

    @Test
    void nextServerReportsWhatWasMissedIfTheConnectionBreaksBetweenTwoBatches() {
        for (String name : List.of("a", "b")) {
            watch(Kind.DATA, "/" + name.repeat(40_000), one, 0);
        }
        reattach();
        List<Request> batches = List.of(harness.nextRequest(-8), harness.nextRequest(-8));
        harness.reply(-8, 500, 0, out -> {});

        reattach();

        assertTrue(batches.equals(List.of(harness.nextRequest(-8), harness.nextRequest(-8))), "from the same zxid");
    }

    @Test
    void watchIsRemovedFromTheServerOnlyWhenNoOtherTargetNeedsIt() {
        watch(Kind.PERSISTENT, "/p", one, 0);
        watch(Kind.PERSISTENT, "/p", two, 0);
        assertEquals(List.of(), harness.session.removePersistent(new WatchRequest(Kind.PERSISTENT, "/p", one)));
        TestCall third = TestCall.get("/p").watching(Kind.PERSISTENT, one);
        harness.submit(third);

        assertEquals(List.of(), harness.session.removePersistent(new WatchRequest(Kind.PERSISTENT, "/p", two)));
        harness.reply(xid++, 0);

        assertEquals(
                List.of(new Request.RemoveWatches("/p", 3)),
                harness.session.removePersistent(new WatchRequest(Kind.PERSISTENT, "/p", one)));
    }

    /** Apache ZooKeeper 3.6 to 3.8 would replace the persistent watch by the one-shot watch. */
    @Test
    void persistentWatchServesTheOneShotWatchesOnItsZnode() {
        watch(Kind.PERSISTENT, "/p", one, 0);
        harness.submit(
                new TestCall("/p", new Request.Exists("/p", true), new ArrayList<>()).watching(Kind.EXISTS, two));
        assertEquals(new Request.Exists("/p", false), harness.nextRequest(xid));

        assertEquals(List.of(), harness.session.removePersistent(new WatchRequest(Kind.PERSISTENT, "/p", one)));
        harness.reply(xid++, 0);
        harness.event(3, "/p");
        assertEquals(List.of("two NODE_DATA_CHANGED /p"), events);

        assertEquals(List.of(new Request.RemoveWatches("/p", 3)), harness.session.removeLeftOverWatches());
        assertEquals(List.of(), harness.session.removeLeftOverWatches());
    }

    @Test
    void oneShotWatchesAreRemovedFromTheServerByKind() {
        watch(Kind.DATA, "/a", one, 0);
        watch(Kind.EXISTS, "/a", two, 0);
        watch(Kind.CHILDREN, "/a", one, 0);

        assertEquals(List.of(new Request.RemoveWatches("/a", 1)), harness.session.removeOneShot("/a", one));
        assertEquals(List.of(new Request.RemoveWatches("/a", 2)), harness.session.removeOneShot("/a", two));
        assertEquals(List.of(), harness.session.removeOneShot("/a", two));
        harness.event(2, "/a");
        assertEquals(List.of(), events);
    }

    @Test
    void eventsOfUnknownTypesAreIgnored() {
        watch(Kind.DATA, "/data", one, 0);

        harness.event(77, "/data");

        assertEquals(List.of(), events);
        assertEquals(List.of(), harness.news);
    }
}
