package io.pinfold.simulator.life.habits;

import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.framework.Codec;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.Handler;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.simulator.life.Application;
import io.pinfold.simulator.life.Exclusive;
import io.pinfold.simulator.life.ItemLog;
import io.pinfold.simulator.life.LifeWorld;
import io.pinfold.simulator.life.Pool;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Producers and consumers in each process. Items have keys and delays, handlers are slow or fail, and share a small pool. */
final class QueueHabit implements Habit {
    private static final int MOST_DELIVERIES = 4;
    private static final int KEYS = 4;
    private static final Duration HANDLING = Duration.ofSeconds(15);
    private static final Duration DONE_WITHIN = Duration.ofMinutes(10);

    private final LifeWorld world;
    private final ItemLog items;

    QueueHabit(LifeWorld world) {
        this.world = world;
        this.items = ItemLog.of(world);
    }

    private static WorkQueue<String> queue(LifeProcess process) {
        return WorkQueue.builder(process.client(), Application.QUEUE, Codec.TEXT)
                .maxDeliveries(MOST_DELIVERIES)
                .handlingTimeout(HANDLING)
                .build();
    }

    @Override
    public void begin(LifeProcess process) {
        consumeAndPut(process);
        if (process.usesNamespaces()) {
            consumeAndPut(process); // through another view of the same session
        }
    }

    private void consumeAndPut(LifeProcess process) {
        WorkQueue<String> queue = queue(process);
        Pool pool = new Pool(world, process.name() + "-handlers", 1 + world.below("queue.pool", 2));
        Handler<String> handler = delivery -> handle(process, delivery); // the type that the released library has too
        Consumption workers = queue.consume(4, pool, handler);
        process.closeLater("consumption", () -> {
            workers.close();
            pool.shutdown();
        });
        process.closeLater("queue", queue::close);
        process.repeat("put", () -> {
            for (int i = world.below("queue.burst", 4); i >= 0; i--) {
                put(queue, world.oneIn("queue.broken", 12));
            }
            world.pauseUpTo("queue.pause", Duration.ofSeconds(40));
        });
    }

    private void put(WorkQueue<String> queue, boolean isBroken) throws InterruptedException {
        String item = items.create(isBroken);
        PutOptions options = PutOptions.DEFAULT;
        if (world.oneIn("queue.delayed", 4)) {
            options = options.withDelay(Duration.ofSeconds(world.below("queue.delay", 20)));
        }
        if (!world.oneIn("queue.keyless", 3)) {
            options = options.withKey("key-" + world.below("queue.key", KEYS));
        }
        try {
            queue.put(item, options);
        } catch (OutcomeUnknownException unknown) {
            items.over(item); // perhaps it is there, perhaps not
        } catch (PinfoldException refused) {
            items.refused(item);
            throw refused;
        }
    }

    private void handle(LifeProcess process, Delivery<String> delivery) {
        if (!items.begin(delivery.item(), delivery.isOver())) {
            return;
        }
        Promises.require(world, "A handler gets no item that is lost already", !delivery.isOver(), delivery::item);
        String key = delivery.key().orElse(delivery.item());
        Exclusive alone =
                Exclusive.of(world, "One consumer at a time gets an item, or items of a key", Application.QUEUE, key);
        try (Exclusive.Stay stay = alone.enter(delivery.item() + " in " + process.name(), delivery::isHeld)) {
            for (int i = world.below("queue.time", 6); i > 0; i--) {
                world.pause(Duration.ofSeconds(1));
                stay.look();
                if (delivery.isOver()) {
                    return; // the item is not finished, so it has to be delivered again
                }
            }
            if (items.isBroken(delivery.item()) || world.oneIn("queue.fails", 12)) {
                throw new IllegalStateException("the handler fails");
            }
            items.over(delivery.item());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void requireWork(List<LifeProcess> processes) throws InterruptedException {
        WorkQueue<String> queue = queue(processes.get(0));
        for (int key = 0; key < KEYS; key++) {
            queue.put(items.create(false), PutOptions.DEFAULT.withKey("key-" + key));
        }
        WorkQueue<String> letters = queue.deadLetters();
        boolean all = world.eventually(DONE_WITHIN, () -> {
            buryAll(letters);
            return items.left().isEmpty();
        });
        Promises.require(
                world,
                "Each item is handled, or among the dead letters",
                all,
                () -> items.left() + ", " + queue.inspect());
        items.end(MOST_DELIVERIES);
        queue.close();
    }

    private void buryAll(WorkQueue<String> letters) {
        try {
            for (Optional<Delivery<String>> letter = letters.tryTake();
                    letter.isPresent();
                    letter = letters.tryTake()) {
                items.buried(letter.get().item());
                letter.get().ack();
            }
        } catch (PinfoldException | InterruptedException e) {
            world.say("dead letters: " + e);
        }
    }
}
