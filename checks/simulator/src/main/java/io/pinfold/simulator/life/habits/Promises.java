package io.pinfold.simulator.life.habits;

import io.pinfold.simulator.life.LifeWorld;
import io.pinfold.simulator.life.ReleasedLibrary;
import java.util.function.Supplier;

/** What the processes with this version of the library find out. Stateless. */
final class Promises {
    static final boolean IS_RELEASED = Promises.class.getClassLoader() instanceof ReleasedLibrary;

    private Promises() {}

    /** Like {@link LifeWorld#require}. */
    static void require(LifeWorld world, String promise, boolean kept, Supplier<Object> seen) {
        if (!kept) {
            broken(world, promise, seen.get());
        }
    }

    /** Like {@link LifeWorld#broken}. */
    static void broken(LifeWorld world, String promise, Object seen) {
        world.broken(promise, IS_RELEASED ? "with the released library: " + seen : seen);
    }
}
