package io.pinfold.simulator.life.habits;

import io.pinfold.groups.DuplicateMemberException;
import io.pinfold.groups.Partition;
import io.pinfold.groups.Partitioner;
import io.pinfold.simulator.life.Exclusive;
import io.pinfold.simulator.life.LifeWorld;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** All processes divide shards among them; opening a shard fails now and then. */
final class PartitionHabit implements Habit {
    static final String PATH = "/app/shards";
    private static final List<String> SHARDS = List.of("a", "b", "c", "d", "e");
    private static final Duration SOON = Duration.ofMinutes(3);

    private final LifeWorld world;
    private final Map<String, Exclusive.Stay> open;

    PartitionHabit(LifeWorld world) {
        this.world = world;
        this.open = world.shared("shards", TreeMap::new);
    }

    @Override
    public void begin(LifeProcess process) {
        Consumer<Partition> open = shard -> opened(process, shard); // the type that the released library has too
        Consumer<Partition> close = shard -> closed(process, shard);
        world.start(process.name() + ".shards", () -> {
            while (world.isBusy()) {
                try {
                    Partitioner shards = Partitioner.builder(process.client(), PATH)
                            .resources(SHARDS)
                            .onAssigned(open)
                            .onRevoking(close)
                            .join(process.name(), Duration.ofSeconds(30));
                    process.closeLater("partitioner", shards::close);
                    return;
                } catch (DuplicateMemberException | io.pinfold.PinfoldException refused) {
                    world.pause(Duration.ofSeconds(1));
                }
            }
        });
    }

    private void opened(LifeProcess process, Partition shard) {
        Promises.require(
                world,
                "onAssigned gets no partition that is lost already",
                !shard.lease().isOver(),
                shard::toString);
        if (world.oneIn("shard.fails", 6)) {
            throw new IllegalStateException("the shard cannot be opened");
        }
        Exclusive owner = Exclusive.of(world, "A partition has one owner at a time", PATH, shard.resource());
        open.put(
                process.name() + "/" + shard.resource(),
                owner.enter(process.name() + " " + shard, () -> shard.lease().isHeld()));
    }

    private void closed(LifeProcess process, Partition shard) {
        Exclusive.Stay stay = open.remove(process.name() + "/" + shard.resource());
        if (stay != null) {
            stay.close();
        }
    }

    @Override
    public void requireWork(List<LifeProcess> processes) throws InterruptedException {
        boolean all = world.eventually(SOON, () -> served().size() == SHARDS.size());
        Promises.require(world, "Each partition has an owner that opened it", all, () -> "served are " + served());
    }

    private Set<String> served() {
        TreeSet<String> served = new TreeSet<>();
        open.keySet().forEach(place -> served.add(place.substring(place.indexOf('/') + 1)));
        return served;
    }
}
