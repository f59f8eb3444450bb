package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.session.Call;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** Consumers that work through a backlog, in simulated time. Several of them poll instead of watching. */
@Tag("slow")
class BusyQueueTest implements ClientObserver {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final String PATH = "/queue";
    private static final int WORKERS = 4;

    private final List<String> handled = new ArrayList<>();
    private final List<PinfoldClient> clients = new ArrayList<>();
    private final List<WorkQueue<String>> queues = new ArrayList<>();
    private int requests;
    private int events;
    private int handledAtLastEvent;

    @Override
    public void called(Call call) {
        requests++;
    }

    @Override
    public void delivered(ClientObserver.Delivery delivery) {
        events++;
        handledAtLastEvent = handled.size();
    }

    @SimulatedTest(members = 1)
    void oneConsumerNeedsThreeRequestsPerItemAndKeepsTheOrder(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        List<String> items = fill(client, 500);

        consume(ensemble, 1);
        ensemble.until(() -> handled.size() == items.size());

        assertEquals(items, handled);
        assertTrue(requests <= 3.1 * items.size(), () -> requests + " requests");
    }

    @SimulatedTest(members = 1)
    void tenConsumersNeedAtMostFourRequestsPerItem(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertCostPerItem(ensemble, fill(client, 3_000), 10, 4, 10);
    }

    /** With watches, each consumer would get five events for each item. */
    @SimulatedTest(members = 1)
    @Tag("long")
    void fiftyConsumersNeedAtMostSixRequestsPerItem(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertCostPerItem(ensemble, fill(client, 10_000), 50, 6, 25);
    }

    private void assertCostPerItem(
            SimulatedEnsemble ensemble, List<String> items, int consumers, int maxRequests, int maxEvents)
            throws Exception {
        consume(ensemble, consumers);
        ensemble.until(() -> handled.size() >= items.size());

        assertEquals(Set.copyOf(items), Set.copyOf(handled));
        assertTrue(requests <= maxRequests * items.size(), () -> requests + " requests");
        assertTrue(events <= maxEvents * items.size(), () -> events + " events");
    }

    /** The first two items go into the third bucket, which is far behind the head of the queue. */
    @SimulatedTest(members = 1)
    void urgentItemOvertakesTheBacklogAtTheNextPollButNotAnEarlierItemOfItsKey(
            SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> producer = open(client);
        fill(client, 2_900);
        consumeUntilPolling(ensemble);

        producer.put("urgent", PutOptions.DEFAULT.withPriority(0));
        producer.put("first", PutOptions.DEFAULT.withKey("key"));
        fill(client, 200); // opens the next bucket
        producer.put("second", PutOptions.DEFAULT.withKey("key").withPriority(0));
        ensemble.advance(POLL_INTERVAL.plusMillis(150));

        assertTrue(handled.contains("urgent"));
        assertFalse(handled.contains("second"));
        assertPolling(ensemble);
    }

    @SimulatedTest(members = 1)
    void pollingConsumersNoticeTheReplacementOfADelayedItem(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> producer = open(client);
        PutOptions urgent = PutOptions.DEFAULT.withKey("key").withPriority(0);
        fill(client, 2_900);
        producer.replace("tomorrow", urgent.withDelay(Duration.ofDays(1)));
        fill(client, 200); // opens the next bucket
        consumeUntilPolling(ensemble);

        producer.replace("now", urgent);
        ensemble.advance(POLL_INTERVAL.multipliedBy(2).plusMillis(150));

        assertTrue(handled.contains("now"));
        assertPolling(ensemble);
    }

    @SimulatedTest(members = 1)
    void holderLearnsThatAnOperatorDeletedItsClaim(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        fill(client, 2_000);
        consumeUntilPolling(ensemble);
        var held = queues.get(0).take();

        client.delete(held.path());
        ensemble.advance(POLL_INTERVAL.plusMillis(150));

        assertEquals(LeaseState.LOST, held.state());
        assertPolling(ensemble);
    }

    @SimulatedTest(members = 1)
    void pauseStopsAllConsumersAndTheyResume(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> operator = open(client);
        fill(client, 1_000);
        consumeUntilPolling(ensemble);

        operator.pause();
        int before = handled.size();
        ensemble.advance(Duration.ofSeconds(5));
        assertTrue(handled.size() <= before + clients.size() * WORKERS, "only earlier claims are delivered");

        operator.resume();
        ensemble.until(() -> handled.size() == 1_000);
    }

