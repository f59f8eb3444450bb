package io.pinfold.queue;

import static io.pinfold.queue.CancelResult.CANCELLED;
import static io.pinfold.queue.CancelResult.GONE;
import static io.pinfold.queue.CancelResult.HELD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.BadArgumentsException;
import io.pinfold.ClientClosedException;
import io.pinfold.NoAuthException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.testing.scene.OnServers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Replacing by key on both servers. {@link ReplaceInSimulationTest} has the races and the outages. */
@OnServers
class QueueReplaceContractTest extends QueueContract {
    private static final PutOptions NOW = PutOptions.DEFAULT.withKey("doc");
    private static final PutOptions TOMORROW = NOW.withDelay(Duration.ofDays(1));

    @Test
    void lastReplacementWinsAndFollowsTheItemsOfPut() throws Exception {
        queue.replace("old", TOMORROW);
        queue.put("plain", NOW);

        assertFalse(theirs.replace("new", NOW).duplicate());

        assertEquals(List.of("plain", "new"), drain(theirs));
        assertEquals(List.of(), other.children(path + "/dedup"));
    }

    @Test
    void waitingItemKeepsItsDueTime() throws Exception {
        String id = queue.putUnlessWaiting("first", TOMORROW).id();

        assertEquals(new Receipt(id, true), theirs.putUnlessWaiting("second", NOW));

        assertEquals(List.of(), drain(theirs));
    }

    @Test
    void keyIsDeliveredAgainIfItsItemWasBeingHandled() throws Exception {
        queue.replace("first", NOW);
        Delivery<String> held = next(theirs);

        assertFalse(queue.putUnlessWaiting("second", NOW).duplicate());
        assertTrue(queue.putUnlessWaiting("dropped", NOW).duplicate());
        queue.replace("third", NOW);

        assertEquals(Optional.empty(), queue.tryTake());
        held.ack();
        assertEquals(List.of("third"), drain(theirs));
    }

    @Test
    void itemWithoutADeliveryLeftDoesNotCountAsWaiting() throws Exception {
        WorkQueue<String> once = on(other, builder -> builder.maxDeliveries(1));
        queue.replace("first", NOW);
        get(next(once).closeAsync());

        assertFalse(queue.putUnlessWaiting("second", NOW).duplicate());

        assertEquals("second", next(once).item());
    }

    @Test
    void returnedItemIsReplacedTogetherWithItsSuccessor() throws Exception {
        queue.replace("first", NOW);
        Delivery<String> held = next(theirs);
        queue.replace("second", NOW);
        get(held.closeAsync());

        queue.replace("third", NOW);

        assertEquals(List.of("third"), drain(theirs));
    }

    @Test
    void cancellingRemovesAllButTheHeldItem() throws Exception {
        assertEquals(GONE, queue.cancelWaiting("doc"));
        assertTrue(other.exists(path).isEmpty());
        queue.replace("first", NOW);
        Delivery<String> held = next(theirs);
        queue.replace("second", NOW);

        assertEquals(HELD, queue.cancelWaiting("doc"));
        assertEquals(1, queue.size());
        assertEquals(HELD, queue.cancelWaiting("doc"));
        get(held.closeAsync());
        assertEquals(CANCELLED, queue.cancelWaiting("doc"));
        assertEquals(0, queue.size());
        assertEquals(List.of(), other.children(path + "/dedup"));
    }

    @Test
    void onlyTheFirstItemOfAKeyNeedsRoom() throws Exception {
        WorkQueue<String> small = on(client, builder -> builder.maxItems(1));
        small.replace("first", NOW, Duration.ZERO);
        assertRefused(
                OperationTimeoutException.class,
                "is full",
                () -> small.replace("other", NOW.withKey("other"), Duration.ZERO));
        CompletableFuture<Receipt> blocked = small.putAsync("blocked");

        small.replace("second", NOW, Duration.ZERO);
        assertEquals("second", next(theirs).item());
        small.putUnlessWaiting("third", NOW, Duration.ZERO);

        assertEquals(2, small.size());
        assertFalse(blocked.isDone());
    }

