package io.pinfold.queue;

import static io.pinfold.queue.CancelResult.CANCELLED;
import static io.pinfold.queue.CancelResult.GONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.Hardware;
import io.pinfold.testing.sim.Programs;
import io.pinfold.testing.sim.SimClientEnvironment;
import io.pinfold.testing.sim.SimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How cancellations and duplicate puts find an item, and what that costs. */
class ItemSearchTest implements ClientObserver {
    private static final Layout LAYOUT = new OwnLayout("/queue");

    /** The listings of buckets, which have the names of items. */
    private int listings;

    private int syncs;

    @Override
    public void called(Call call) {
        if (call.kind().startsWith("GetChildren") && call.path().startsWith(LAYOUT.items() + '/')) {
            listings++;
        } else if (call.kind().equals("Sync")) {
            syncs++;
        }
    }

    @SimulatedTest(members = 1)
    void everyKeyIsFoundByListingOneBucket(SimulatedEnsemble ensemble) throws Exception {
        WorkQueue<String> queue = open(observed(ensemble), 1);
        for (int buckets = 1; buckets <= 18; buckets++) {
            String id = queue.put("item", key(buckets)).id();
            for (int order = 1; order < buckets; order++) {
                assertTrue(queue.put("again", key(order)).duplicate());
            }
            assertEquals(new Receipt(id, true), queue.put("again", key(buckets)));
            assertEquals(buckets, listings);
            listings = 0;
        }
    }

    /** Each cancellation empties a bucket, which is deleted while the later searches read it. */
    @SimulatedTest(members = 1, seeds = 3)
    void keysAreFoundWhileBucketsAreDeleted(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client, 1);
        for (int order = 0; order < 40; order++) {
            queue.put("item", key(order));
        }
        WorkQueue<String> observed = open(observed(ensemble), 1);

        for (int order = 0; order < 20; order++) {
            CompletableFuture<CancelResult> other = queue.cancelByDedupKeyAsync("order-" + (10 + order));
            ensemble.advance(Duration.ofMillis(order));
            assertEquals(CANCELLED, observed.cancelByDedupKey("order-" + (order < 10 ? order : order + 20)));
            assertEquals(CANCELLED, ensemble.await(other));
        }

        assertEquals(20, listings);
    }

    @SimulatedTest(members = 1)
    void itemThatLeavesDuringTheSearchCausesNoSearchOfAllBuckets(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client, 1);
        for (int order = 0; order < 10; order++) {
            queue.put("item", key(order));
        }
        PinfoldClient slow = observed(ensemble);
        CompletableFuture<Void> searching = ensemble.faults().onRequest(slow, OpType.CHILDREN, 1);
        CompletableFuture<CancelResult> late = open(slow, 1).cancelByDedupKeyAsync("order-5");
        ensemble.await(searching);
        ensemble.faults().pause(slow, Duration.ofMillis(500));

        assertEquals(CANCELLED, queue.cancelByDedupKey("order-5"));

        assertEquals(GONE, ensemble.await(late));
        assertEquals(1, listings);
    }

    /** Each call uses a new object, and half of them use the dedup key. */
    @SimulatedTest(members = 1)
    void aHundredConcurrentCancellationsShareAFewListings(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = observed(ensemble);
        WorkQueue<String> queue = open(client, 1_000);
        List<String> ids = new ArrayList<>();
        for (int order = 0; order < 100; order++) {
            ids.add(queue.put("item", key(order)).id());
        }
        List<CompletableFuture<CancelResult>> results = new ArrayList<>();

        for (int order = 0; order < 100; order++) {
            WorkQueue<String> own = open(client, 1_000);
            results.add(order % 2 == 0 ? own.cancelAsync(ids.get(order)) : own.cancelByDedupKeyAsync("order-" + order));
        }

        ensemble.until(() -> results.stream().allMatch(CompletableFuture::isDone));
        assertEquals(
                Collections.nCopies(100, CANCELLED),
                results.stream().map(CompletableFuture::join).toList());
        assertTrue(listings >= 1 && listings <= 5, listings + " listings");
    }

    /** The first search has listed the buckets before the second item and its bucket existed. */
    @Test
    void cancellationDoesNotUseAListingThatWasSentBeforeIt() throws Exception {
        SlowLink.run(Duration.ofMillis(200), link -> {
            WorkQueue<String> near = open(link.near, 1);
            WorkQueue<String> distant = open(link.distant, 1);
            for (int order = 0; order < 70; order++) { // so many that the search outlasts the sync of the next call
                near.put("item", key(order));
            }
            assertEquals(70, distant.size());
            CompletableFuture<CancelResult> first = distant.cancelByDedupKeyAsync("order-0");
            link.advance(Duration.ofMillis(700));
            near.put("fills the newest bucket");

            assertEquals(CANCELLED, distant.cancel(near.put("second").id()));

            assertEquals(CANCELLED, Blocking.get(first));
        });
    }

    @SimulatedTest(members = 1)
    void searchThatFailsDoesNotBlockTheNextOne(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client, 1);
        assertEquals(GONE, queue.cancel(new UUID(0, 0).toString())); // the listing fails, because there is no queue yet

        assertEquals(CANCELLED, queue.cancel(queue.put("item").id()));
    }

    /** The server of the new session may not have heard of the item yet. */
    @SimulatedTest(members = 1)
    void searchThatFindsNothingInANewSessionIsRepeatedAfterAnotherSync(SimulatedEnsemble ensemble) {
        PinfoldClient client = observed(ensemble);
        assertEquals(0, client.session().id(), "the session begins during the call");

        assertEquals(GONE, open(client, 1).cancel(new UUID(0, 0).toString()));

        assertEquals(2, syncs);
    }

    @Test
    void itemIsFoundOnAMemberThatHasNotHeardOfItYet() throws Exception {
        Hardware hardware = new Hardware();
        SimCluster cluster = SimCluster.on(hardware, 1, EnsembleSetup.of(3));
        Programs programs = new Programs(cluster);
        try {
            programs.run("test", () -> {
                connect(cluster, 1).sync("/");
                int leader = cluster.view().leader().orElseThrow();
                int follower = leader % 3 + 1;
                hardware.setRoundTrip(leader, follower, Duration.ofMillis(100).toNanos());
                WorkQueue<String> producer = open(connect(cluster, leader), 1_000);
                WorkQueue<String> lagging = open(connect(cluster, follower), 1_000);
                assertEquals(0, lagging.size());

                assertEquals(CANCELLED, lagging.cancel(producer.put("item").id()));

                producer.put("item", key(1));
                assertEquals(CANCELLED, lagging.cancelByDedupKey("order-1"));
            });
        } finally {
            programs.end();
        }
    }

    private static PinfoldClient connect(SimCluster cluster, int member) {
        return PinfoldClient.builder(SimClientEnvironment.connectString(List.of(member)))
                .build(new SimClientEnvironment(cluster, "client-" + member));
    }

    private PinfoldClient observed(SimulatedEnsemble ensemble) {
        return ensemble.client("observed", builder -> builder.observer(this));
    }

    private static PutOptions key(int order) {
        return PutOptions.DEFAULT.withDedupKey("order-" + order);
    }

    private static WorkQueue<String> open(PinfoldClient client, int bucketSize) {
        return WorkQueue.builder(client, LAYOUT.root(), Codec.TEXT)
                .bucketSize(bucketSize)
                .build();
    }
}
