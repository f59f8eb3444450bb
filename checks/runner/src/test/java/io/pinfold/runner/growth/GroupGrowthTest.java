package io.pinfold.runner.growth;

import static io.pinfold.runner.growth.Growth.constant;
import static io.pinfold.runner.growth.Growth.growing;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.framework.Codec;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.Group;
import io.pinfold.groups.Membership;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServicePool;
import io.pinfold.groups.ServiceRegistry;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;

/** The {@link Growth} of the operations of groups, service pools and latches, and of asking for a leader. */
@Tag("slow")
@Isolated
class GroupGrowthTest {
    private static final int MEMBERS = 100;

    @TestFactory
    Stream<DynamicTest> tenTimesTheMembersCostAtMostTwiceAsMuch() {
        return Stream.of(
                constant("call through a pool", MEMBERS, call(pool -> pool)),
                constant(
                        "call through a pool with a zone and a grace period",
                        MEMBERS,
                        call(pool -> pool.preferZone("eu-1").keepFor(Duration.ofHours(1)))),
                constant("call beside an ejected instance", MEMBERS, (crowd, size) -> {
                    ServicePool pool = pool(crowd, size, builder -> builder.ejectAfter(1, Duration.ofHours(1)));
                    pool.noteFailure(pool.choose().orElseThrow());
                    return () -> assertEquals(size - 1, pool.candidates().size());
                }),
                constant("reading a group's member", MEMBERS, (crowd, size) -> {
                    Group<String> group = group(crowd, size);
                    return () -> assertTrue(group.members().get("member-0").isPresent());
                }),
                constant("registering a service", MEMBERS, (crowd, size) -> {
                    ServiceRegistry registry = registry(crowd, size);
                    int[] next = {size};
                    return () -> registry.register(instance(next[0]++)).close();
                }),
                constant("counting down a latch", MEMBERS, GroupGrowthTest::countDown),
                constant("asking who leads", MEMBERS, GroupGrowthTest::askWhoLeads));
    }

    @TestFactory
    Stream<DynamicTest> theseCostsGrow() {
        return Stream.of(
                growing(
                        "call through a pool with a filter",
                        "the filter may answer differently at each call",
                        MEMBERS,
                        call(pool -> pool.filter(instance -> instance.port().isPresent()))),
                growing(
                        "change of a group",
                        "its listeners get a new view of all members",
                        MEMBERS,
                        GroupGrowthTest::changeGroup));
    }

    private static Growth.Scenario call(UnaryOperator<ServicePool.Builder> options) {
        return (crowd, size) -> {
            ServicePool pool = pool(crowd, size, options);
            return () -> assertFalse(pool.call(ServiceInstance::address).isEmpty());
        };
    }

    private static ServicePool pool(Crowd crowd, int instances, UnaryOperator<ServicePool.Builder> options)
            throws InterruptedException {
        ServicePool pool =
                options.apply(registry(crowd, instances).pool("payments")).build();
        await().until(() -> pool.candidates().size() == instances);
        return pool;
    }

    private static ServiceRegistry registry(Crowd crowd, int instances) throws InterruptedException {
        ServiceRegistry registry = ServiceRegistry.at(crowd.client(0), "/services");
        for (int i = 0; i < instances; i++) {
            registry.register(instance(i));
        }
        return registry;
    }

    private static ServiceInstance instance(int number) {
        return ServiceInstance.of("payments", "host-" + number, 8080);
    }

    private static Group<String> group(Crowd crowd, int members) throws InterruptedException {
        Group<String> group = Group.at(crowd.client(0), "/workers", Codec.TEXT);
        for (int i = 0; i < members; i++) {
            group.join("member-" + i, "idle");
        }
        await().until(() -> group.members().size() == members);
        return group;
    }

    private static Executable changeGroup(Crowd crowd, int members) throws InterruptedException {
        Group<String> group = group(crowd, members);
        Membership<String> own = group.join("own", "0");
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        AtomicInteger reported = new AtomicInteger();
        group.onChange(change -> {
            reported.set(change.members().size());
            change.updated().forEach(member -> member.payload().ifPresent(seen::add));
        });
        // A listener that has not yet heard of the member gets its first update as part of its joining.
        await().until(() -> reported.get() == members + 1);
        int[] next = {1};
        return () -> {
            String state = Integer.toString(next[0]++);
            own.update(state).get();
            assertEquals(state, seen.take());
        };
    }

    private static Executable countDown(Crowd crowd, int counted) throws InterruptedException {
        DistributedLatch latch = DistributedLatch.open(crowd.client(0), "/loaded", 100 * counted);
        for (int i = 0; i < counted; i++) {
            latch.countDown("part-" + i);
        }
        int[] next = {counted};
        return () -> assertTrue(latch.countDown("part-" + next[0]++));
    }

    private static Executable askWhoLeads(Crowd crowd, int candidates) throws InterruptedException {
        for (int i = 0; i < candidates; i++) {
            var _ = LeaderElection.at(crowd.client(0), "/election").campaignAsync();
        }
        LeaderObserver observer = LeaderObserver.at(crowd.client(0), "/election");
        await().until(() -> observer.leader().isPresent());
        return () -> assertTrue(observer.leader().isPresent());
    }
}
