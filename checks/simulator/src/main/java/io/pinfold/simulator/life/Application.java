package io.pinfold.simulator.life;

import io.pinfold.testing.sim.ClientNetwork;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.List;

/**
 * The code of the application with one version of the library. Each version has classes of its own for it, so the two share only what
 * {@link LifeWorld#shared} returns. Confined to the programs of the simulation.
 */
public interface Application {
    /** The lock and the election. */
    String MAIN = "/app/main";

    String QUEUE = "/app/queue";
    String GROUP = "/app/group";
    /** The end of the names of processes with a released version of the library. */
    String RELEASED = "-released";
    /** How many processes there are of all versions together. */
    int PROCESSES = 3;

    /** {@return the application with the library that a class loader finds} */
    static Application load(ClassLoader library, LifeWorld world) {
        try {
            Constructor<?> constructor = Class.forName(
                            Application.class.getPackageName() + ".habits.AllHabits", true, library)
                    .getConstructor(LifeWorld.class);
            return (Application) constructor.newInstance(world);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("The application does not fit " + library.getName(), e);
        }
    }

    /**
     * {@return a new process}
     *
     * @param ownCallbacks whether callbacks of its client may block
     */
    Instance start(String name, boolean ownCallbacks);

    /**
     * Everything was calm for some minutes, and the programs have no new work: what the documentation promises must be true now. Blocks.
     *
     * @param instances all processes of this version, at least one
     */
    void requireWork(List<Instance> instances) throws InterruptedException;

    /** A process of the application, for those who do not use its client. */
    interface Instance {
        String name();

        /** {@return its code, with one version of the library} */
        Application application();

        ClientNetwork network();

        LifeEnvironment environment();

        /** Begins a day: opens what is needed, and starts programs. */
        void begin() throws InterruptedException;

        /** Something happens, or has just happened, that may cost the leases of this process. */
        void disturbed();

        /** Ends all faults of this process. */
        void heal();

        /** Waits for the programs, which have no new work. */
        void awaitPrograms(Duration limit) throws InterruptedException;

        /** Closes everything in a random order; some things at the same time. */
        void closeAll() throws InterruptedException;

        /** Closes the client, perhaps before what uses it. */
        void closeClient();

        void end();
    }
}
