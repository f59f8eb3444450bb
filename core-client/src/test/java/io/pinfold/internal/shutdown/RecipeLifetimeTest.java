package io.pinfold.internal.shutdown;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.internal.shutdown.ActiveWork.Entry;
import io.pinfold.internal.shutdown.Admission.RecipeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecipeLifetimeTest {
    private final Shutdown shutdown = new Shutdown();
    private final ActiveWork active = shutdown.work();
    private final Map<Runnable, Duration> timers = new HashMap<>();
    private final RecipeLifetime recipe = newRecipe();
    private final List<String> events = new ArrayList<>();

    private record Job(List<String> paths, List<Thread> threads, Object group, boolean isFinishing, boolean isHandler)
            implements ActiveWork.Work {
        @Override
        public void lossReported() {}
    }

    private RecipeLifetime newRecipe() {
        return new RecipeLifetime(shutdown, (delay, task) -> {
            timers.put(task, delay);
            return () -> timers.remove(task);
        });
    }

    private Entry begin() {
        return active.add(new Job(List.of("/job"), List.of(), new Object(), true, false));
    }

    private static boolean isReleased(RecipeLifetime lifetime) {
        return !lifetime.calls().isGranted();
    }

    @Test
    void recipeIsReleasedOnceAfterTheWorkAndBeforeTheClientStopsWaiting() {
        Entry work = begin();
        recipe.close(() -> events.add("released"));
        recipe.close(() -> events.add("released again"));
        var _ = active.ended(any -> true).thenRun(() -> events.add("client closed"));
        assertEquals(RecipeState.CLOSED, recipe.state());
        assertFalse(isReleased(recipe));

        work.remove();

        assertEquals(List.of("released", "client closed"), events);
    }

    @Test
    void onlyHandlersRetainTheRecipeAfterTheGracePeriod() {
        active.add(new Job(List.of("/leader"), List.of(), new Object(), false, false));
        begin();
        Entry handler = active.add(new Job(List.of("/item"), List.of(), new Object(), true, true));
        recipe.close();

        List.copyOf(timers.keySet()).forEach(Runnable::run);
        assertFalse(isReleased(recipe));

        handler.remove();
        assertTrue(isReleased(recipe));
    }

    @Test
    void applicationCanOnlyLengthenTheGracePeriod() {
        RecipeLifetime second = newRecipe();
        Entry work = begin();

        shutdown.extendRecipeGrace(Duration.ofSeconds(2));
        recipe.close();
        shutdown.extendRecipeGrace(Duration.ofSeconds(30));
        second.close();

        assertEquals(Set.of(Duration.ofSeconds(10), Duration.ofSeconds(30)), Set.copyOf(timers.values()));
        work.remove();
        assertEquals(Map.of(), timers, "timers that would retain the recipes");
    }

    @Test
    void laterWorkDoesNotRetainTheRecipe() {
        Entry work = begin();
        recipe.close();
        begin();

        work.remove();

        assertTrue(isReleased(recipe));
    }

    @Test
    void lastWorkOfAClosingClientRetainsTheRecipe() {
        Entry work = begin();
        recipe.close();
        Entry last = begin();
        shutdown.advanceTo(Phase.FINISHING);

        work.remove();
        assertFalse(isReleased(recipe));
        last.remove();
        assertTrue(isReleased(recipe));
    }

    @Test
    void olderWorkRetainsOnlyTheRecipesThatItCreated() {
        Runnable leave = begin().enter();
        RecipeLifetime own = newRecipe();
        leave.run();
        RecipeLifetime unrelated = newRecipe();

        own.close();
        unrelated.close();

        assertFalse(isReleased(own));
        assertTrue(isReleased(unrelated));
    }

    @Test
    void neitherRequestsNorTheClosingWorkRetainTheRecipe() {
        active.addRequests("/queue");
        Runnable leave = begin().enter();

        recipe.close();
        leave.run();

        assertTrue(isReleased(recipe));
    }

    @Test
    void eachListenerLearnsOnceThatTheClientIsClosing() {
        shutdown.listen(phase -> events.add("early"));
        shutdown.listen(phase -> events.add("removed")).run();

        shutdown.advanceTo(Phase.FINISHING);
        shutdown.listen(phase -> events.add("late"));
        shutdown.advanceTo(Phase.FINISHING);
        shutdown.advanceTo(Phase.GRACE);

        assertEquals(List.of("early", "late"), events);
    }
}
