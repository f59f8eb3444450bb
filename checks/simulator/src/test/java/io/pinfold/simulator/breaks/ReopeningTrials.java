package io.pinfold.simulator.breaks;

import static io.pinfold.simulator.breaks.Trials.LONG;
import static io.pinfold.simulator.breaks.Trials.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.ConfigValue;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.election.Leader;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.framework.Codec;
import io.pinfold.framework.OwnedNode;
import io.pinfold.framework.Waiting;
import io.pinfold.framework.WatchedTree;
import io.pinfold.groups.Group;
import io.pinfold.groups.Partitioner;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServicePool;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.WorkQueue;
import io.pinfold.simulator.breaks.Trials.Counted;
import io.pinfold.simulator.breaks.Use.Step;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Each recipe that can be closed is closed and opened again at once, as in a service that opens it for each request. What the closed object
 * still does in the background must not harm the next one.
 */
final class ReopeningTrials {
    private static final String PATH = "/recipe";
    private static final ServiceInstance INSTANCE =
            ServiceInstance.of("payments", "10.0.0.7", 80).withId("a");

    private ReopeningTrials() {}

    /** Opens a recipe, uses it once, and closes it. */
    private interface Cycle {
        void by(PinfoldClient client) throws Exception;
    }

    static void addTo(Map<String, Supplier<Trial>> all) {
        addWriters(all);
        addHolders(all);
        addReaders(all);
        all.put("reopened ids", () -> {
            Set<Long> ids = new HashSet<>();
            return repeating(other -> null, client -> {
                try (IdGenerator generator = IdGenerator.blocksOf(2, client, PATH)) {
                    assertTrue(ids.add(generator.next()), "An ID was given out twice");
                }
            });
        });
    }

    private static void addWriters(Map<String, Supplier<Trial>> all) {
        all.put(
                "reopened counter",
                () -> counting(other -> counter(other).get(), client -> {
                    try (DistributedCounter counter = counter(client)) {
                        counter.incrementAndGet();
                    }
                }));
        all.put(
                "reopened atomic value",
                () -> counting(other -> value(other).get().value().length(), client -> {
                    try (AtomicValue<String> value = value(client)) {
                        value.update(text -> text + 'x');
                    }
                }));
        all.put(
                "reopened configuration",
                () -> counting(other -> setting(other).length(), client -> {
                    try (ConfigTree tree = ConfigTree.at(client, PATH)) {
                        tree.update("key", Codec.TEXT, "", text -> text + 'x');
                    }
                }));
        all.put(
                "reopened producer",
                () -> counting(other -> queue(other).size(), client -> {
                    try (WorkQueue<String> queue = queue(client)) {
                        queue.put("item");
                    }
                }));
    }

    private static void addHolders(Map<String, Supplier<Trial>> all) {
        Map<String, Cycle> holders = new LinkedHashMap<>();
        holders.put("lock", client -> DistributedLock.at(client, PATH).acquire().close());
        holders.put(
                "permit",
                client -> DistributedSemaphore.builder(client, PATH)
                        .permits(1)
                        .build()
                        .acquire()
                        .close());
        holders.put(
                "job run",
                client -> JobGuard.builder(client, PATH)
                        .period(Duration.ofDays(10_000))
                        .build()
                        .tryBegin()
                        .ifPresent(run -> run.close()));
        holders.put("election", client -> {
            try (LeaderElection election = LeaderElection.at(client, PATH)) {
                election.campaign().close();
            }
        });
        holders.put("owned node", client -> {
            try (OwnedNode node =
                    OwnedNode.builder(client, PATH).waitWhileOccupied().build()) {
                Waiting.forever(node.created());
            }
        });
        holders.put("group", client -> {
            try (Group<String> group = Group.at(client, PATH, Codec.TEXT)) {
                group.join("a", "x", LONG).close();
            }
        });
        holders.put(
                "registration",
                client -> registry(client).register(INSTANCE, LONG).close());
        holders.put("partitioner", client -> {
            try (Partitioner partitioner = Partitioner.builder(client, PATH)
                    .resources(List.of("shard"))
                    .settleFor(Duration.ofMillis(10))
                    .join("a", LONG)) {
                until(() -> !partitioner.owned().isEmpty());
            }
        });
        holders.put("consumer", client -> {
            try (WorkQueue<String> queue = queue(client)) {
                queue.put("item");
                queue.take().ack();
            }
        });
        holders.put("consumption", client -> {
            Set<String> handled = new HashSet<>();
            WorkQueue<String> queue = queue(client);
            String id = queue.put("item").id();
            try (Consumption consumption = queue.consume(1, delivery -> handled.add(delivery.id()))) {
                until(() -> handled.contains(id));
            }
        });
        holders.forEach((name, cycle) -> all.put("reopened " + name, () -> repeating(other -> null, cycle)));
    }

