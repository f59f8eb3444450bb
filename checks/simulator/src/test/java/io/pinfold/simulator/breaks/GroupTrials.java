package io.pinfold.simulator.breaks;

import static io.pinfold.simulator.breaks.Trials.LONG;
import static io.pinfold.simulator.breaks.Trials.undone;
import static io.pinfold.simulator.breaks.Trials.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Waiting;
import io.pinfold.groups.Arrival;
import io.pinfold.groups.BrokenRoundException;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.DoubleBarrierEntry;
import io.pinfold.groups.Group;
import io.pinfold.groups.Membership;
import io.pinfold.groups.Partition;
import io.pinfold.groups.Partitioner;
import io.pinfold.groups.Registration;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServicePool;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.simulator.breaks.Trials.Closing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Uses of groups, services, partitions, barriers and latches. */
final class GroupTrials {
    private GroupTrials() {}

    static void addTo(Map<String, Supplier<Trial>> all) {
        all.put("group", Groups::new);
        all.put(
                "update of a member",
                () -> Use.seeing(other -> null, "new", (client, other) -> {
                    try (Group<String> seen = group(other);
                            Group<String> group = group(client);
                            Membership<String> member = group.join("a", "old")) {
                        Waiting.forever(member.update("new"));
                        until(() -> payload(seen).filter("new"::equals).isPresent());
                        return payload(seen).orElseThrow();
                    }
                }));
        all.put(
                "group that is watched",
                () -> Use.seeing(other -> group(other).join("b", "x"), Set.of("b"), (client, other) -> {
                            try (Group<String> group = group(client)) {
                                return group.awaitSize(1, LONG).orElseThrow().ids();
                            }
                        })
                        .outlastingOutages());
        all.put("service", Services::new);
        all.put(
                "service pool",
                () -> Use.seeing(
                                other -> ServiceRegistry.at(other, "/services").register(Services.INSTANCE),
                                Optional.of("a"),
                                (client, other) -> {
                                    try (ServicePool pool = ServiceRegistry.at(client, "/services")
                                            .pool("payments")
                                            .build()) {
                                        Waiting.forever(pool.ready());
                                        return pool.choose().map(ServiceInstance::id);
                                    }
                                })
                        .outlastingOutages());
        all.put("partitions", Partitions::new);
        all.put("barrier", Barriers::new);
        all.put("double barrier", DoubleBarriers::new);
        all.put("double barrier for two", Pairs::new);
        all.put("cyclic barrier", Rounds::new);
        all.put("latch", Latches::new);
        all.put(
                "latch that is awaited",
                () -> Use.seeing(other -> DistributedLatch.open(other, "/latch", 1), true, (client, other) -> {
                    DistributedLatch latch = DistributedLatch.open(client, "/latch", 1);
                    CompletableFuture<Void> open = latch.whenOpen();
                    DistributedLatch.open(other, "/latch", 1).countDown("b");
                    Waiting.forever(open);
                    return latch.counted().equals(Set.of("b"));
                }));
    }

    private static Group<String> group(PinfoldClient client) {
        return Group.at(client, "/group", Codec.TEXT);
    }

    private static Optional<String> payload(Group<String> group) {
        return group.members().get("a").flatMap(member -> member.payload());
    }

    /** Each resource has one owner at a time, and at the end all resources are owned. */
    private static final class Partitions extends Closing {
        private static final List<String> RESOURCES = List.of("r1", "r2", "r3", "r4");
        private final Map<String, Partition> owners = new HashMap<>();
        private @Nullable Partitioner first;

        private Partitioner join(PinfoldClient client, String name) throws InterruptedException {
            return Partitioner.builder(client, "/partitions")
                    .resources(RESOURCES)
                    .settleFor(Duration.ofMillis(10))
                    .onAssigned(partition -> {
                        Partition before = owners.put(partition.resource(), partition);
                        assertTrue(
                                before == null || !before.lease().isHeld(),
                                () -> "Two members own " + partition.resource());
                    })
                    .onRevoking(partition -> owners.remove(partition.resource(), partition))
                    .join(name);
        }

