package io.pinfold.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.NoAuthException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.scene.OnServers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Stored retry delays on both servers. See also {@code StoredRetryTest}. */
@OnServers
class StoredRetryContractTest extends QueueContract {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final PutOptions KEY = PutOptions.DEFAULT.withKey("doc");
    private static final byte[] ADA = "ada:secret".getBytes(UTF_8);

    @Test
    void itemWaitsWithoutAClaimAndHoldsUpItsKey() throws Exception {
        queue.replace("first", KEY);
        queue.put("second", KEY);

        store(next(queue));

        assertEquals(List.of(), drain(theirs));
        assertEquals(1, theirs.inspect().delayed());
        assertEquals(CancelResult.CANCELLED, theirs.cancelWaiting("doc"));
        assertEquals("second", next(theirs).item());
    }

    @Test
    void retryNowEndsOnlyRetryDelays() throws Exception {
        assertEquals(0, theirs.retryNow());
        assertTrue(other.exists(path + "/items").isEmpty());
        queue.put("reminder", PutOptions.DEFAULT.withDelay(HOUR));
        queue.replace("first", KEY);
        queue.put("second", KEY.withPriority(0));
        Delivery<String> failed = next(queue);
        store(failed);
        CompletableFuture<Delivery<String>> waiting = queue.takeAsync();

        assertEquals(1, theirs.retryNow());

        Delivery<String> again = get(waiting);
        assertEquals(List.of(failed.id(), 2, failed.putAt()), List.of(again.id(), again.count(), again.putAt()));
        assertEquals(0, theirs.retryNow());
        again.ack();
        assertEquals(List.of("second"), drain(queue));
    }

    @Test
    void retryNowSplitsLargeItemsIntoSeveralTransactions() throws Exception {
        for (int i = 0; i < 3; i++) {
            queue.put("x".repeat(500_000));
            store(next(queue));
        }

        assertEquals(3, queue.retryNow());
        assertEquals(3, drain(queue).size());
    }

    @Test
    void protectedItemStaysProtected() throws Exception {
        queue.put("its put creates the directories, which stay open");
        next(queue).ack();
        client.addAuth("digest", ADA);
        on(client, builder -> builder.acl(Acl.CREATOR_ALL)).put("item");
        List<Acl> before = client.getAcl(itemPath());

        store(next(queue));

        assertEquals(1, queue.inspect().delayed());
        assertEquals(before, client.getAcl(itemPath()));
        assertThrows(NoAuthException.class, theirs::retryNow);
        assertEquals(1, queue.retryNow());
        assertEquals(before, client.getAcl(itemPath()));
    }

    /** A copy of the hidden digest would lock everybody out. */
    @Test
    void itemWhoseAclIsHiddenWaitsInTheClient() throws Exception {
        queue.putAll(List.of("protected", "a", "b"));
        Delivery<String> item = next(queue);
        client.addAuth("digest", ADA);
        client.setAcl(ZnodePath.parent(item.path()), List.of(new Acl(Acl.ALL & ~Acl.ADMIN, "auth", "")));

        item.nack(HOUR);
        assertEquals(List.of("a", "b"), drain(queue)); // these round trips follow those of the nack

        assertEquals(CancelResult.HELD, queue.cancel(item.id()));
    }

    @Test
    void openItemDoesNotGetTheAclOfItsConsumer() throws Exception {
        queue.put("item");
        PinfoldClient consumer = open(PinfoldClient.builder("127.0.0.1:" + port)
                .acl(znode -> Acl.CREATOR_ALL)
                .build());
        consumer.addAuth("digest", ADA);

        store(next(on(consumer, builder -> builder)));

        assertEquals(1, queue.inspect().delayed());
        assertEquals(Acl.OPEN, client.getAcl(itemPath()));
    }

    /** The claim ends when the transaction has taken effect, or else after the delay. */
    private static void store(Delivery<String> item) throws Exception {
        item.nack(HOUR);
        get(item.closeAsync());
    }

    private String itemPath() {
        String bucket = path + "/items/0000000000";
        client.sync(bucket);
        List<String> names = client.children(bucket);
        assertEquals(1, names.size(), names::toString);
        return bucket + "/" + names.get(0);
    }
}
