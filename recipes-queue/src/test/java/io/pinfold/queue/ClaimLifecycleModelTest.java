package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.queue.ClaimLifecycle.Result;
import io.pinfold.queue.ClaimLifecycle.State;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs {@link ClaimLifecycle} through every order of the events that its surroundings can cause. */
class ClaimLifecycleModelTest {
    private static final int DEPTH = 8;

    private enum Event {
        SETTLE,
        REMOVED,
        LOST,
        REFUSED,
        RELEASED,
        DELAY_OVER,
        DAMAGED,
        RETURNED
    }

    /** The requests in flight and the lease, with the rules that each action must obey. */
    private static final class World implements ClaimLifecycle.Actions {
        final ClaimLifecycle claim = new ClaimLifecycle(this);
        boolean settling;
        boolean delaying;
        boolean deleting;
        boolean released;
        boolean lost;
        boolean removed;
        boolean ended;
        boolean damageUnnoticed;

        boolean allows(Event event) {
            return switch (event) {
                case SETTLE, DAMAGED -> true;
                case REMOVED, LOST, REFUSED -> settling;
                case RELEASED -> !released;
                case DELAY_OVER -> delaying;
                case RETURNED -> deleting;
            };
        }

        void apply(Event event) {
            switch (event) {
                case SETTLE -> {
                    boolean isPossible = !settling && !released && !deleting && !ended;
                    assertEquals(isPossible, claim.beginSettling(), "whether a transaction may be sent");
                    settling |= isPossible;
                }
                case REMOVED, LOST, REFUSED -> {
                    settling = false;
                    removed = event == Event.REMOVED;
                    claim.settled(Result.valueOf(event.name()));
                    assertTrue(lost || event != Event.LOST, "the holder is not told of the loss");
                }
                case RELEASED -> {
                    released = true;
                    claim.released();
                }
                case DELAY_OVER -> {
                    delaying = false;
                    claim.delayOver();
                }
                case DAMAGED -> {
                    damageUnnoticed = !deleting;
                    claim.damaged();
                    assertTrue(settling || deleting || ended, "the rest of a damaged claim stays");
                }
                case RETURNED -> {
                    deleting = false;
                    claim.returned();
                }
            }
            assertTrue(ended || settling || !damageUnnoticed, "a deletion goes unnoticed");
            assertTrue(ended || settling || delaying || deleting || !(released || removed), "the claim is stuck");
        }

        @Override
        public void loseLease() {
            assertFalse(settling || ended, "the claim's own deletion counts as a loss");
            lost = true;
            damageUnnoticed = false;
        }

        @Override
        public void checkZnodes() {
            damageUnnoticed = false;
        }

        @Override
        public void awaitDelay() {
            delaying = true;
        }

        @Override
        public void deleteZnodes() {
            assertFalse(settling || deleting || ended, "two requests end the claim");
            assertTrue(lost || released && !delaying, "the item is returned too early");
            deleting = true;
        }

        @Override
        public void end(boolean isItemRemoved) {
            assertFalse(ended || settling || deleting, "the claim ends twice or too early");
            assertEquals(removed, isItemRemoved);
            ended = true;
        }
    }

    private final Set<State> reached = EnumSet.noneOf(State.class);

    @Test
    void everyClaimEndsOnceAndOnlyAfterItsLease() {
        explore(new ArrayDeque<>());

        assertEquals(EnumSet.allOf(State.class), reached);
    }

    private void explore(Deque<Event> history) {
        World world = new World();
        assertDoesNotThrow(() -> history.forEach(world::apply), history::toString);
        reached.add(world.claim.state());
        for (Event event : Event.values()) {
            if (history.size() < DEPTH && world.allows(event)) {
                history.addLast(event);
                explore(history);
                history.removeLast();
            }
        }
    }
}
