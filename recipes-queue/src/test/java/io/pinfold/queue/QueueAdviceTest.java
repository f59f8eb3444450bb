package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;

/** The examples and recommendations of the manual in deployments, and while their work fails. */
@Tag("slow")
class QueueAdviceTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final List<String> ORDERS = List.of("1", "2", "3");

    private final List<String> tracked = new ArrayList<>();
    private boolean isDown;

    private void track(String order) throws IOException {
        if (isDown) {
            throw new IOException("the carrier is down");
        }
        tracked.add(order);
    }

    private WorkQueue<String> startTracker(SimulatedEnsemble ensemble, String name) throws InterruptedException {
        PinfoldClient client = ensemble.client(name);
        WorkQueue<String> orders = builder(client).build();
        // A job that reschedules itself. It does that first, so that it continues even if its work keeps failing.
        Handler.Throwing<String> tracker = order -> {
            PutOptions key = PutOptions.DEFAULT.withKey(order.item());
            orders.putUnlessWaiting(order.item(), key.withDelay(Duration.ofHours(1)));
            track(order.item());
        };
        orders.putUnlessWaiting("42", PutOptions.DEFAULT.withKey("42")); // every instance may start the job
        orders.consume(1, task -> ensemble.start(client, "handler", task::run), tracker);
        ensemble.advance(MINUTE);
        return orders;
    }

    @SimulatedTest(members = 1)
    void recurringJobSurvivesFailuresAndDeploymentsUntilItIsCancelled(SimulatedEnsemble ensemble) throws Exception {
        isDown = true;
        WorkQueue<String> old = startTracker(ensemble, "old");
        WorkQueue<String> orders = startTracker(ensemble, "new");
        old.close();
        ensemble.advance(HOUR.plusMinutes(10));
        isDown = false;
        ensemble.advance(HOUR);
        assertEquals(List.of("42"), tracked);

        assertEquals(2, orders.deadLetters().size());
        isDown = true;
        orders.replace("42", PutOptions.DEFAULT.withKey("42"));
        ensemble.advance(MINUTE);
        assertEquals(CancelResult.HELD, orders.cancelWaiting("42"));
        while (orders.cancelWaiting("42") == CancelResult.HELD) {
            ensemble.advance(MINUTE);
        }
        assertEquals(0, orders.size());

        isDown = false;
        orders.retryDeadLetters();
        ensemble.advance(MINUTE);
        assertEquals(1, orders.size(), "a retried letter starts the job again, once");
    }

    @SimulatedTest(members = 1)
    void handlerEndsItsOwnJobWithOneCancellation(PinfoldClient client) throws Exception {
        WorkQueue<String> orders = builder(client).build();
        PutOptions key = PutOptions.DEFAULT.withKey("42");
        orders.putUnlessWaiting("42", key);
        Delivery<String> run = orders.take();
        orders.putUnlessWaiting("42", key.withDelay(HOUR));

        assertEquals(CancelResult.HELD, orders.cancelWaiting("42"));
        run.ack();
        assertEquals(0, orders.size());
    }

    @SimulatedTest(members = 1)
    void changesOfSeveralInstancesAreDebouncedTogether(SimulatedEnsemble ensemble, PinfoldClient worker)
            throws Exception {
        builder(worker).build().consume(1, order -> track(order.item()));
        for (int i = 0; i < 3; i++) {
            try (WorkQueue<String> orders =
                    builder(ensemble.client("instance-" + i)).build()) {
                // Debounce: the order is delivered five seconds after its last change.
                orders.replace("42", PutOptions.DEFAULT.withKey("42").withDelay(Duration.ofSeconds(5)));
            }
            ensemble.advance(Duration.ofSeconds(3));
        }
        ensemble.advance(MINUTE);
        assertEquals(List.of("42"), tracked);
    }

    @SimulatedTest(members = 1)
    void putWaitsBehindADelayedReplacementOfItsKey(PinfoldClient client) throws Exception {
        WorkQueue<String> orders = builder(client).build();
        orders.replace("later", PutOptions.DEFAULT.withKey("42").withDelay(HOUR));
        orders.put("now", PutOptions.DEFAULT.withKey("42"));

        assertEquals(Optional.empty(), orders.take(MINUTE));
    }

    @SimulatedTest(members = 1)
    void crashRepeatsAllItemsThatWereClaimedAhead(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient next)
            throws Exception {
        WorkQueue<String> orders = builder(client).build();
        orders.putAll(Collections.nCopies(40, "42"));
        List<Runnable> queued = new ArrayList<>();
        Executor busyPool = queued::add;
        orders.consume(32, busyPool, order -> track(order.item()));
        ensemble.advance(MINUTE);
        assertEquals(32, queued.size());

        ensemble.faults().kill(client);
        List<Integer> deliveries = new ArrayList<>();
        builder(next).build().consume(1, order -> deliveries.add(order.count()));
        ensemble.advance(MINUTE.multipliedBy(2));

        assertEquals(32, Collections.frequency(deliveries, 2));
        assertEquals(8, Collections.frequency(deliveries, 1));
    }

    @SimulatedTest(members = 1)
    void defaultsOutlastFourMinutesOfFailures(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> orders = builder(client).build();
        isDown = true;
        orders.putAll(ORDERS);
        orders.consume(4, order -> track(order.item()));

        ensemble.advance(Duration.ofMinutes(4));
        assertEquals(0, orders.deadLetters().size());
        ensemble.advance(MINUTE);
        assertEquals(ORDERS.size(), orders.deadLetters().size());
    }

    @SimulatedTest(members = 1)
    void seventyDeliveriesOutlastAnHourWithADeployment(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        isDown = true;
        builder(client).build().put("42");
        for (int i = 0; i < 2; i++) {
            try (PinfoldClient instance = ensemble.client("instance-" + i)) {
                builder(instance).maxDeliveries(70).build().consume(4, order -> track(order.item()));
                ensemble.advance(HOUR.dividedBy(2));
            }
        }
        assertEquals(
                "42",
                builder(client)
                        .maxDeliveries(70)
                        .build()
                        .take(MINUTE)
                        .orElseThrow()
                        .item());
    }

    @SimulatedTest(members = 1)
    void loopOfTakesOutlastsFourMinutesOfFailures(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> orders = builder(client).build();
        isDown = true;
        orders.putAll(ORDERS);

        while (orders.size() > 0) {
            try (Delivery<String> order = orders.take()) {
                isDown = ensemble.elapsed().compareTo(Duration.ofMinutes(4)) < 0;
                track(order.item());
                order.ack();
            } catch (IOException _) {
                assertEquals(0, orders.deadLetters().size());
            }
        }

        assertEquals(Set.copyOf(ORDERS), Set.copyOf(tracked));
    }

    @SimulatedTest(members = 1)
    void eachRedeliveryRepeatsTheFollowUpsOfItsHandler(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> pages = builder(client).maxItems(1).build();
        WorkQueue<String> followUps = builder(client).maxItems(0).build();
        PutOptions later = PutOptions.DEFAULT.withDelay(HOUR);
        isDown = true;
        pages.put("page");
        pages.consume(1, task -> ensemble.start(client, "handler", task::run), page -> {
            followUps.put("link", later);
            track(page.item());
        });

        ensemble.advance(Duration.ofMinutes(5));
        assertEquals(10, pages.size());
    }

    @SimulatedTest(members = 1)
    void failingItemsCanBePurgedAMinuteAfterAPause(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> orders = builder(client).build();
        isDown = true;
        orders.putAll(ORDERS);
        orders.consume(4, order -> track(order.item()));
        ensemble.advance(Duration.ofSeconds(70));
        assertEquals(0, orders.purge());

        orders.pause();
        ensemble.advance(MINUTE);
        assertEquals(ORDERS.size(), orders.purge());
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client) {
        return WorkQueue.builder(client, "/orders", Codec.TEXT);
    }
}
