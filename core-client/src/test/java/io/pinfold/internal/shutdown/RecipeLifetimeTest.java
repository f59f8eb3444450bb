package io.pinfold.internal.shutdown;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.internal.shutdown.ActiveWork.Entry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecipeLifetimeTest {
    private final ActiveWork active = new ActiveWork();
    private final List<Runnable> timers = new ArrayList<>();
    private final RecipeLifetime recipe = new RecipeLifetime(active, timers::add);
    private final List<String> events = new ArrayList<>();

    private record Job(List<String> paths, List<Thread> threads, Object group, boolean isFinishing)
            implements ActiveWork.Work {
        @Override
        public void lossReported() {}
    }

    private Entry begin() {
        return active.add(new Job(List.of("/job"), List.of(), new Object(), true));
    }

    @Test
    void recipeIsReleasedOnceAfterTheWorkAndBeforeTheClientStopsWaiting() {
        Entry work = begin();
        recipe.close(() -> events.add("released"));
        recipe.close(() -> events.add("released again"));
        var unused = active.ended(any -> true).thenRun(() -> events.add("client closed"));
        assertTrue(recipe.isClosed());
        assertFalse(recipe.isReleased());

        work.remove();

        assertEquals(List.of("released", "client closed"), events);
    }

    @Test
    void onlyWorkThatEndsByItselfRetainsTheRecipeAfterTheGracePeriod() {
        active.add(new Job(List.of("/leader"), List.of(), new Object(), false));
        Entry work = begin();
        recipe.close();

        timers.forEach(Runnable::run);
        assertFalse(recipe.isReleased());

        work.remove();
        assertTrue(recipe.isReleased());
    }

    @Test
    void laterWorkDoesNotRetainTheRecipe() {
        Entry work = begin();
        recipe.close();
        begin();

        work.remove();

        assertTrue(recipe.isReleased());
    }

    @Test
    void lastWorkOfAClosingClientRetainsTheRecipe() {
        Entry work = begin();
        recipe.close();
        Entry last = begin();
        active.refuseNewWork();

        work.remove();
        assertFalse(recipe.isReleased());
        last.remove();
        assertTrue(recipe.isReleased());
    }

    @Test
    void olderWorkRetainsOnlyTheRecipesThatItCreated() {
        Runnable leave = begin().enter();
        RecipeLifetime own = new RecipeLifetime(active, timers::add);
        leave.run();
        RecipeLifetime unrelated = new RecipeLifetime(active, timers::add);

        own.close();
        unrelated.close();

        assertFalse(own.isReleased());
        assertTrue(unrelated.isReleased());
    }

    @Test
    void neitherRequestsNorTheClosingWorkRetainTheRecipe() {
        active.addRequests("/queue");
        Runnable leave = begin().enter();

        recipe.close();
        leave.run();

        assertTrue(recipe.isReleased());
    }

    @Test
    void eachListenerLearnsOnceThatTheClientIsClosing() {
        active.closing().listen(() -> events.add("early"));
        active.closing().listen(() -> events.add("removed")).run();

        active.refuseNewWork();
        active.closing().listen(() -> events.add("late"));
        active.refuseNewWork();

        assertEquals(List.of("early", "late"), events);
    }
}
