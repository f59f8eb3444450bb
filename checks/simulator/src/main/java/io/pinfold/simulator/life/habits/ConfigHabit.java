package io.pinfold.simulator.life.habits;

import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.framework.Codec;
import io.pinfold.simulator.life.LifeWorld;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** A configuration that all processes follow, and a counter of which each request makes an object of its own. */
final class ConfigHabit implements Habit {
    static final String PATH = "/app/config";
    static final String COUNTER = "/app/hits";
    private static final int RUSH = 30;
    private static final Duration SOON = Duration.ofMinutes(2);

    private final LifeWorld world;
    private final List<ConfigTree> trees = new ArrayList<>();
    /** The version that each process sees. */
    private final List<Supplier<String>> views;

    private final AtomicLong versions;
    private final AtomicLong counted;
    private final AtomicLong uncertain;

    ConfigHabit(LifeWorld world) {
        this.world = world;
        this.views = world.shared("config.views", ArrayList::new);
        this.versions = world.shared("config.versions", AtomicLong::new);
        this.counted = world.shared("hits.counted", AtomicLong::new);
        this.uncertain = world.shared("hits.uncertain", AtomicLong::new);
    }

    @Override
    public void begin(LifeProcess process) {
        ConfigTree tree = ConfigTree.at(process.client(), PATH);
        trees.add(tree);
        Supplier<String> view = () -> tree.snapshot().get("version", Codec.TEXT).orElse("none");
        views.add(view);
        process.closeLater("config", () -> {
            views.remove(view);
            tree.close();
        });
        process.repeat("publish", () -> {
            publish(tree);
            world.pauseUpTo("config.pause", Duration.ofSeconds(60));
        });
        process.repeat("count", () -> {
            count(process);
            world.pauseUpTo("count.pause", Duration.ofSeconds(5));
        });
    }

    private String publish(ConfigTree tree) {
        long number = versions.incrementAndGet();
        String version = Long.toString(number);
        tree.publish(
                Map.of("version", version.getBytes(StandardCharsets.UTF_8), "other/" + number % 3, new byte[] {1}));
        return version;
    }

    private void count(LifeProcess process) {
        DistributedCounter hits = DistributedCounter.at(process.client(), COUNTER);
        uncertain.incrementAndGet();
        try {
            hits.incrementAndGet();
            counted.incrementAndGet();
            uncertain.decrementAndGet();
        } catch (OutcomeUnknownException unknown) {
            return; // it stays uncertain, which the check allows for
        } catch (PinfoldException refused) {
            uncertain.decrementAndGet();
        }
        if (world.oneIn("count.closed", 3)) {
            hits.close();
        }
    }

    @Override
    public void requireWork(List<LifeProcess> processes) throws InterruptedException {
        String version = publish(trees.get(0));
        for (Supplier<String> view : views) {
            boolean seen = world.eventually(SOON, () -> view.get().equals(version));
            Promises.require(
                    world, "A configuration reports every change", seen, () -> view.get() + " instead of " + version);
        }
        trees.clear();
        for (LifeProcess process : processes) {
            for (int i = 0; i < RUSH; i++) {
                count(process);
            }
        }
        try (DistributedCounter hits = DistributedCounter.at(processes.get(0).client(), COUNTER)) {
            long value = hits.get();
            Promises.require(
                    world,
                    "A change of a counter happens exactly once",
                    counted.get() <= value && value <= counted.get() + uncertain.get(),
                    () -> value + " instead of " + counted + " and up to " + uncertain + " more");
        }
    }
}