    @SimulatedTest(members = 1)
    void idleConsumersStopPollingAndSeeANewItemAtOnce(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        fill(client, 1_500);
        consumeUntilPolling(ensemble).forEach(Consumption::close);
        ensemble.advance(Duration.ofSeconds(2));

        requests = 0;
        ensemble.advance(Duration.ofSeconds(10));
        assertEquals(0, requests);

        open(client).put("urgent", PutOptions.DEFAULT.withPriority(0));
        ensemble.advance(Duration.ofMillis(50));
        assertEquals("urgent", queues.get(0).take().item());
    }

    @SimulatedTest(members = 1)
    void workerSendsTheNextClaimWithTheAcknowledgement(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        fill(client, 100);
        List<Boolean> wasAnswered = new ArrayList<>();

        open(client).consume(1, delivery -> {
            var _ = ensemble.faults()
                    .onRequest(client, OpType.MULTI, 2)
                    .thenRun(() -> wasAnswered.add(delivery.isOver()));
        });
        ensemble.until(() -> !wasAnswered.isEmpty());

        assertFalse(wasAnswered.get(0));
    }

    @SimulatedTest(members = 1)
    void closeWaitsForTheAcknowledgementsOfPollingWorkers(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        fill(client, 1_500);
        consumeUntilPolling(ensemble);
        List<Lease> deliveries = new ArrayList<>();
        Consumption consumption = queues.get(0).consume(1, delivery -> deliveries.add(delivery));
        ensemble.until(() -> deliveries.size() == 3);
        Lease last = deliveries.get(2);
        assertFalse(last.isOver());

        var wasAcknowledged = consumption.closeAsync().thenApply(closed -> last.isOver());
        ensemble.until(wasAcknowledged::isDone);

        assertTrue(wasAcknowledged.join());
    }

    /** A claim that is sent with the acknowledgement of the first item would skip the second one. */
    @SimulatedTest(members = 1)
    void watchingWorkerKeepsTheOrderAcrossKeys(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        List<String> items = List.of("a1", "a2", "b1");
        for (String item : items) {
            queue.put(item, PutOptions.DEFAULT.withKey(item.substring(0, 1)));
        }

        queue.consume(1, delivery -> handled.add(delivery.item()));
        ensemble.until(() -> handled.size() == items.size());

        assertEquals(items, handled);
    }

    @SimulatedTest
    void everyItemIsRemovedDespiteFaults(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        List<String> items = fill(client, 1_500);
        consumeUntilPolling(ensemble);

        var lostClaim =
                ensemble.faults().dropReplyOf(clients.get(0), OpType.MULTI).once();
        var lostListing =
                ensemble.faults().dropReplyOf(clients.get(1), OpType.CHILDREN).once();
        ensemble.until(() -> lostClaim.isDone() && lostListing.isDone());
        ensemble.faults().expire(clients.get(2));
        ensemble.faults().kill(clients.get(3));
        ensemble.faults().killLeader();
        ensemble.advance(Duration.ofMinutes(1));

        assertEquals(Set.copyOf(items), Set.copyOf(handled));
        assertEquals(0, open(client).size());
        assertEquals(1, client.children(PATH + "/items").size(), "the used buckets are deleted");
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        return WorkQueue.builder(client, PATH, Codec.TEXT).maxItems(20_000).build();
    }

    private static List<String> fill(PinfoldClient client, int count) throws InterruptedException {
        List<String> items =
                IntStream.range(0, count).mapToObj(i -> "item " + i).toList();
        WorkQueue<String> producer = open(client);
        for (int i = 0; i < count; i += 100) {
            producer.putAll(items.subList(i, i + 100), PutOptions.DEFAULT);
        }
        return items;
    }

    private List<Consumption> consume(SimulatedEnsemble ensemble, int consumers) {
        for (int i = 0; i < consumers; i++) {
            clients.add(ensemble.client("consumer-" + i, builder -> builder.observer(this)));
            queues.add(open(clients.get(i)));
        }
        return queues.stream()
                .map(queue -> queue.consume(WORKERS, delivery -> handled.add(delivery.item())))
                .toList();
    }

    private List<Consumption> consumeUntilPolling(SimulatedEnsemble ensemble) throws InterruptedException {
        List<Consumption> consumptions = consume(ensemble, 5);
        // About 1,200 items per second, so that a short backlog lasts for more than one poll.
        clients.forEach(client -> ensemble.faults().delayCallbacks(client, Duration.ofMillis(5)));
        ensemble.until(() -> handled.size() >= 200);
        ensemble.until(() -> handled.size() >= handledAtLastEvent + 50);
        return consumptions;
    }

    private void assertPolling(SimulatedEnsemble ensemble) throws InterruptedException {
        int before = handled.size();
        events = 0;
        ensemble.until(() -> handled.size() >= before + 20);
        assertEquals(0, events, "the consumers still get events");
    }
}
