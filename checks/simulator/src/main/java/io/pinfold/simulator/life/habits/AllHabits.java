package io.pinfold.simulator.life.habits;

import io.pinfold.simulator.life.Application;
import io.pinfold.simulator.life.LifeWorld;
import java.util.ArrayList;
import java.util.List;

/** The habits of a life, of which the seed chooses some. Loaded once for each version of the library. */
public final class AllHabits implements Application {
    private final LifeWorld world;
    private final List<Habit> habits;

    /** @param world the simulation */
    public AllHabits(LifeWorld world) {
        this.world = world;
        List<Habit> all = List.of(
                new LockHabit(world),
                new ElectionHabit(world),
                new JobHabit(world),
                new QueueHabit(world),
                new GroupHabit(world),
                new PartitionHabit(world),
                new ConfigHabit(world),
                new CallbackHabit(world),
                new SemaphoreHabit(world),
                new ReadWriteHabit(world),
                new GateHabit(world),
                new MeetingHabit(world),
                new RoundHabit(world),
                new ShutdownHabit(this, world));
        this.habits = all.stream()
                .filter(habit -> world.isPeculiar(habit.getClass().getSimpleName(), 2))
                .toList();
    }

    List<Habit> habits() {
        return habits;
    }

    @Override
    public Instance start(String name, boolean ownCallbacks) {
        return new LifeProcess(this, world, name, ownCallbacks);
    }

    @Override
    public void requireWork(List<Instance> instances) throws InterruptedException {
        List<LifeProcess> processes = new ArrayList<>();
        instances.forEach(instance -> processes.add((LifeProcess) instance));
        for (Habit habit : habits) {
            habit.requireWork(processes);
        }
    }
}
