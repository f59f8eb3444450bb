package io.pinfold.sample;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.sample.Deployment.Instance;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.junit.Share;
import io.pinfold.testing.kit.LiveEnsemble;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** Two instances take orders through a rolling restart, {@code kill -9} and the failure of the ensemble's leader. */
@Tag("long")
@PinfoldTest(members = 3, share = Share.PER_METHOD)
@Timeout(900)
class OrdersUnderLoadTest {
    private static final List<String> PRODUCTS = List.of("tea", "coffee");
    private static final int STOCK = 1_000_000;
    private static final int CUSTOMERS = 4;
    private static final int ORDERS_PER_STEP = Integer.getInteger("pinfold.orders", 100);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final List<Instance> instances = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> sold = new ConcurrentHashMap<>();
    private final AtomicInteger placed = new AtomicInteger();
    private final AtomicInteger repeated = new AtomicInteger();
    /** Limits the orders of a step, so that a slow start of an instance does not lead to ever more of them. */
    private final Semaphore allowed = new Semaphore(0);

    private volatile boolean done;

    private interface Fault {
        void inject() throws Exception;
    }

    @Test
    void totalsAreExact(LiveEnsemble ensemble, @TempDir Path directory) throws Exception {
        takeOrders(ensemble, Database.startH2(), directory);
    }

    @Test
    void totalsAreExactOnPostgreSql(LiveEnsemble ensemble, @TempDir Path directory) throws Exception {
        takeOrders(ensemble, PostgreSql.start(), directory);
    }

    private void takeOrders(LiveEnsemble ensemble, Database database, Path directory) throws Exception {
        try (Deployment deployment = new Deployment(ensemble.connectString(), database, directory)) {
            instances.addAll(List.of(deployment.start(), deployment.start()));
            instances.forEach(deployment::awaitStart);
            List<CompletableFuture<Void>> customers = IntStream.range(0, CUSTOMERS)
                    .mapToObj(id ->
                            CompletableFuture.runAsync(() -> shop(deployment, id), task -> new Thread(task).start()))
                    .toList();
            try {
                underLoad(() -> restart(deployment, 0, false));
                underLoad(() -> restart(deployment, 1, false));
                String log = deployment.log();
                assertFalse(log.contains("has been closed"), "A handler met a closed database");
                // Otherwise, the fencing token would hide a lock that does not cover the commit.
                boolean fenced = log.contains("Another holder") || log.contains("OptimisticLock");
                assertTrue(log.contains("session-expired") || !fenced, "Holders overlapped");
                underLoad(() -> restart(deployment, 0, true)); // the older instance, which leads
                underLoad(() -> ensemble.faults().killLeader());
            } finally {
                done = true;
                allowed.release(CUSTOMERS);
            }
            customers.forEach(CompletableFuture::join);

            assertTotals(deployment.database());
            System.out.println(placed + " orders, " + repeated + " repeated requests, sold " + sold);
        }
    }

    private void underLoad(Fault fault) throws Exception {
        int before = placed.get();
        allowed.release(ORDERS_PER_STEP);
        await().atMost(TIMEOUT).until(() -> placed.get() > before + ORDERS_PER_STEP / 4);
        fault.inject();
        await().atMost(TIMEOUT).until(() -> placed.get() == before + ORDERS_PER_STEP);
    }

    private void restart(Deployment deployment, int index, boolean kill) throws IOException, InterruptedException {
        Process old = instances.get(index).process();
        if (kill) {
            old.destroyForcibly();
        } else {
            old.destroy();
        }
        old.waitFor();
        instances.set(index, deployment.start());
        deployment.awaitStart(instances.get(index));
    }

    /** Repeats each order on any instance until one confirms it. */
    private void shop(Deployment deployment, int customer) {
        Random random = new Random(Long.getLong("pinfold.seed", 1) * CUSTOMERS + customer);
        allowed.acquireUninterruptibly();
        for (int number = 0; !done; number++) {
            String product = PRODUCTS.get(random.nextInt(PRODUCTS.size()));
            int units = 1 + random.nextInt(5);
            String request = "orders/" + customer + "-" + number + "?product=" + product + "&units=" + units;
            while (!done
                    && deployment
                                    .send(instances.get(random.nextInt(2)), "PUT", request)
                                    .status()
                            != 200) {
                repeated.incrementAndGet();
            }
            sold.merge(product, units, Integer::sum);
            placed.incrementAndGet();
            allowed.acquireUninterruptibly();
        }
    }

    private void assertTotals(JdbcTemplate database) {
        String shipped = "select count(*) from orders where status = 'SHIPPED'";
        await().atMost(TIMEOUT).until(() -> database.queryForObject(shipped, Integer.class) == placed.get());
        assertEquals(placed.get(), database.queryForObject("select count(*) from orders", Integer.class));
        sold.forEach((product, units) -> {
            assertEquals(
                    STOCK - units,
                    database.queryForObject("select stock from products where name = ?", Integer.class, product));
            assertEquals(
                    units,
                    database.queryForObject("select shipped from totals where product = ?", Integer.class, product));
        });
    }
}