    @Test
    void inspectShowsTheHeldItemAndItsSuccessor() throws Exception {
        queue.replace("first", NOW);
        assertEquals(Optional.of("doc"), next(theirs).key());
        queue.replace("second", TOMORROW);

        QueueView view = queue.inspect();

        assertEquals(
                List.of(2, 1, 1),
                List.of(view.size(), view.delayed(), view.claims().size()));
    }

    /** Producers of different releases must agree on these names and digits. */
    @Test
    void storedFormatIsFixedAndNoDedupKeyIsRefused() throws Exception {
        String first = queue.replace("first", NOW).id();
        next(theirs);
        String second = queue.putUnlessWaiting("second", NOW).id();

        assertEquals(new Receipt(first, true), queue.put("a", NOW.withDedupKey("\0pinfold-slot-adoc")));
        assertEquals(new Receipt(second, true), queue.put("b", NOW.withDedupKey("\0pinfold-slot-bdoc")));
        assertEquals(List.of('8', '9'), List.of(first.charAt(19), second.charAt(19)));
    }

    @Test
    void invalidCallsAreRefusedEvenIfAnItemIsWaiting() throws Exception {
        WorkQueue<String> flat = on(client, builder -> builder.curator(CuratorQueueKind.PLAIN, path + "-locks"));
        WorkQueue<String> tiny = on(client, builder -> builder.maxBytes(10));
        queue.replace("waiting", NOW);

        assertRefused(IllegalArgumentException.class, "withKey", () -> queue.replace("a", PutOptions.DEFAULT));
        assertRefused(IllegalArgumentException.class, "withDedupKey", () -> queue.replace("a", NOW.withDedupKey("b")));
        assertRefused(UnsupportedOperationException.class, "Curator", () -> flat.putUnlessWaiting("a", NOW));
        assertRefused(UnsupportedOperationException.class, "Curator", () -> flat.cancelWaiting("doc"));
        assertRefused(BadArgumentsException.class, "maxBytes", () -> tiny.putUnlessWaiting("a", NOW));
        queue.close();
        assertRefused(ClientClosedException.class, "closed", () -> queue.putUnlessWaiting("a", NOW));
    }

    @Test
    void missingPermissionIsReportedAndChangesNothing() throws Exception {
        queue.replace("old", NOW);
        other.setAcl(path + "/dedup", List.of(new Acl(Acl.ALL & ~Acl.DELETE, "world", "anyone")));

        assertThrows(NoAuthException.class, () -> queue.replace("new", NOW));
        assertThrows(NoAuthException.class, () -> queue.cancelWaiting("doc"));

        other.setAcl(path + "/dedup", Acl.OPEN);
        other.setAcl(
                path + "/dedup/" + other.children(path + "/dedup").get(0),
                List.of(new Acl(Acl.ADMIN, "world", "anyone")));
        assertThrows(NoAuthException.class, () -> queue.putUnlessWaiting("new", NOW));
        assertThrows(NoAuthException.class, () -> queue.cancelWaiting("doc"));
        assertEquals(List.of("old"), drain(theirs));
    }

    @Test
    void znodesThatWereDeletedByHandAreRepaired() throws Exception {
        queue.replace("first", NOW);
        Delivery<String> held = next(theirs);
        queue.replace("deleted", NOW);
        held.ack();
        other.deleteRecursively(path + "/items");

        assertEquals(GONE, queue.cancelWaiting("doc"));
        queue.putUnlessWaiting("second", NOW, SOON);
        assertEquals(List.of("second"), drain(theirs));

        other.delete(path + "/dedup");
        queue.replace("third", NOW, SOON);
        other.deleteRecursively(path + "/producers");
        assertEquals(CANCELLED, queue.cancelWaiting("doc"));
    }

    @Test
    void replacementsLeaveNoBucketsAndProducersBehind() throws Exception {
        WorkQueue<String> small = on(client, builder -> builder.bucketSize(2));
        for (int i = 0; i < 7; i++) {
            small.replace("reminder", TOMORROW);
        }
        small.close();

        awaitChildren(path + "/items", 1);
        awaitChildren(path + "/producers", 0);
    }

    private static void assertRefused(Class<? extends Exception> type, String hint, Executable call) {
        String message = assertThrows(type, call).getMessage();
        assertTrue(message.contains(hint), message);
    }
}
