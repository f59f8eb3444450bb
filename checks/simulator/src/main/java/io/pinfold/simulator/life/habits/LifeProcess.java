package io.pinfold.simulator.life.habits;

import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.RetryPolicy;
import io.pinfold.simulator.life.Application;
import io.pinfold.simulator.life.LifeEnvironment;
import io.pinfold.simulator.life.LifeWorld;
import io.pinfold.simulator.life.Pool;
import io.pinfold.testing.sim.ClientNetwork;
import io.pinfold.testing.sim.ProgramThread;
import io.pinfold.testing.sim.Programs;
import io.pinfold.testing.sim.SimClientEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A process of the application: one client, several programs, and what they have open. Confined to the programs of the simulation. */
final class LifeProcess implements Application.Instance {
    static final Duration SESSION = Duration.ofSeconds(20);
    private static final int CALLBACK_THREADS = 16;
    private static final Duration LONGEST_CLOSE = Duration.ofMinutes(2);
    private static final Duration AFTER_A_FAILURE = Duration.ofSeconds(1);

    /** Closes something; may block. */
    @FunctionalInterface
    interface Closer {
        void close() throws Exception;
    }

    private final AllHabits application;
    private final LifeWorld world;
    private final String name;
    private final ClientNetwork network;
    private final LifeEnvironment environment;
    private final PinfoldClient client;
    private final boolean ownCallbacks;
    private final Pool callbacks;
    private final Map<String, ProgramThread> running = new LinkedHashMap<>();
    private final Map<String, Closer> open = new LinkedHashMap<>();
    private long disturbedNanos = Long.MIN_VALUE / 2;
    private int numbers;

    /** @param ownCallbacks whether callbacks of the client may block */
    LifeProcess(AllHabits application, LifeWorld world, String name, boolean ownCallbacks) {
        this.application = application;
        this.world = world;
        this.name = name;
        this.ownCallbacks = ownCallbacks;
        this.network = new ClientNetwork(world.cluster(), world.programs()::requireTurn);
        this.callbacks = new Pool(world, name + "-callbacks", CALLBACK_THREADS);
        this.environment =
                new LifeEnvironment(new SimClientEnvironment(network, name), ownCallbacks ? callbacks : null);
        this.client = PinfoldClient.builder(SimClientEnvironment.connectString(world.cluster()))
                .name(name)
                .sessionTimeout(SESSION)
                .retry(RetryPolicy.exponential(Duration.ofMillis(50), Duration.ofSeconds(2)))
                .build(environment);
    }

    /** {@return whether callbacks of the client may block} */
    boolean hasOwnCallbacks() {
        return ownCallbacks;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Application application() {
        return application;
    }

    @Override
    public void begin() throws InterruptedException {
        for (Habit habit : application.habits()) {
            habit.begin(this);
        }
    }

    /** {@return whether each recipe has its own view of the client} */
    boolean usesNamespaces() {
        return world.isPeculiar("namespaces", 2);
    }

    PinfoldClient client() {
        return usesNamespaces() ? client.namespace("/") : client;
    }

    @Override
    public ClientNetwork network() {
        return network;
    }

    @Override
    public LifeEnvironment environment() {
        return environment;
    }

    @Override
    public void disturbed() {
        disturbedNanos = world.nowNanos();
    }

    /** {@return whether nothing happened for a while that may cost a lease} */
    boolean isSmooth() {
        return world.nowNanos() - disturbedNanos > 2 * SESSION.toNanos();
    }

    @Override
    public void heal() {
        network.isolate(false);
        network.loseNothing();
        environment.refuse(LifeEnvironment.Refusal.NOTHING);
    }

    // ---- programs ----

    /** Runs a program. A failure that the documentation foresees is no reason to stop while there is work. */
    void repeat(String what, Programs.Code once) {
        String program = what + "." + ++numbers;
        running.put(program, world.start(name + "." + program, () -> {
            while (world.isBusy()) {
                try {
                    once.run();
                } catch (PinfoldException | InterruptedException e) {
                    world.pause(AFTER_A_FAILURE);
                } catch (RuntimeException e) {
                    Promises.broken(world, "Calls fail with documented exceptions only: " + what, LifeWorld.trace(e));
                    world.pause(AFTER_A_FAILURE);
                }
            }
            running.remove(program);
        }));
    }

    /** {@return a name without its number} */
    private static String kind(String numbered) {
        return numbered.substring(0, numbered.indexOf('.'));
    }

    @Override
    public void awaitPrograms(Duration limit) throws InterruptedException {
        if (!world.eventually(limit, running::isEmpty)) {
            running.forEach((program, thread) -> {
                Throwable where = new Throwable(program);
                where.setStackTrace(thread.getStackTrace());
                Promises.broken(world, "Each call ends: " + kind(program), where + " " + LifeWorld.trace(where));
            });
            running.clear();
        }
    }

    // ---- what is open ----

    /** Closes something in the evening. */
    void closeLater(String what, Closer closer) {
        open.put(what + "." + ++numbers, closer);
    }

    @Override
    public void closeAll() throws InterruptedException {
        List<String> left = new ArrayList<>(open.keySet());
        Map<String, ProgramThread> closing = new LinkedHashMap<>();
        while (!left.isEmpty()) {
            String what = left.remove(world.below("close", left.size()));
            closing.put(what, world.start(name + ".close." + what, () -> {
                close(what);
                closing.remove(what);
            }));
            if (world.oneIn("close.wait", 2)) {
                world.pauseUpTo("close.pause", Duration.ofSeconds(3));
            }
        }
        if (!world.eventually(LONGEST_CLOSE, closing::isEmpty)) {
            closing.forEach((what, thread) -> Promises.broken(
                    world, "close() ends: " + kind(what), what + " at " + List.of(thread.getStackTrace())));
        }
    }

    private void close(String what) throws Exception {
        Closer closer = open.remove(what);
        try {
            if (closer != null) {
                closer.close();
            }
        } catch (PinfoldException e) {
            world.say("closing " + what + " of " + name + ": " + e);
        } catch (RuntimeException e) {
            Promises.broken(world, "What is open can be closed: " + kind(what), LifeWorld.trace(e));
        }
    }

    @Override
    public void closeClient() {
        client.close();
    }

    @Override
    public void end() {
        client.close();
        callbacks.release(); // what was open may still report its end
    }
}
