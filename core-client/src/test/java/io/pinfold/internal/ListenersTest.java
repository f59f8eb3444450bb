package io.pinfold.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ListenersTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Listeners<String> listeners = new Listeners<>(tasks::add, tasks::add);
    private final List<String> events = new ArrayList<>();

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void closeDropsTheQueuedCallsOfOneSubscription() {
        Consumer<String> listener = events::add;
        Subscription closed = listeners.add(listener);
        listeners.add(listener);
        listeners.publish("queued");

        closed.close();
        runTasks();
        listeners.publish("later");
        runTasks();

        assertEquals(List.of("queued", "later"), events);
    }

    @Test
    void presentStateReplacesEarlierEvents() {
        listeners.add(events::add, () -> Optional.of("present"));
        listeners.publish("earlier");
        runTasks();
        listeners.publish("later");
        runTasks();

        assertEquals(List.of("present", "later"), events);
    }
}
