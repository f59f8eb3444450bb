package io.pinfold.simulator.breaks;

import static io.pinfold.simulator.breaks.Trials.LONG;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.config.Migrations;
import io.pinfold.config.Publication;
import io.pinfold.framework.Codec;
import io.pinfold.framework.OwnedNode;
import io.pinfold.framework.Waiting;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.Group;
import io.pinfold.groups.Membership;
import io.pinfold.groups.Registration;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.simulator.breaks.Sequence.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A {@link Sequence} for each method that changes a value, a configuration, a member or a gate. */
final class ValueSequences {
    private static final String PATH = "/recipe";
    private static final String MEMBER = PATH + "/payments/a";

    private ValueSequences() {}

    static void addTo(Map<String, Supplier<Trial>> all) {
        all.put("sequence: counter add", () -> counter(counter -> counter.addAndGet(10), 11));
        all.put("sequence: counter set", () -> counter(counter -> counter.set(10), 10));
        all.put("sequence: counter raiseTo", () -> counter(counter -> counter.raiseTo(10), 10));
        all.put(
                "sequence: counter compareAndSet",
                () -> counter(counter -> assertTrue(counter.compareAndSet(1, 10)), 10));
        all.put("sequence: value update", () -> value(value -> value.update(text -> text + 'b'), "ab"));
        all.put("sequence: value set", () -> value(value -> value.set("b"), "b"));
        all.put(
                "sequence: value compareAndSet",
                () -> value(value -> assertTrue(value.compareAndSet(value.get(), "b")), "b"));
        all.put("sequence: ids", ValueSequences::ids);
        all.put("sequence: migrations", ValueSequences::migrations);
        all.put("sequence: latch", ValueSequences::latch);
        all.put("sequence: barrier lower", () -> barrier(DistributedBarrier::raise, DistributedBarrier::lower, false));
        all.put("sequence: barrier raise", () -> barrier(DistributedBarrier::lower, DistributedBarrier::raise, true));
        addConfigurations(all);
        addMembers(all);
    }

    private static Trial counter(Change<DistributedCounter> second, long result) {
        return new Sequence<>(
                        client -> DistributedCounter.at(client, PATH),
                        (counter, other) -> DistributedCounter.at(other, PATH).get())
                .changes(counter -> counter.addAndGet(1), second, counter -> counter.addAndGet(100))
                .applied("" + result, "" + (result + 100))
                .notApplied("1", "101");
    }

    private static Trial value(Change<AtomicValue<String>> second, String result) {
        return new Sequence<>(
                        client -> AtomicValue.at(client, PATH, Codec.TEXT, ""),
                        (value, other) -> AtomicValue.at(other, PATH, Codec.TEXT, "")
                                .get()
                                .value())
                .changes(value -> value.update(text -> text + 'a'), second, value -> value.update(text -> text + 'c'))
                .applied(result, result + 'c')
                .notApplied("a", "ac");
    }

    /** Each change needs a new block, and so does the other client, which takes an ID whenever it reads the state. */
    private static Trial ids() {
        List<Long> ids = new ArrayList<>();
        Change<IdGenerator> takeBlock = generator -> {
            ids.add(generator.next());
            ids.add(generator.next());
        };
        return new Sequence<>(client -> IdGenerator.blocksOf(2, client, PATH), (generator, other) -> {
                    ids.add(IdGenerator.blocksOf(2, other, PATH).next());
                    return Set.copyOf(ids).size() == ids.size() ? "unique" : ids;
                })
                .changes(takeBlock, takeBlock, takeBlock)
                .applied("unique", "unique")
                .notApplied("unique", "unique");
    }

    /** Each step changes one znode, whose version is the state. The third run makes up for a failed second one. */
    private static Trial migrations() {
        List<Op> change = List.of(Op.set("/made", new byte[0]));
        return new Sequence<>(
                        client -> Migrations.at(client, PATH),
                        (steps, other) -> other.get("/made").version())
                .changes(
                        steps -> steps.step("a", List.of(Op.create("/made", new byte[0])))
                                .run(),
                        steps -> steps.step("b", change).run(),
                        steps -> steps.step("c", change).run())
                .applied("1", "2")
                .notApplied("0", "2");
    }

    private static Trial latch() {
        return new Sequence<>(
                        client -> DistributedLatch.open(client, PATH, 3),
                        (latch, other) -> new TreeSet<>(latch.counted()) + " " + latch.await(Duration.ZERO))
                .changes(latch -> latch.countDown("a"), latch -> latch.countDown("b"), latch -> latch.countDown("c"))
                .applied("[a, b] false", "[a, b, c] true")
                .notApplied("[a] false", "[a, c] false");
    }

    private static Trial barrier(
            Change<DistributedBarrier> opposite, Change<DistributedBarrier> second, boolean raises) {
        Change<DistributedBarrier> first = barrier -> {
            second.of(barrier);
            opposite.of(barrier);
        };
        return new Sequence<>(
                        client -> DistributedBarrier.at(client, PATH),
                        (barrier, other) -> DistributedBarrier.at(other, PATH).awaitRaised(Duration.ZERO))
                .changes(first, second, opposite)
                .applied("" + raises, "" + !raises)
                .notApplied("" + !raises, "" + !raises);
    }

