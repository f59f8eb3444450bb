package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.Migrations;
import io.pinfold.config.Publication;
import io.pinfold.config.Rollout;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.GuardedWrites;
import io.pinfold.framework.Lease;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockSet;
import io.pinfold.locks.WriteLease;
import io.pinfold.runner.RunnerUser.Code;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An outage begins with the reply to a write. The blocking call ends, and admits that the write may have happened. */
@Tag("slow")
class BlockingWritesTest {
    private static final String PATH = "/recipe";
    private static final byte[] DATA = {1};
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

    enum Write {
        SET,
        DELETE_RECURSIVELY,
        GUARDED_SET,
        COUNTER,
        ATOMIC_VALUE,
        CONFIG_UPDATE,
        CONFIG_SET,
        PUBLISH,
        UNDO,
        STAGE_ROLLOUT,
        FINISH_ROLLOUT,
        WITHDRAW_ROLLOUT,
        MIGRATION,
        LOWER_BARRIER,
        RAISE_BARRIER,
        OPEN_LATCH,
        COUNT_DOWN,
        RESIZE,
        COMPLETE_JOB,
        PROCLAIM
    }

    @ParameterizedTest
    @EnumSource
    void unansweredWriteEndsWithAnUnknownOutcome(Write write) throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            PinfoldClient client = connect(ensemble);
            assertFailsInOutage(ensemble, client, prepare(write, client), OutcomeUnknownException.class);
        });
    }

    /** These write only ephemeral znodes, which the recipe deletes when it can. */
    @SimulatedTest
    void unansweredAttemptEnds(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = connect(ensemble);
        WriteLease writing =
                DistributedReadWriteLock.at(client, "/prices").write().acquire();
        assertFailsInOutage(ensemble, client, writing::downgrade, LeaseLostException.class);

        JobGuard job =
                JobGuard.builder(client, "/job").period(RunnerUser.FOREVER).build();
        job.tryBegin().orElseThrow().close();
        for (Code attempt : List.<Code>of(
                job::tryBegin,
                DistributedLock.at(client, "/lock")::tryAcquire,
                LockSet.of(client, "/a", "/b")::tryAcquire,
                DistributedRateLimiter.at(client, "/rate", 1, TIMEOUT)::tryAcquire,
                DistributedSemaphore.builder(client, "/permits").permits(1).build()::tryAcquire)) {
            assertFailsInOutage(ensemble, client, attempt, PinfoldException.class);
        }
    }

    private static PinfoldClient connect(SimulatedEnsemble ensemble) {
        return ensemble.client(
                "writer", builder -> builder.operationTimeout(TIMEOUT).sessionTimeout(SESSION_TIMEOUT));
    }

    private static void assertFailsInOutage(
            SimulatedEnsemble ensemble, PinfoldClient client, Code call, Class<?> expected) throws Exception {
        ensemble.advance(Duration.ofSeconds(1));
        var _ = ensemble.faults()
                .dropReplyOf(client, OpType.WRITE)
                .once()
                .thenRun(() -> ensemble.faults().isolate(client));
        Duration start = ensemble.elapsed();

        assertThatThrownBy(call::run).isInstanceOf(expected);

        assertThat(ensemble.elapsed().minus(start)).isLessThan(SESSION_TIMEOUT.plus(TIMEOUT));
        ensemble.faults().restore(client);
        ensemble.advance(SESSION_TIMEOUT);
    }

    private static Code prepare(Write write, PinfoldClient client) throws Exception {
        client.create(PATH, null);
        DistributedBarrier barrier = DistributedBarrier.at(client, "/barrier");
        return switch (write) {
            case SET -> () -> client.set(PATH, DATA);
            case DELETE_RECURSIVELY -> () -> client.deleteRecursively(PATH);
            case GUARDED_SET -> {
                Lease lease = DistributedLock.at(client, "/lock").acquire();
                yield () -> GuardedWrites.under(client, lease).set(PATH, DATA, -1);
            }
            case COUNTER -> again(DistributedCounter.at(client, PATH)::incrementAndGet);
            case ATOMIC_VALUE -> {
                AtomicValue<Integer> value = AtomicValue.at(client, PATH, Codec.INT, 0);
                yield again(() -> value.update(old -> old + 1));
            }
            case MIGRATION -> Migrations.at(client, "/steps").step("first", List.of(Op.set(PATH, DATA)))::run;
            case LOWER_BARRIER -> barrier::lower;
            case RAISE_BARRIER -> {
                barrier.lower();
                yield barrier::raise;
            }
            case OPEN_LATCH -> () -> DistributedLatch.open(client, "/latch", 2);
            case COUNT_DOWN -> {
                DistributedLatch latch = DistributedLatch.open(client, "/latch", 2);
                yield () -> latch.countDown("first");
            }
            case RESIZE -> {
                DistributedSemaphore semaphore = DistributedSemaphore.builder(client, "/permits")
                        .permits(1)
                        .build();
                semaphore.acquire().close();
                yield () -> semaphore.resize(2);
            }
            case COMPLETE_JOB ->
                JobGuard.builder(client, PATH)
                        .period(RunnerUser.FOREVER)
                        .build()
                        .tryBegin()
                        .orElseThrow()::complete;
            case PROCLAIM -> {
                Leadership leadership = LeaderElection.at(client, PATH).campaign();
                yield () -> leadership.proclaim("address");
            }
            default -> prepareConfig(write, ConfigTree.at(client, PATH));
        };
    }

    private static Code prepareConfig(Write write, ConfigTree config) {
        Publication first = config.publish(Map.of("key", DATA));
        Rollout<byte[]> rollout = config.rollout("key", Codec.BYTES);
        rollout.stage(DATA, 10);
        return switch (write) {
            case CONFIG_UPDATE -> () -> config.update("key", Codec.BYTES, DATA, old -> DATA);
            case CONFIG_SET -> () -> config.set("key", Codec.BYTES, DATA, 0);
            case PUBLISH -> () -> config.publish(Map.of("key", DATA));
            case UNDO -> first::undo;
            case STAGE_ROLLOUT -> () -> rollout.stage(DATA, 50);
            case FINISH_ROLLOUT -> rollout::finish;
            case WITHDRAW_ROLLOUT -> rollout::withdraw;
            default -> throw new AssertionError(write);
        };
    }

    /** The first call also creates the writer's marker. */
    private static Code again(Code call) throws Exception {
        call.run();
        return call;
    }
}
