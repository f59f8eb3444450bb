package io.pinfold.simulator.load;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.DoubleBarrierEntry;
import io.pinfold.groups.Group;
import io.pinfold.groups.Partitioner;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServiceRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The {@linkplain Load loads} on barriers, groups and partitions. */
final class GroupLoads {
    private static final Duration SETTLE = Duration.ofMillis(500);

    private GroupLoads() {}

    static void cyclicBarrier(LoadRun run, int parties) {
        meet(
                run,
                parties,
                (party, round) -> DistributedCyclicBarrier.at(run.client(party), "/rounds", parties)
                        .arrive());
    }

    static void doubleBarrier(LoadRun run, int parties) {
        meet(
                run,
                parties,
                (party, round) -> DistributedDoubleBarrier.at(run.client(party), "/double/" + round, parties)
                        .enterAsync()
                        .thenCompose(DoubleBarrierEntry::leaveAsync));
    }

    /** Each party counts down and then waits. */
    static void latch(LoadRun run, int parties) {
        meet(
                run,
                parties,
                (party, round) -> DistributedLatch.openAsync(run.client(party), "/latch/" + round, parties)
                        .thenCompose(
                                latch -> latch.countDownAsync("party-" + party).thenCompose(done -> latch.whenOpen())));
    }

    /** The parties work for different times between their meetings. */
    private static void meet(LoadRun run, int parties, BiFunction<Integer, Integer, CompletableFuture<?>> meeting) {
        for (int i = 0; i < parties; i++) {
            int party = i;
            AtomicInteger round = new AtomicInteger();
            run.repeat(
                    party,
                    () -> meeting.apply(party, round.getAndIncrement()).thenRun(() -> {}),
                    passed -> run.delay(party, Duration.ofMillis(2L * party)));
        }
    }

    /** The barrier is lowered half of the time. */
    static void barrier(LoadRun run, int waiters) {
        DistributedBarrier gate = DistributedBarrier.at(run.client(waiters), "/gate");
        comeAndGo(run, waiters, SETTLE, gate::lowerAsync, lowered -> gate.raiseAsync());
        for (int i = 0; i < waiters; i++) {
            int waiter = i;
            run.repeat(
                    waiter,
                    DistributedBarrier.at(run.client(i), "/gate")::whenRaised,
                    raised -> run.delay(waiter, SETTLE.plusMillis(100)));
        }
    }

    /** One member comes and goes, and each other member waits for the next change. */
    static void group(LoadRun run, int members) throws InterruptedException {
        for (int i = 0; i < members; i++) {
            Group.at(run.client(i), "/group", Codec.TEXT).join("member-" + i, "");
        }
        observe(run, members, client -> Group.at(client, "/group", Codec.TEXT));
        Group<String> group = Group.at(run.client(members), "/group", Codec.TEXT);
        comeAndGo(run, members, SETTLE, () -> group.joinAsync("restarting", ""), member -> member.closeAsync());
    }

    /** One instance comes and goes, and each caller waits for the next change. */
    static void registry(LoadRun run, int callers) {
        observe(run, callers, client -> ServiceRegistry.at(client, "/services").instances("orders"));
        ServiceRegistry registry = ServiceRegistry.at(run.client(callers), "/services");
        ServiceInstance instance = ServiceInstance.of("orders", "localhost", 8080);
        comeAndGo(run, callers, SETTLE, () -> registry.registerAsync(instance), entry -> entry.closeAsync());
    }

    private static void observe(LoadRun run, int observers, Function<PinfoldClient, Group<?>> group) {
        for (int i = 0; i < observers; i++) {
            String observer = "observer-" + i;
            run.progress().waiting(observer);
            group.apply(run.client(i)).onChange(change -> {
                run.progress().served(observer);
                run.progress().waiting(observer);
            });
        }
    }

    /** One member leaves and returns every 15 seconds. A partition waits while it has no owner. */
    static void partitions(LoadRun run, int members) throws InterruptedException {
        List<String> shards = shards(members);
        shards.forEach(run.progress()::waiting);
        for (int i = 1; i < members; i++) {
            run.ensemble().await(join(run, i, shards));
        }
        comeAndGo(run, 0, Duration.ofSeconds(15), () -> join(run, 0, shards), Partitioner::closeAsync);
    }

    /** Like {@link #partitions}, while another member restarts faster than the group settles. */
    static void partitionsWithRestartLoop(LoadRun run, int members) throws InterruptedException {
        comeAndGo(
                run, members, SETTLE.dividedBy(2), () -> join(run, members, shards(members)), Partitioner::closeAsync);
        partitions(run, members);
    }

    /** One member joins and leaves. All members must follow that, so it counts as one operation for each of them. */
    static void rebalancing(LoadRun run, int members) throws InterruptedException {
        for (int i = 0; i < members; i++) {
            partitioner(run, i, shards(members)).join("member-" + i);
        }
        List<String> names =
                IntStream.range(0, members).mapToObj(i -> "member-" + i).toList();
        Supplier<CompletableFuture<Partitioner>> join = () -> {
            names.forEach(run.progress()::served);
            names.forEach(run.progress()::waiting);
            return partitioner(run, members, shards(members)).joinAsync("restarting");
        };
        comeAndGo(run, members, SETTLE.multipliedBy(2), join, Partitioner::closeAsync);
    }

    private static Partitioner.Builder partitioner(LoadRun run, int member, List<String> shards) {
        return Partitioner.builder(run.client(member), "/shards")
                .resources(shards)
                .settleFor(SETTLE);
    }

    private static List<String> shards(int members) {
        return IntStream.range(0, 8 * members).mapToObj(i -> "shard-" + i).toList();
    }

    private static CompletableFuture<Partitioner> join(LoadRun run, int member, List<String> shards) {
        return partitioner(run, member, shards)
                .onAssigned(shard -> run.progress().served(shard.resource()))
                .onRevoking(shard -> run.progress().waiting(shard.resource()))
                .joinAsync("member-" + member);
    }

    private static <T> void comeAndGo(
            LoadRun run,
            int participant,
            Duration pause,
            Supplier<CompletableFuture<T>> come,
            Function<T, CompletableFuture<?>> go) {
        run.repeat(() -> come.get()
                .thenCompose(here -> run.delay(participant, pause).thenCompose(over -> go.apply(here)))
                .thenCompose(gone -> run.delay(participant, pause)));
    }
}
