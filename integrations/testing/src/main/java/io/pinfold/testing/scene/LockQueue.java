package io.pinfold.testing.scene;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Contention;
import io.pinfold.framework.Lease;
import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.PlaceTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * A lock with more waiters than a partial listing shows. Neighbours belong to different clients, and between them are
 * persistent znodes that are named like waiters, with any sequence. Confined to one thread.
 */
public final class LockQueue {
    private static final PlaceNames NAMES = new PlaceNames("lock-");
    private static final int CONTENDERS = 30;

    private final List<Contention> contenders = new ArrayList<>();

    /**
     * Lets the contenders queue.
     *
     * @param path the lock, which must not exist
     * @param clients at least two clients, which take turns
     */
    public LockQueue(String path, List<PinfoldClient> clients) {
        Random random = new Random(1);
        clients.get(0).create(path, new byte[0]);
        for (int i = 0; i < CONTENDERS; i++) {
            PinfoldClient client = clients.get(i % clients.size());
            int lookAlikes = i == CONTENDERS / 2 ? 9 : random.nextInt(2);
            for (int n = 0; n < lookAlikes; n++) {
                String sequence = String.format(Locale.ROOT, "%010d", random.nextInt(2 * CONTENDERS));
                client.create(path + "/" + NAMES.request("copy-" + i + "-" + n) + sequence, new byte[0]);
            }
            Contention contender = Contention.enter(client, PlaceTerms.exclusive(path, NAMES));
            CompletableFuture<Object> ranked = contender.result().thenApply(lease -> lease);
            contender.onQueued(() -> ranked.complete(contender));
            ranked.join();
            contenders.add(contender);
        }
    }

    /**
     * Checks that the contenders get the lock one at a time and in order, while some in the middle give up.
     *
     * @throws InterruptedException if the thread is interrupted
     */
    public void assertServedInOrder() throws InterruptedException {
        long lastToken = 0;
        while (!contenders.isEmpty()) {
            try (Lease lease = contenders.remove(0).await().orElseThrow()) {
                assertTrue(lease.fencingToken() > lastToken, "The fencing tokens must increase");
                lastToken = lease.fencingToken();
                if (contenders.size() % 3 == 2) {
                    Contention impatient = contenders.remove(contenders.size() / 2);
                    assertFalse(impatient.result().isDone(), "The lock has two holders");
                    impatient.withdraw();
                    impatient.deleted().join();
                }
                assertFalse(
                        contenders.stream().anyMatch(waiter -> waiter.result().isDone()), "The lock has two holders");
            }
        }
    }
}
