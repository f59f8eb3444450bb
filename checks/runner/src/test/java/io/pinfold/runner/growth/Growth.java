package io.pinfold.runner.growth;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;

/**
 * Compares the {@link Cost} of an operation at a usual size and at ten times that size. The cheapest of several rounds
 * counts, which leaves out the first use and work in the background. The tests that use this class are slow and
 * {@code @Isolated}, and are named {@code *GrowthTest}.
 */
final class Growth {
    /** An operation is repeated at most {@code ROUNDS * OPERATIONS_PER_ROUND} times. */
    static final int ROUNDS = 3;

    static final int OPERATIONS_PER_ROUND = 20;

    /** Creates the waiters, members, keys or items among which an operation runs. */
    @FunctionalInterface
    interface Scenario {
        /** {@return the operation, which leaves the size about as it is} */
        Executable prepare(Crowd crowd, int size) throws Exception;
    }

    private record Costs(String name, int size, Cost usual, Cost large) {
        boolean isConstant() {
            return large.isAtMostTwice(usual);
        }

        @Override
        public String toString() {
            return name + ": " + usual + " at size " + size + "; " + large + " at size " + 10 * size;
        }
    }

    private Growth() {}

    /** {@return the test that ten times the size costs at most twice as much} */
    static DynamicTest constant(String name, int usualSize, Scenario scenario) {
        return dynamicTest(name, () -> {
            Costs costs = measure(name, usualSize, scenario);
            assertTrue(costs.isConstant(), costs::toString);
        });
    }

    /** {@return the test that an operation, which the manual lists as growing, still belongs on that list} */
    static DynamicTest growing(String name, String reason, int usualSize, Scenario scenario) {
        return dynamicTest(name + " grows, because " + reason, () -> {
            Costs costs = measure(name, usualSize, scenario);
            assertFalse(costs.isConstant(), () -> "Remove it from the manual's table of growing costs. " + costs);
        });
    }

    private static Costs measure(String name, int size, Scenario scenario) throws Throwable {
        Costs costs = new Costs(name, size, measure(scenario, size), measure(scenario, 10 * size));
        System.out.println(costs);
        return costs;
    }

    private static Cost measure(Scenario scenario, int size) throws Throwable {
        try (Crowd crowd = new Crowd()) {
            Executable operation = scenario.prepare(crowd, size);
            Cost cheapest = crowd.measure(operation, OPERATIONS_PER_ROUND);
            for (int round = 1; round < ROUNDS; round++) {
                cheapest = cheapest.min(crowd.measure(operation, OPERATIONS_PER_ROUND));
            }
            return cheapest;
        }
    }
}