        private void ownAll(Partitioner partitioner) throws InterruptedException {
            until(() -> partitioner.owned().size() == RESOURCES.size());
        }

        @Override
        public void prepare(PinfoldClient other) throws Exception {
            first = join(other, "worker-1");
            ownAll(first);
        }

        @Override
        public Object call(PinfoldClient client) throws Exception {
            try (Partitioner partitioner = use(join(client, "worker-2"))) {
                until(() -> !partitioner.owned().isEmpty());
                Waiting.forever(partitioner.closeAsync());
                return partitioner.owned().isEmpty();
            }
        }

        @Override
        public void judge(Told told, PinfoldClient other) throws Exception {
            ownAll(Objects.requireNonNull(first));
            assertEquals(Set.copyOf(RESOURCES), owners.keySet());
        }
    }

    /** Two members enter and leave together. */
    private static final class Pairs implements Trial {
        private @Nullable CompletableFuture<DoubleBarrierEntry> second;

        @Override
        public void prepare(PinfoldClient other) {
            second = DistributedDoubleBarrier.at(other, "/double", 2).enterAsync();
        }

        @Override
        public Object call(PinfoldClient client) throws Exception {
            DoubleBarrierEntry entry =
                    DistributedDoubleBarrier.at(client, "/double", 2).enter();
            CompletableFuture<Void> left =
                    Waiting.forever(Objects.requireNonNull(second)).leaveAsync();
            entry.leave();
            Waiting.forever(left);
            return true;
        }

        @Override
        public boolean mayFailWith(Throwable failure) {
            return false;
        }

        @Override
        public void judge(Told told, PinfoldClient other) {
            if (told.isDone()) {
                assertEquals(List.of(), other.exists("/double").isPresent() ? other.children("/double") : List.of());
            }
        }
    }

    /** Two members pass the same round; if one is lost, the next round begins. */
    private static final class Rounds implements Trial {
        private @Nullable CompletableFuture<Arrival> second;

        private static DistributedCyclicBarrier rounds(PinfoldClient client) {
            return DistributedCyclicBarrier.at(client, "/rounds", 2);
        }

        @Override
        public void prepare(PinfoldClient other) {
            second = pass(rounds(other));
        }

        /** The znode of a member is its only evidence that a round has passed with it. Without that, it arrives again. */
        @Override
        public boolean appliesTo(Disturbance disturbance) {
            return disturbance != Disturbance.REPLY_LOST_AND_ZNODES_DELETED;
        }

        private static CompletableFuture<Arrival> pass(DistributedCyclicBarrier rounds) {
            return rounds.arrive()
                    .exceptionallyCompose(failure -> Failures.innermost(failure) instanceof BrokenRoundException
                            ? pass(rounds)
                            : CompletableFuture.failedFuture(failure));
        }

        @Override
        public Object call(PinfoldClient client) throws Exception {
            return rounds(client).await();
        }

        @Override
        public Optional<CompletableFuture<?>> callAsync(PinfoldClient client) {
            return Optional.of(rounds(client).arrive());
        }

        @Override
        public boolean mayFailWith(Throwable failure) {
            return failure instanceof BrokenRoundException;
        }

        @Override
        public void judge(Told told, PinfoldClient other) throws Exception {
            CompletableFuture<Arrival> pending = Objects.requireNonNull(second);
            if (told.isDone()) {
                assertEquals(
                        told.result(),
                        Waiting.atMost(pending, LONG)
                                .orElseThrow(() -> new AssertionError("The other one still waits")));
            }
            pending.cancel(false);
            for (int i = 0; i < 5; i++) { // a cancelled member may be present for another moment
                CompletableFuture<Arrival> one = rounds(other).arrive();
                CompletableFuture<Arrival> another = rounds(other).arrive();
                try {
                    if (Waiting.atMost(one, LONG).isPresent()
                            && Waiting.atMost(one, LONG).equals(Waiting.atMost(another, LONG))) {
                        return;
                    }
                } catch (BrokenRoundException broken) {
                    // the next round may pass
                } finally {
                    one.cancel(false);
                    another.cancel(false);
                }
            }
            throw new AssertionError("No member passes any more");
        }
    }

