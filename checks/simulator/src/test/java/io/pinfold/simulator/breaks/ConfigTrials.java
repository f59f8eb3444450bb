package io.pinfold.simulator.breaks;

import static io.pinfold.simulator.breaks.Trials.LONG;
import static io.pinfold.simulator.breaks.Trials.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Subscription;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigSnapshot;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.ConfigValue;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.config.Migrations;
import io.pinfold.config.Publication;
import io.pinfold.config.Refusal;
import io.pinfold.config.Versioned;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Waiting;
import io.pinfold.simulator.breaks.Trials.Closing;
import io.pinfold.simulator.breaks.Trials.Counted;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Uses of counters, values, ids, configurations, rollouts and migrations. */
final class ConfigTrials {
    private ConfigTrials() {}

    static void addTo(Map<String, Supplier<Trial>> all) {
        all.put("counter", Counters::new);
        all.put(
                "counter that is set",
                () -> Use.changing(
                        other -> counter(other).addAndGet(1),
                        1L,
                        5L,
                        other -> counter(other).get(),
                        (client, other) -> {
                            counter(client).set(5);
                            return null;
                        }));
        all.put("counter that is compared and set", () -> new Counters() {
            private long before;

            @Override
            void change(PinfoldClient client) {
                assertTrue(use(counter(client)).compareAndSet(before, ++before), "No other client changed it");
            }
        });
        all.put("atomic value", Values::new);
        all.put(
                "atomic value that is set",
                () -> Use.changing(
                        other -> value(other).set("a"),
                        "a",
                        "b",
                        other -> value(other).get().value(),
                        (client, other) -> value(client).set("b")));
        all.put("atomic value that is compared and set", () -> new Values() {
            @Override
            void change(PinfoldClient client) {
                AtomicValue<String> value = use(value(client));
                Versioned<String> before = value.get();
                assertTrue(value.compareAndSet(before, before.value() + 'x'), "No other client changed it");
            }
        });
        all.put(
                "counter that is followed",
                () -> followed(
                        other -> counter(other).addAndGet(1),
                        (client, listener) -> counter(client).onChange(listener)));
        all.put(
                "atomic value that is followed",
                () -> followed(
                        other -> value(other).update(text -> text + 'x'),
                        (client, listener) -> value(client)
                                .onChange(now -> listener.accept(now.value().length()))));
        all.put("ids", Ids::new);
        all.put("configuration", Configurations::new);
        all.put(
                "configuration that is set",
                () -> Use.changing(other -> publish(other, "a"), "a", "b", ConfigTrials::limit, (client, other) -> {
                    try (ConfigTree tree = tree(client)) {
                        return tree.set("limit", Codec.TEXT, "b", -1);
                    }
                }));
        all.put(
                "configuration that is set if it has a version",
                () -> Use.changing(other -> publish(other, "a"), "a", "b", ConfigTrials::limit, (client, other) -> {
                    try (ConfigTree tree = tree(client)) {
                        return tree.set("limit", Codec.TEXT, "b", 0);
                    }
                }));
        all.put("publication", Publications::new);
        all.put("publication that is undone", ConfigTrials::undone);
        all.put(
                "configuration that is followed",
                () -> Use.seeing(other -> publish(other, "a"), "b", (client, other) -> {
                    try (ConfigTree tree = tree(client)) {
                        ConfigValue<String> value = tree.value("limit", Codec.TEXT, "");
                        CompletableFuture<String> changed = new CompletableFuture<>();
                        value.onChange((before, after) -> {
                            if (after.equals("b")) {
                                changed.complete(after);
                            }
                        });
                        publish(other, "b");
                        return Waiting.atMost(changed, LONG).orElseThrow(() -> new Trials.NeverTrueException());
                    }
                }));
        all.put(
                "configuration that is loaded",
                () -> Use.seeing(other -> publish(other, "a"), Optional.of("a"), (client, other) -> {
                            try (ConfigTree tree = tree(client)) {
                                ConfigSnapshot snapshot = Waiting.forever(tree.ready());
                                return snapshot.get("limit", Codec.TEXT);
                            }
                        })
                        .outlastingOutages());
        all.put(
                "configuration cache",
                () -> Use.seeing(other -> publish(other, "a"), Optional.of("a"), (client, other) -> {
                    try (ConfigCache cache = ConfigCache.bounded(client, "/config", 1000)) {
                        Waiting.forever(cache.ready());
                        Waiting.forever(cache.getAsync("limit"));
                        return cache.get("limit", Codec.TEXT);
                    }
                }));
        all.put(
                "refusals",
                () -> Use.seeing(
                        other -> {
                            publish(other, "none");
                            ConfigTree careful = ConfigTree.builder(other, "/config")
                                    .member("m")
                                    .build();
                            careful.value("limit", Codec.INT_TEXT, 1);
                            until(() -> !careful.refusals().isEmpty());
                            return null;
                        },
                        List.of("b"),
                        (client, other) -> {
                            try (ConfigTree tree = tree(client)) {
                                return tree.refusals().stream()
                                        .map(Refusal::process)
                                        .toList();
                            }
                        }));
        all.put(
                "staged value",
                () -> Use.changing(
                        other -> publish(other, "a"),
                        "a for all",
                        "a, and b for some",
                        ConfigTrials::stage,
                        (client, other) -> {
                            stage(client, "b");
                            return null;
                        }));
        all.put(
                "rollout that is finished",
                () -> Use.changing(
                        ConfigTrials::publishAndStage,
                        "a, and b for some",
                        "b for all",
                        ConfigTrials::stage,
                        (client, other) -> {
                            try (ConfigTree tree = tree(client)) {
                                tree.rollout("limit", Codec.TEXT).finish();
                            }
                            return null;
                        }));
        all.put(
                "rollout that is withdrawn",
                () -> Use.changing(
                        ConfigTrials::publishAndStage,
                        "a, and b for some",
                        "a for all",
                        ConfigTrials::stage,
                        (client, other) -> {
                            try (ConfigTree tree = tree(client)) {
                                tree.rollout("limit", Codec.TEXT).withdraw();
                            }
                            return null;
                        }));
        all.put("migrations", Steps::new);
    }

