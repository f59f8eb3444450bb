package io.pinfold.simulator.life;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.groups.Partitioner;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.testing.sim.SimClientEnvironment;
import java.beans.Expression;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes of 0.7.0 work beside balanced members of a partitioner, and with a semaphore that was resized back. */
@Tag("long")
class ReleasedFormatsTest {
    private static final String RELEASE_0_7_0 = "7e4a9296";
    private static final String PATH = "/recipe";
    private static final Duration SETTLED = Duration.ofSeconds(5);
    private static final List<String> SHARDS =
            IntStream.range(0, 8).mapToObj(i -> "shard-" + i).toList();

    /** An object, or a class for its static methods, of either library. */
    private record Handle(Object target) {
        Handle call(String name, Object... arguments) throws Exception {
            return new Handle(new Expression(target, name, arguments).getValue());
        }
    }

    private final ClassLoader current = getClass().getClassLoader();
    private final ClassLoader released;
    private final LifeWorld world = new LifeWorld(1, line -> {});
    private final Map<String, Handle> members = new TreeMap<>();
    private int processes;

    ReleasedFormatsTest() throws IOException {
        released = ReleasedLibrary.load(RELEASE_0_7_0);
    }

    @AfterEach
    void endPrograms() {
        world.programs().end();
    }

    /** {@return the builder of a recipe in a new process} */
    private Handle builder(ClassLoader library, Class<?> recipe) throws Exception {
        Handle client = new Handle(library.loadClass(PinfoldClient.class.getName()))
                .call("builder", SimClientEnvironment.connectString(world.cluster()))
                .call("build", new SimClientEnvironment(world.cluster(), "process" + processes++));
        return new Handle(library.loadClass(recipe.getName())).call("builder", client.target(), PATH);
    }

    /** {@return the shares after a rolling deployment} Every shard must have one owner after each step. */
    private List<Integer> deploy(ClassLoader library) throws Exception {
        List<Integer> shares = new ArrayList<>();
        for (String id : List.of("worker-0", "worker-1", "worker-2", "worker-3")) {
            if (members.containsKey(id)) {
                members.get(id).call("close");
            }
            Handle builder = builder(library, Partitioner.class).call("resources", SHARDS);
            if (library.equals(current)) {
                builder.call("balanced");
            }
            members.put(id, builder.call("join", id, SETTLED));
            world.pause(SETTLED);

            shares.clear();
            List<Object> owned = new ArrayList<>();
            for (Handle member : members.values()) {
                Set<?> share = (Set<?>) member.call("owned").target();
                owned.addAll(share);
                shares.add(share.size());
            }
            assertEquals(SHARDS, owned.stream().map(Object::toString).sorted().toList(), members::toString);
        }
        return shares;
    }

    @Test
    void everyShardHasOneOwnerDuringAnUpgradeAndARollback() throws Exception {
        world.programs().run("operator", () -> {
            List<Integer> uneven = deploy(released);
            assertNotEquals(List.of(2, 2, 2, 2), uneven);
            assertEquals(List.of(2, 2, 2, 2), deploy(current));
            assertEquals(uneven, deploy(released));
        });
    }

    @Test
    void releasedProcessUsesASemaphoreThatWasResizedBack() throws Exception {
        world.programs().run("operator", () -> {
            Handle resized = builder(current, DistributedSemaphore.class).call("build");
            for (int size : List.of(4, 8, 4)) {
                resized.call("resize", size);
            }

            Handle old = builder(released, DistributedSemaphore.class)
                    .call("permits", 4)
                    .call("build");
            old.call("acquire", 4);
            assertEquals(Optional.empty(), old.call("tryAcquire").target());
        });
    }
}
