package io.pinfold.server.engine;

import static io.pinfold.server.engine.SharedMemory.CONNECTION_BYTES;
import static io.pinfold.server.engine.SharedMemory.SESSION_BYTES;
import static io.pinfold.server.engine.SharedMemory.WATCH_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.engine.Capacity.Ensemble;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** The properties of the limits, in random histories in which each resource grows as far as its limit allows, or shrinks. */
class CapacityTest {
    private static final long SEED = Long.getLong("pinfold.seed", 1);
    private static final SharedMemory BUDGET = new SharedMemory(4 << 20, 1 << 20, 50, 100, 50, 10, 1_000, false, 0);
    private static final Ensemble ALONE = new Ensemble(false, true, 0);

    private record State(SharedMemory budget, Ensemble ensemble, MemoryUse use, Capacity capacity) {
        State with(MemoryUse next) {
            return new State(budget, ensemble, next, Capacity.of(budget, next, ensemble, capacity));
        }

        long dataLimit() {
            return budget.dataBytes() - capacity.lentBytes();
        }
    }

    @Test
    void whatIsAdmittedFitsIntoTheBudget() {
        forEachStep((before, after) -> {
            SharedMemory budget = after.budget;
            MemoryUse use = after.use;
            long beyondBase = Math.max(0, use.sessions() - budget.baseSessions()) * SESSION_BYTES
                    + Math.max(0, use.connections() - budget.baseConnections()) * CONNECTION_BYTES
                    + Math.max(0, use.watches() - budget.baseWatches() - budget.failoverWatches()) * WATCH_BYTES;
            assertTrue(beyondBase <= after.capacity.lentBytes(), after::toString);
            assertTrue(use.dataBytes() + beyondBase <= budget.dataBytes() + budget.dataBytes() / 16, after::toString);
        });
    }

    @Test
    void whatIsAdmittedStaysWithinItsLimit() {
        forEachStep((before, after) -> {
            assertTrue(after.use.watches() <= after.capacity.allWatches(), after::toString);
            assertTrue(
                    after.dataLimit() >= Math.min(before.dataLimit(), after.use.dataBytes()),
                    () -> before + " " + after);
            assertTrue(after.use.connections() <= after.capacity.connections(), after::toString);
            // Restored watches can claim more room for the next failover than is free.
            if (after.use.watches() <= after.capacity.newWatches()) {
                assertTrue(after.use.sessions() <= after.capacity.sessions(), after::toString);
            }
        });
    }

    @Test
    void baseLimitsAndTheRestOfTheDataLimitAreAlwaysAvailable() {
        forEachStep((before, after) -> {
            SharedMemory budget = after.budget;
            assertTrue(after.dataLimit() >= budget.dataBytes() - budget.lendableBytes(), after::toString);
            assertTrue(after.capacity.sessions() >= budget.baseSessions(), after::toString);
            assertTrue(after.capacity.connections() >= budget.baseConnections(), after::toString);
            assertTrue(after.capacity.newWatches() >= budget.baseWatches(), after::toString);
        });
    }

    @Test
    void memberOfAnEnsembleHasRoomForHalfAsManyWatchesAgain() {
        forEachStep((before, after) -> assertTrue(
                !after.ensemble.hasPeers() || after.capacity.allWatches() >= after.capacity.newWatches() * 3 / 2,
                after::toString));
    }

    /** {@code HeapBudgetTest} keeps the rows of the sizing table below these fractions. */
    @Test
    void twoThirdsOfTheBaseConnectionsAndThreeQuartersOfTheBaseWatchesSurviveEveryFailover() {
        forEachStep((before, after) -> {
            long watches = after.budget.baseWatches() * 3L / 4;
            long connections = after.budget.baseConnections() * 2L / 3;
            MemoryUse row = new MemoryUse(after.use.dataBytes(), after.use.sessions(), watches, connections, 0);
            MemoryUse moved = row.afterFailover(2, watches);
            Capacity capacity = Capacity.of(after.budget, moved, after.ensemble, Capacity.NONE);
            assertTrue(moved.watches() <= capacity.allWatches(), after::toString);
            assertTrue(moved.connections() <= capacity.connections(), after::toString);
        });
    }

