package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.ForwardingLease;
import io.pinfold.framework.Lease;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.lease.LeasedWork;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** A consumer that shuts down finishes the items that it has begun, and returns the others without a delivery. */
class QueueShutdownTest {
    private static final int ORDERS = 200;

    private final List<String> begun = new ArrayList<>();

    /** Charges orders and passes them on to a second queue. */
    private final class Service {
        private final PinfoldClient client;
        private final WorkQueue<String> orders;
        private final WorkQueue<String> shipments;
        private final Consumption workers;

        Service(SimulatedEnsemble ensemble, String name, Random random) {
            client = ensemble.client(name);
            orders = orders(client);
            shipments = shipments(client);
            workers = orders.consume(
                    1 + random.nextInt(3), task -> ensemble.start(client, "handler", task::run), order -> {
                        begun.add(order.item());
                        ensemble.advance(Duration.ofMillis(random.nextInt(5)));
                        shipments.put(order.item());
                    });
        }

        void shutDown(int way) {
            if (way == 0) {
                workers.close();
                shipments.close();
                orders.close();
            } else if (way == 1) {
                orders.close();
                shipments.close();
            }
            client.close();
        }
    }

    /** An interrupt, a refused put or a claim that counts as a delivery would each cause a dead letter. */
    @SimulatedTest(members = 1, seeds = 5)
    @Tag("slow")
    void rollingRestartsRunEveryItemExactlyOnce(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Random random = new Random(ensemble.seed());
        WorkQueue<String> orders = orders(client);
        List<String> all =
                IntStream.range(0, ORDERS).mapToObj(Integer::toString).sorted().toList();
        orders.putAll(all);

        Service previous = new Service(ensemble, "first", random);
        int restarts = 0;
        for (; orders.size() > 0 && restarts < 1_000; restarts++) {
            Service next = new Service(ensemble, "service-" + restarts, random);
            ensemble.advance(Duration.ofMillis(random.nextInt(40)));
            previous.shutDown(restarts % 3);
            previous = next;
        }

        assertTrue(restarts >= 6, "too few restarts");
        assertEquals(all, begun.stream().sorted().toList());
        assertEquals(0, orders.deadLetters().size());
        assertEquals(ORDERS, shipments(client).size());
    }

    @SimulatedTest(members = 1)
    void closingClientReturnsAnItemThatWaitsForAThread(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        orders(client).put("42");
        PinfoldClient service = ensemble.client("service");
        List<Runnable> tasks = new ArrayList<>();
        orders(service).consume(1, tasks::add, order -> begun.add(order.item()));
        ensemble.until(() -> !tasks.isEmpty());

        assertClosesPromptly(ensemble, service);

        assertEquals(1, orders(client).tryTake().orElseThrow().count());
        assertEquals(List.of(), begun);
    }

    @SimulatedTest(members = 1)
    void closingClientDoesNotWaitForACallerThatHasAnItemOrWantsOne(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        orders(client).put("42");
        PinfoldClient service = ensemble.client("service");
        WorkQueue<String> orders = orders(service);
        orders.take();
        var next = orders.takeAsync();

        assertClosesPromptly(ensemble, service);

        assertThrows(ClientClosedException.class, () -> ensemble.await(next));
    }

    @SimulatedTest(members = 1)
    void workersReportThatTheApplicationHasClosedTheirClient(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Consumption workers = orders(client).consume(2, order -> {});
        ensemble.advance(Duration.ofSeconds(1));

        client.close();

        ensemble.until(workers::isClosed);
        assertTrue(workers.failure().orElseThrow() instanceof ClientClosedException);
        ensemble.await(workers.closeAsync());
    }

    @SimulatedTest(members = 1)
    void workThatWaitsForIdleWorkersFinishesBeforeTheClientStops(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Consumption workers = orders(client).consume(2, order -> {});
        shipments(client).put("batch");
        Consumption supervisor = shipments(client)
                .consume(1, task -> ensemble.start(client, "handler", task::run), batch -> {
                    begun.add(batch.item());
                    ensemble.until(workers::isClosed);
                    client.create("/checkpoint", new byte[0]);
                });
        ensemble.until(() -> !begun.isEmpty());

        client.close();

        assertTrue(ensemble.read("/checkpoint").isPresent());
        ensemble.await(supervisor.closeAsync());
    }

    @SimulatedTest(members = 1)
    void takeThatWaitsInTheGracePeriodFailsOnlyWhenTheClientStops(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        var next = orders(client).takeAsync();
        for (Phase phase : List.of(Phase.GRACE, Phase.FINISHING)) {
            LeaseRunner.shutdown(client.runtime()).advanceTo(phase);
            ensemble.advance(Duration.ofSeconds(1));
            assertFalse(next.isDone());
        }

        client.close();

        assertThrows(ClientClosedException.class, () -> ensemble.await(next));
    }

    @SimulatedTest(members = 1)
    void runningHandlerCanTakeFromAClosedQueueOnlyWithATimeout(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> orders = orders(client);
        WorkQueue<String> shipments = shipments(client);
        orders.put("42");
        orders.consume(1, task -> ensemble.start(client, "handler", task::run), order -> {
            begun.add("waiting");
            assertThrows(ClientClosedException.class, shipments::take);
            shipments.put("parcel");
            begun.add(shipments.tryTake().orElseThrow().item());
        });
        ensemble.until(() -> !begun.isEmpty());

        shipments.close();

        ensemble.until(() -> orders.size() == 0);
        assertEquals(List.of("waiting", "parcel"), begun);
    }

    @SimulatedTest(members = 1)
    void runningWorkDoesNotKeepLoopsAndBlockedPutsOfAClosedQueueAlive(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> full =
                WorkQueue.builder(client, "/full", Codec.TEXT).maxItems(1).build();
        full.put("first");
        orders(client).put("42");
        Lease otherLease = new ForwardingLease(orders(client).take()) {};
        var blocked = full.putAsync("second");

        try (LeasedWork work = new LeaseRunner(client.runtime()).begin(otherLease)) {
            full.close();

            assertThrows(ClientClosedException.class, () -> work.tryRun(full::tryTake));
            ensemble.until(blocked::isCompletedExceptionally);
        }
    }

    @SimulatedTest(members = 1)
    void closingClientDoesNotWaitForClaimsDuringALongOutage(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        orders(client).putAll(Collections.nCopies(100, "order"));
        orders(client).consume(4, order -> begun.add(order.item()));
        ensemble.until(() -> begun.size() >= 10);
        ensemble.faults().isolate(client);
        ensemble.advance(Duration.ofMinutes(1));

        assertClosesPromptly(ensemble, client);
    }

    private static void assertClosesPromptly(SimulatedEnsemble ensemble, PinfoldClient client) {
        Duration start = ensemble.elapsed();
        client.close();
        assertEquals(0, ensemble.elapsed().minus(start).toSeconds());
    }

    private static WorkQueue<String> orders(PinfoldClient client) {
        return WorkQueue.builder(client, "/orders", Codec.TEXT)
                .maxDeliveries(1)
                .interruptOnLoss()
                .build();
    }

    private static WorkQueue<String> shipments(PinfoldClient client) {
        return WorkQueue.at(client, "/shipments", Codec.TEXT);
    }
}