    private static void addConfigurations(Map<String, Supplier<Trial>> all) {
        Change<ConfigTree> nothing = tree -> {};
        Change<ConfigTree> stage = tree -> tree.rollout("b", Codec.TEXT).stage("2", 100);
        all.put(
                "sequence: configuration set",
                () -> tree(nothing, "1", tree -> tree.set("b", Codec.TEXT, "2", 0), "2"));
        all.put(
                "sequence: configuration update",
                () -> tree(nothing, "1", tree -> tree.update("b", Codec.TEXT, "", text -> text + '2'), "12"));
        all.put("sequence: configuration publish", () -> tree(nothing, "1", ValueSequences::publish, "2 c=2"));
        all.put("sequence: configuration undo", () -> {
            List<Publication> made = new ArrayList<>();
            return tree(
                    tree -> made.add(publish(tree)),
                    "2 c=2",
                    tree -> made.get(0).undo(),
                    "1");
        });
        all.put("sequence: rollout stage", () -> tree(nothing, "1", stage, "1/2"));
        all.put(
                "sequence: rollout finish",
                () -> tree(stage, "1/2", tree -> tree.rollout("b", Codec.TEXT).finish(), "2"));
        all.put(
                "sequence: rollout withdraw",
                () -> tree(stage, "1/2", tree -> tree.rollout("b", Codec.TEXT).withdraw(), "1"));
    }

    private static Publication publish(ConfigTree tree) {
        return tree.publish(Map.of("b", Codec.TEXT.encode("2"), "c", Codec.TEXT.encode("2")));
    }

    /** The second change concerns the keys from {@code b} on, and the third one the key {@code a}. */
    private static Trial tree(Change<ConfigTree> preparation, String before, Change<ConfigTree> second, String after) {
        Change<ConfigTree> first = tree -> {
            tree.publish(Map.of("a", Codec.TEXT.encode("1"), "b", Codec.TEXT.encode("1")));
            preparation.of(tree);
        };
        return new Sequence<>(client -> ConfigTree.at(client, PATH), ValueSequences::settings)
                .changes(first, second, tree -> tree.update("a", Codec.TEXT, "", text -> text + '3'))
                .applied("a=1 b=" + after, "a=13 b=" + after)
                .notApplied("a=1 b=" + before, "a=13 b=" + before);
    }

    /** {@return each key with its value, and after a slash with the value that a member of a rollout gets instead} */
    private static String settings(ConfigTree tree, PinfoldClient other) throws InterruptedException {
        try (ConfigTree member = ConfigTree.builder(other, PATH).member("m").build()) {
            Waiting.forever(tree.ready());
            return Waiting.forever(member.ready()).keys().stream()
                    .filter(key -> !key.isEmpty() && !key.contains("/")) // the root, and the znodes of a rollout
                    .map(key -> Stream.of(tree, member)
                            .map(reader -> reader.value(key, Codec.TEXT, "").get())
                            .distinct()
                            .collect(joining("/", key + '=', "")))
                    .collect(joining(" "));
        }
    }

    /** The third change is another update, or the loss of the znode, which must come back with the last accepted data. */
    private static void addMembers(Map<String, Supplier<Trial>> all) {
        for (boolean rejoins : List.of(false, true)) {
            String then = rejoins ? " and rejoin" : "";
            all.put("sequence: registration update" + then, () -> registration(rejoins));
            all.put(
                    "sequence: member update" + then,
                    () -> replaced(
                            client -> Group.at(client, PATH + "/payments", Codec.TEXT)
                                    .join("a", "initial"),
                            Membership::update,
                            rejoins));
            all.put(
                    "sequence: owned node update" + then,
                    () -> replaced(
                            client -> OwnedNode.builder(client, MEMBER).build(),
                            (node, text) -> node.update(Codec.TEXT.encode(text)),
                            rejoins));
        }
    }

    private static <T> Trial replaced(
            Use.Step<T> opening, BiFunction<T, String, CompletableFuture<Void>> update, boolean rejoins) {
        Sequence<T> sequence = new Sequence<>(
                opening,
                (member, other) -> other.exists(MEMBER).isPresent()
                        ? Codec.TEXT.decode(other.get(MEMBER).data())
                        : "missing");
        return updates(sequence, update, rejoins)
                .applied("b", rejoins ? "b" : "c")
                .notApplied("a", rejoins ? "a" : "c");
    }

    private static Trial registration(boolean rejoins) {
        Sequence<Registration> sequence = new Sequence<>(
                client -> ServiceRegistry.at(client, PATH)
                        .register(ServiceInstance.of("payments", "10.0.0.7", 80).withId("a")),
                ValueSequences::metadata);
        return updates(sequence, (registration, key) -> registration.update(now -> now.withMeta(key, "x")), rejoins)
                .applied("[a, b]", rejoins ? "[a, b]" : "[a, b, c]")
                .notApplied("[a]", rejoins ? "[a]" : "[a, c]");
    }

    private static <T> Sequence<T> updates(
            Sequence<T> sequence, BiFunction<T, String, CompletableFuture<Void>> update, boolean rejoins) {
        return sequence.changes(
                member -> Waiting.forever(update.apply(member, "a")),
                member -> Waiting.forever(update.apply(member, "b")),
                rejoins
                        ? member -> sequence.other().delete(MEMBER)
                        : member -> Waiting.forever(update.apply(member, "c")));
    }

    /** {@return the keys of the stored metadata, if the registration reports the stored instance as its own} */
    private static Object metadata(Registration registration, PinfoldClient other) throws InterruptedException {
        try (Group<ServiceInstance> group = ServiceRegistry.at(other, PATH).instances("payments")) {
            ServiceInstance stored = group.awaitSize(1, LONG)
                    .orElseThrow()
                    .all()
                    .get(0)
                    .payload()
                    .orElseThrow();
            ServiceInstance own = registration.instance();
            return stored.equals(own)
                    ? stored.metadata().keySet()
                    : "stored " + stored.metadata() + ", but reported " + own.metadata();
        }
    }
}