    private static final class Groups extends Closing {
        @Override
        public Object call(PinfoldClient client) throws Exception {
            try (Group<String> group = use(Group.at(client, "/group", Codec.TEXT))) {
                group.join("a", "x").close();
                return true;
            }
        }

        @Override
        public Optional<CompletableFuture<?>> callAsync(PinfoldClient client) {
            return Optional.of(undone(Group.at(client, "/group", Codec.TEXT).joinAsync("a", "x")));
        }

        @Override
        public void judge(Told told, PinfoldClient other) throws Exception {
            try (Group<String> group = Group.at(other, "/group", Codec.TEXT)) {
                group.join("a", "y", LONG).close(); // which fails if the first one is still there
            }
        }
    }

    private static final class Services implements Trial {
        static final ServiceInstance INSTANCE =
                ServiceInstance.of("payments", "10.0.0.7", 80).withId("a");

        @Override
        public Object call(PinfoldClient client) throws Exception {
            try (Registration registration =
                    ServiceRegistry.at(client, "/services").register(INSTANCE)) {
                Waiting.forever(registration.update(instance -> instance.withEnabled(false)));
            }
            return true;
        }

        @Override
        public Optional<CompletableFuture<?>> callAsync(PinfoldClient client) {
            return Optional.of(undone(ServiceRegistry.at(client, "/services").registerAsync(INSTANCE)));
        }

        @Override
        public void judge(Told told, PinfoldClient other) throws Exception {
            ServiceRegistry.at(other, "/services").register(INSTANCE, LONG).close();
        }
    }

    private static final class Barriers implements Trial {
        @Override
        public Object call(PinfoldClient client) throws Exception {
            DistributedBarrier barrier = DistributedBarrier.at(client, "/barrier");
            barrier.lower();
            barrier.raise();
            barrier.awaitRaised();
            return true;
        }

        @Override
        public void judge(Told told, PinfoldClient other) throws Exception {
            DistributedBarrier barrier = DistributedBarrier.at(other, "/barrier");
            boolean isRaised = barrier.awaitRaised(Duration.ZERO);
            for (int i = 0; !told.isDone() && !isRaised && i < 10; i++) { // a cancelled request may still be on its way
                barrier.raise();
                isRaised = barrier.awaitRaised(Duration.ofSeconds(1));
            }
            assertTrue(isRaised, "not raised");
        }
    }

    /** Two members enter and leave together; a cancelled one blocks the others only for a while. */
    private static final class DoubleBarriers implements Trial {
        @Override
        public Object call(PinfoldClient client) throws Exception {
            return DistributedDoubleBarrier.at(client, "/double", 1).enter(LONG).orElseThrow();
        }

        @Override
        public void judge(Told told, PinfoldClient other) throws Exception {
            assertTrue(
                    DistributedDoubleBarrier.at(other, "/double", 1).enter(LONG).isPresent(),
                    "no member enters any more");
        }
    }

    private static final class Latches implements Trial {
        @Override
        public void prepare(PinfoldClient other) {
            DistributedLatch.open(other, "/latch", 1);
        }

        @Override
        public Object call(PinfoldClient client) {
            return DistributedLatch.open(client, "/latch", 1).countDown("a");
        }

        @Override
        public void judge(Told told, PinfoldClient other) throws Exception {
            boolean isOpen = DistributedLatch.open(other, "/latch", 1).await(Duration.ZERO);
            assertTrue(
                    told.isDone() ? isOpen : !isOpen || told.mayHaveHappened(),
                    () -> "open: " + isOpen + ", told " + told);
        }
    }
}