    @Test
    void restoredWatchesLeaveRoomForTheConnectionsThatBringThem() {
        SharedMemory of128Megabytes =
                new SharedMemory(64 << 20, 16 << 20, 26_214, 52_428, 26_214, 2_184, 21_845, false, 0);
        MemoryUse moved = new MemoryUse(0, 6_000, 2_000 * 35, 2_000, 0).afterFailover(2, 35);

        Capacity capacity = Capacity.of(of128Megabytes, moved, new Ensemble(true, true, 0), Capacity.NONE);

        assertEquals(new MemoryUse(0, 6_000, 105_017, 3_000, 0), moved);
        assertTrue(moved.connections() <= capacity.connections(), capacity::toString);
        assertTrue(moved.watches() <= capacity.allWatches(), capacity::toString);
    }

    @Test
    void repeatedCalculationChangesNothing() {
        forEachStep((before, after) -> assertEquals(after, after.with(after.use)));
    }

    @Test
    void memberThatMayNotBorrowHasItsBaseLimits() {
        assertEquals(
                new Capacity(0, 50, 10, 100, 150),
                Capacity.of(BUDGET, new MemoryUse(0, 0, 0, 0, 0), new Ensemble(true, false, 0), Capacity.NONE));
    }

    @Test
    void watchesThatWereAdmittedStayBelowTheLimitWhenBorrowingEnds() {
        MemoryUse use = new MemoryUse(0, 0, 1_000, 0, 0);
        Capacity before = Capacity.of(BUDGET, use, new Ensemble(true, true, 0), Capacity.NONE);

        assertEquals(
                new Capacity(before.lentBytes(), 50, 10, 100, 1_000),
                Capacity.of(BUDGET, use, new Ensemble(true, false, 0), before));
    }

    @Test
    void newSessionHasToFitIntoEveryVoter() {
        Ensemble nearlyFullPeer = new Ensemble(true, true, BUDGET.lendableBytes() - 7 * SESSION_BYTES);

        assertEquals(
                67,
                Capacity.of(BUDGET, new MemoryUse(0, 60, 0, 0, 0), nearlyFullPeer, Capacity.NONE)
                        .sessions());
    }

    @Test
    void explicitConnectionLimitAppliesWhenTheDataIsFullAndDoesNotLowerItsLimit() {
        SharedMemory fixed = new SharedMemory(4 << 20, 1 << 20, 50, 100, 50, 10, 1_000, true, 0);

        Capacity capacity = Capacity.of(fixed, new MemoryUse(4 << 20, 0, 0, 900, 0), ALONE, Capacity.NONE);

        assertEquals(1_000, capacity.connections());
        assertEquals(0, capacity.lentBytes());
    }

    private static void forEachStep(BiConsumer<State, State> property) {
        Random random = new Random(SEED);
        for (int history = 0; history < 300; history++) {
            long data = random.nextLong(1 << 20, 1 << 30);
            int watches = 2 * random.nextInt(1, 100_000);
            SharedMemory budget = new SharedMemory(
                    data,
                    random.nextInt(5) == 0 ? 0 : data / 4,
                    random.nextInt(1, 100_000),
                    watches,
                    watches / 2,
                    random.nextInt(1, 10_000),
                    random.nextInt(10_000, 100_000),
                    false,
                    0);
            Ensemble ensemble = new Ensemble(random.nextBoolean(), random.nextInt(5) > 0, 0);
            MemoryUse empty = new MemoryUse(0, 0, 0, 0, 0);
            State state = new State(budget, ensemble, empty, Capacity.NONE).with(empty);
            for (int step = 0; step < 100; step++) {
                State next = state.with(change(state, random));
                property.accept(state, next);
                state = next;
            }
        }
    }

    private static MemoryUse change(State state, Random random) {
        long data = state.use.dataBytes();
        long sessions = state.use.sessions();
        long watches = state.use.watches();
        long connections = state.use.connections();
        switch (random.nextInt(6)) {
            case 0 -> data = move(data, state.dataLimit(), random);
            case 1 -> data = move(data, state.dataLimit() + state.dataLimit() / 16, random);
            case 2 -> sessions = move(sessions, state.capacity.sessions(), random);
            case 3 -> connections = move(connections, state.capacity.connections(), random);
            case 4 -> watches = move(watches, state.capacity.newWatches(), random);
            default -> watches = move(watches, state.capacity.allWatches(), random);
        }
        return new MemoryUse(data, sessions, watches, connections, 0);
    }

    /** {@return any amount that the limit admits, and often the largest one} */
    private static long move(long used, long limit, Random random) {
        long largest = Math.max(used, limit);
        return random.nextInt(3) == 0 ? largest : random.nextLong(largest + 1);
    }
}
