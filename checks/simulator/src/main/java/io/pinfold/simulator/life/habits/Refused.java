package io.pinfold.simulator.life.habits;

import io.pinfold.simulator.life.LifeWorld;
import java.util.Collections;
import java.util.List;

/** Calls with wrong arguments, as they happen in every program. Stateless. */
final class Refused {
    /** Contains nothing but a null that the compiler does not see. */
    static final List<Object> NOTHING = Collections.singletonList(null);

    /** A call that must fail. */
    @FunctionalInterface
    interface Call {
        Object make() throws InterruptedException;
    }

    private Refused() {}

    /** Makes the call, which must throw an exception; what else it did must show later. */
    static void by(String call, LifeWorld world, Call wrong) throws InterruptedException {
        try {
            Object result = wrong.make();
            Promises.broken(world, "A wrong argument is refused: " + call, result);
        } catch (NullPointerException | IllegalArgumentException refused) {
            world.say(call + " was refused");
        }
    }
}
