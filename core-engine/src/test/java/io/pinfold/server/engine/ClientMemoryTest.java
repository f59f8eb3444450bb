package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What clients make a member keep is counted by what it takes on the heap, before it is made. */
class ClientMemoryTest {
    private static final String NO_ROOM = " " + ErrorCode.NO_ROOM.number();

    private final EngineHarness harness = new EngineHarness();
    private final Client client = harness.session();

    @Test
    void watchOnAVeryLongPathCountsAsManyWatches() {
        String path = "/" + "x".repeat(10_000);

        client.send(new Request.Exists(path, true));
        client.send(new Request.AddWatch(path, 1));
        client.send(new Request.SetWatches(0, List.of(), List.of(path), List.of()));
        client.send(new Request.Exists("/short", true));
        harness.settle();

        assertEquals(List.of("1" + NO_ROOM, "2" + NO_ROOM, "3" + NO_ROOM, "4 -101"), client.received());
    }

    @Test
    void endedWatchOnALongPathFreesItsMemory() {
        for (String path : List.of("/a" + "x".repeat(7_000), "/b" + "x".repeat(7_000))) {
            client.send(new Request.Exists(path, true));
            client.send(new Request.RemoveWatches(path, 3));
        }
        harness.settle();

        assertEquals(List.of("1 -101", "2 0", "3 -101", "4 0"), client.received());
    }

    @Test
    void batchOfReadsIsLimitedByTheNamesThatItLists() {
        client.create("/" + "x".repeat(20_000));
        client.send(new Request.MultiRead(Collections.nCopies(100, new Request.GetChildren("/", false))));
        client.send(new Request.MultiRead(Collections.nCopies(10, new Request.GetChildren("/", false))));
        harness.settle();

        assertEquals(List.of("1 0", "2" + NO_ROOM, "3 0"), client.received());
    }

    @Test
    @Tag("slow")
    void longListTakesNoMoreMemoryThanItNeeds() {
        int flag = CreateMode.PERSISTENT.flag();
        String name = "x".repeat(100);
        client.send(new Request.Multi(IntStream.range(10_000, 17_000)
                .<Request>mapToObj(
                        i -> new Request.Create(OpCode.CREATE, "/" + name + i, new byte[0], Acl.OPEN, flag, -1))
                .toList()));
        harness.settle();
        client.largestBuffer = 0;

        client.send(new Request.GetChildren("/", false));
        harness.settle();

        assertTrue(client.largestBuffer < 7_000 * 110 + 1_000, "a buffer of " + client.largestBuffer);
    }

    @Test
    void requestWithManySmallPartsPausesItsConnection() {
        Client other = harness.session();
        client.send(new Request.Multi(Collections.nCopies(10_000, new Request.Check("/", -1))));

        assertFalse(client.reading);
        assertFalse(harness.engine.takes(other.connection));
        harness.settle();
        assertTrue(client.reading);
        assertTrue(harness.engine.takes(other.connection));
    }

    @Test
    void memoryOfIdentitiesIsCountedWhileTheClientIsConnected() {
        for (String user : List.of("bob", "x".repeat(900))) {
            client.send(new Request.Auth(0, "digest", (user + ":secret").getBytes(StandardCharsets.UTF_8)));
        }

        assertTrue(client.kept > 900 && client.kept < 1200, "kept " + client.kept);
    }
}
