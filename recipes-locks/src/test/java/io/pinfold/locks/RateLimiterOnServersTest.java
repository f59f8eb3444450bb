package io.pinfold.locks;

import static io.pinfold.locks.RateFleet.take;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.format.RatePaths;
import io.pinfold.testing.scene.OnServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** The guarantees of the rate limiter, on both servers. */
@OnServers
class RateLimiterOnServersTest extends RecipeScene {
    private static final Duration DAY = Duration.ofDays(1);

    @Test
    void threadsOfTwoClientsGetExactlyTheLimit() throws Exception {
        List<Future<Integer>> shares = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 8; i++) {
                DistributedRateLimiter limiter = DistributedRateLimiter.at(i % 2 == 0 ? client : other, path, 50, DAY);
                shares.add(threads.submit(() -> take(limiter, 20)));
            }
        }

        assertEquals(50, shares.stream().mapToInt(Future::resultNow).sum());
    }

    @Test
    void acquireWaitsUntilThePeriodHasPassed() throws Exception {
        DistributedRateLimiter limiter = DistributedRateLimiter.at(client, path, 2, Duration.ofMillis(200));
        long start = System.nanoTime();

        limiter.acquire(2);
        get(limiter.acquireAsync());

        assertAtLeast(195, System.nanoTime() - start);
    }

    @Test
    void permitsOutliveTheSession() throws Exception {
        DistributedRateLimiter limiter = DistributedRateLimiter.at(client, path, 3, DAY);
        limiter.acquire(2);

        client.close();

        assertEquals(1, take(DistributedRateLimiter.at(other, path, 3, DAY), 3));
    }

    /** The client's timers need the thread that waits. */
    @Test
    void onlyCallbackThreadCanWaitForAPermit() throws Exception {
        try (ExecutorService thread = Executors.newSingleThreadExecutor();
                PinfoldClient single = PinfoldClient.builder("127.0.0.1:" + port)
                        .callbacks(thread)
                        .build()) {
            DistributedRateLimiter limiter = DistributedRateLimiter.at(single, path, 1, Duration.ofMillis(100));
            CompletableFuture<Boolean> served = new CompletableFuture<>();

            Future<Boolean> task = thread.submit(() -> {
                limiter.acquire();
                limiter.acquire();
                return served.complete(limiter.tryAcquire(Duration.ofMinutes(1)));
            });

            try {
                assertTrue(get(served));
            } finally {
                task.cancel(true);
            }
        }
    }

    @Test
    void newZnodesGetTheClientsAcl() throws Exception {
        List<Acl> acl = List.of(new Acl(Acl.ALL, "ip", "127.0.0.0/8"));
        PinfoldClient guarded =
                open(PinfoldClient.builder("127.0.0.1:" + port).acl(_ -> acl).build());

        DistributedRateLimiter.at(guarded, path, 1, DAY).acquire();

        String name = RatePaths.name(RatePaths.directory(path, DAY.toMillis()), "");
        String log = name + "/" + other.children(name).getFirst();
        for (String znode = log; znode.startsWith(path); znode = ZnodePath.parent(znode)) {
            assertEquals(acl, other.getAcl(znode), znode);
        }
        assertFalse(DistributedRateLimiter.at(other, path, 1, DAY).tryAcquire());
    }
}