    /** Registers a listener for a number. */
    private interface Follow {
        Subscription by(PinfoldClient client, LongConsumer listener);
    }

    /** The listener gets the current number first, then each later one or only the last ones, in order. */
    private static Trial followed(Use.Step<?> increment, Follow follow) {
        return Use.seeing(increment, 4L, (client, other) -> {
            List<Long> seen = new ArrayList<>();
            try (Subscription subscription = follow.by(client, seen::add)) {
                for (int i = 0; i < 3; i++) {
                    increment.by(other);
                }
                until(() -> seen.contains(4L));
            }
            assertEquals(List.copyOf(new TreeSet<>(seen)), seen);
            return seen.get(seen.size() - 1);
        });
    }

    private static DistributedCounter counter(PinfoldClient client) {
        return DistributedCounter.at(client, "/counter");
    }

    private static AtomicValue<String> value(PinfoldClient client) {
        return AtomicValue.at(client, "/value", Codec.TEXT, "");
    }

    private static ConfigTree tree(PinfoldClient client) {
        return ConfigTree.at(client, "/config");
    }

    private static Publication publish(PinfoldClient client, String limit) {
        try (ConfigTree tree = tree(client)) {
            return tree.publish(Map.of("limit", Codec.TEXT.encode(limit)));
        }
    }

    private static void stage(PinfoldClient client, String limit) {
        try (ConfigTree tree = tree(client)) {
            tree.rollout("limit", Codec.TEXT).stage(limit, 100);
        }
    }

    private static Object publishAndStage(PinfoldClient client) {
        publish(client, "a");
        stage(client, "b");
        return "b";
    }

    private static String limit(PinfoldClient other) throws InterruptedException {
        return text(ConfigTree.builder(other, "/config"));
    }