    private static void addReaders(Map<String, Supplier<Trial>> all) {
        Step<?> published = other -> ConfigTree.at(other, PATH).publish(Map.of("key", Codec.TEXT.encode("a")));
        all.put(
                "reopened watched tree",
                () -> repeating(published, client -> {
                    try (WatchedTree tree = WatchedTree.at(client, PATH)) {
                        assertTrue(
                                Waiting.forever(tree.ready()).get(PATH + "/key").isPresent(), "The key is missing");
                    }
                }));
        all.put("reopened setting", () -> repeating(published, client -> assertEquals("a", setting(client))));
        all.put(
                "reopened configuration cache",
                () -> repeating(published, client -> {
                    try (ConfigCache cache = ConfigCache.bounded(client, PATH, 1000)) {
                        Waiting.forever(cache.ready());
                        assertTrue(cache.keys().contains("key"), "The key is missing");
                    }
                }));
        Step<?> elected = other ->
                LeaderElection.builder(other, PATH).candidate("b").build().campaign();
        all.put(
                "reopened leader observer",
                () -> repeating(elected, client -> {
                    try (LeaderObserver observer = LeaderObserver.at(client, PATH)) {
                        assertEquals(
                                Optional.of("b"), observer.awaitLeader(LONG).map(Leader::id));
                    }
                }));
        all.put(
                "reopened service pool",
                () -> repeating(other -> registry(other).register(INSTANCE), client -> {
                    try (ServicePool pool = registry(client).pool("payments").build()) {
                        Waiting.forever(pool.ready());
                        assertEquals(Optional.of("a"), pool.choose().map(ServiceInstance::id));
                    }
                }));
    }

    /** Each cycle that returns has made one change. */
    private static Trial counting(Step<? extends Number> count, Cycle cycle) {
        return new Counted() {
            @Override
            void change(PinfoldClient client) throws Exception {
                cycle.by(client);
            }

            @Override
            long count(PinfoldClient other) throws Exception {
                return Objects.requireNonNull(count.by(other)).longValue();
            }

            @Override
            public boolean resolvesEachLoss() {
                return true;
            }
        };
    }

    /** The cycles leave nothing that keeps another client from making one. */
    private static Trial repeating(Step<?> preparation, Cycle cycle) {
        return new Trial() {
            @Override
            public void prepare(PinfoldClient other) throws Exception {
                preparation.by(other);
            }

            @Override
            public @Nullable Object call(PinfoldClient client) throws Exception {
                cycle.by(client);
                cycle.by(client);
                return null;
            }

            @Override
            public void judge(Told told, PinfoldClient other) throws Exception {
                cycle.by(other);
            }

            @Override
            public boolean resolvesEachLoss() {
                return true;
            }
        };
    }

    private static DistributedCounter counter(PinfoldClient client) {
        return DistributedCounter.at(client, PATH);
    }

    private static AtomicValue<String> value(PinfoldClient client) {
        return AtomicValue.at(client, PATH, Codec.TEXT, "");
    }

    private static WorkQueue<String> queue(PinfoldClient client) {
        return WorkQueue.at(client, PATH, Codec.TEXT);
    }

    private static ServiceRegistry registry(PinfoldClient client) {
        return ServiceRegistry.at(client, PATH);
    }

    private static String setting(PinfoldClient client) throws InterruptedException {
        try (ConfigTree tree = ConfigTree.at(client, PATH)) {
            Waiting.forever(tree.ready());
            try (ConfigValue<String> value = tree.value("key", Codec.TEXT, "")) {
                return value.get();
            }
        }
    }
}
