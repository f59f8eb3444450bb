package io.pinfold.simulator.life.habits;

import io.pinfold.simulator.life.LifeWorld;
import io.pinfold.simulator.life.ReleasedLibrary;
import java.util.Set;
import java.util.function.Supplier;

/** What the processes with this version of the library find out. Stateless. */
final class Promises {
    static final boolean IS_RELEASED = Promises.class.getClassLoader() instanceof ReleasedLibrary;

    /** What the released version did not keep yet. Only processes with the current one check it. */
    private static final Set<String> LATER = Set.of(
            // It did not check the lease when the job returned.
            "A job that stopped early is not completed",
            // It did not know of maxHold.
            "remaining() is no longer than maxHold",
            // It waited for a time without any change of the members' data.
            "onSettled reports a new member when none came or went for a while",
            // It took the znode of another member with the same name in its process for its own.
            "Who is present is there once",
            // It ran the next callback in the same thread with that flag.
            "A callback is not interrupted by the flag of another one",
            // It looked at the lease before it gave the item to the user's executor.
            "A handler gets no item that is lost already");

    private Promises() {}

    /** Like {@link LifeWorld#require}. */
    static void require(LifeWorld world, String promise, boolean kept, Supplier<Object> seen) {
        if (!kept) {
            broken(world, promise, seen.get());
        }
    }

    /** Like {@link LifeWorld#broken}. */
    static void broken(LifeWorld world, String promise, Object seen) {
        if (!IS_RELEASED) {
            world.broken(promise, seen);
        } else if (!LATER.contains(promise)) {
            world.broken(promise, "with the released library: " + seen);
        }
    }
}