    private static String stage(PinfoldClient other) throws InterruptedException {
        String own = limit(other);
        String members = text(ConfigTree.builder(other, "/config").member("m"));
        return own.equals(members) ? own + " for all" : own + ", and " + members + " for some";
    }

    private static String text(ConfigTree.Builder builder) throws InterruptedException {
        try (ConfigTree tree = builder.build()) {
            Waiting.forever(tree.ready());
            return tree.value("limit", Codec.TEXT, "").get();
        }
    }

    /** The undone publication is either complete or missing. */
    private static Trial undone() {
        return new Use(
                other -> publish(other, "a"),
                (client, other) -> {
                    publish(client, "b").undo();
                    return null;
                },
                (told, other) -> {
                    String now = limit(other);
                    assertTrue(
                            told.isDone() ? now.equals("a") : Set.of("a", "b").contains(now),
                            () -> now + ", told " + told);
                });
    }

    /** Each step runs once, and the process that ran it gets it as the result. */
    private static final class Steps implements Trial {
        private static List<String> migrate(PinfoldClient client) {
            return Migrations.at(client, "/migrations")
                    .step("1-create", List.of(Op.create("/made", new byte[0])))
                    .step("2-change", List.of(Op.set("/made", new byte[0])))
                    .run();
        }

        @Override
        public Object call(PinfoldClient client) {
            return migrate(client);
        }

        @Override
        public void judge(Told told, PinfoldClient other) {
            List<String> left = migrate(other);
            if (told.isDone()) {
                assertEquals(List.of("1-create", "2-change"), told.result());
                assertEquals(List.of(), left);
            }
            assertEquals(1, other.get("/made").version());
        }
    }

    private static class Counters extends Counted {
        @Override
        void change(PinfoldClient client) {
            use(counter(client)).addAndGet(1);
        }

        @Override
        long count(PinfoldClient other) {
            return counter(other).get();
        }
    }

    private static class Values extends Counted {
        @Override
        void change(PinfoldClient client) {
            use(value(client)).update(text -> text + 'x');
        }

        @Override
        long count(PinfoldClient other) {
            return value(other).get().value().length();
        }
    }

    private static final class Configurations extends Counted {
        @Override
        void change(PinfoldClient client) {
            try (ConfigTree tree = use(ConfigTree.at(client, "/config"))) {
                tree.update("limit", Codec.TEXT, "", text -> text + 'x');
            }
        }

        @Override
        long count(PinfoldClient other) {
            try {
                byte[] data = other.get("/config/limit").data();
                return data == null ? 0 : data.length;
            } catch (NoNodeException never) {
                return 0;
            }
        }
    }

    private static final class Ids implements Trial {
        private final Set<Long> ids = new HashSet<>();

        private void take(PinfoldClient client) {
            IdGenerator generator = IdGenerator.blocksOf(2, client, "/ids");
            for (int i = 0; i < 3; i++) {
                long id = generator.next();
                assertTrue(ids.add(id), () -> "The id " + id + " was given out twice");
            }
        }

        @Override
        public @Nullable Object call(PinfoldClient client) {
            take(client);
            return null;
        }

        @Override
        public void judge(Told told, PinfoldClient other) {
            take(other);
        }
    }

    /** All keys of a publication change, or none. */
    private static final class Publications extends Closing {
        @Override
        public Object call(PinfoldClient client) {
            try (ConfigTree tree = use(ConfigTree.at(client, "/config"))) {
                tree.publish(Map.of("a", new byte[] {1}, "b", new byte[] {1}));
                return true;
            }
        }

        @Override
        public void judge(Told told, PinfoldClient other) {
            List<String> keys = other.exists("/config").isPresent() ? other.children("/config") : List.of();
            boolean a = keys.contains("a");
            assertEquals(a, keys.contains("b"), () -> "half of it is there: " + keys);
            assertTrue(told.isDone() ? a : !a || told.mayHaveHappened(), () -> "there: " + a + ", told " + told);
        }
    }
}
