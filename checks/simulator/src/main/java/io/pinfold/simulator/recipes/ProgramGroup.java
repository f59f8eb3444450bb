package io.pinfold.simulator.recipes;

import java.util.ArrayList;
import java.util.List;

/**
 * The programs of a workload; they start and become calm in the order in which they were added. Confined to the
 * simulation thread.
 */
final class ProgramGroup {
    /** One program. */
    interface Actor {
        /** Starts the program. */
        void start();

        /** Ends the creation of new work. */
        void calm();

        /** Fails with an {@link AssertionError} if work is unfinished long after {@link #calm}. */
        default void requireDone() {}

        /** Ends the program's threads, if it has any. */
        default void end() {}

        /** {@return the number of grants that the program received} */
        default int grants() {
            return 0;
        }
    }

    private final List<Actor> actors = new ArrayList<>();

    <A extends Actor> A add(A actor) {
        actors.add(actor);
        return actor;
    }

    void start() {
        actors.forEach(Actor::start);
    }

    void calm() {
        actors.forEach(Actor::calm);
    }

    void requireDone() {
        actors.forEach(Actor::requireDone);
    }

    long grants() {
        return actors.stream().mapToLong(Actor::grants).sum();
    }

    void end() {
        actors.forEach(Actor::end);
    }
}
