package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pinfold.LeaseLostException;
import io.pinfold.SessionExpiredException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.TestEnsemble;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@PinfoldTest
@Timeout(180)
class PinfoldLockProviderTest {
    /** ShedLock does not unlock what it could not extend. If that had failed, nothing would keep the lock of a task that goes on. */
    @Test
    @Tag("slow")
    void lockThatIsExtendedWithoutConnectionIsNotFreeWhileItsTaskRuns(TestEnsemble ensemble) {
        PinfoldClient client = ensemble.client("job");
        LockProvider locks = new PinfoldLockProvider(client, new RecipePaths("/app"));
        SimpleLock lock = locks.lock(lasting(Duration.ofMillis(1))).orElseThrow();
        ensemble.faults().isolate(client);
        await().atMost(Duration.ofMinutes(1)).until(() -> client.sessionState() != SessionState.CONNECTED);

        SimpleLock extended = lock.extend(Duration.ofMillis(1), Duration.ZERO).orElseThrow();

        ensemble.faults().restore(client);
        await().atMost(Duration.ofMinutes(1)).until(() -> client.sessionState() == SessionState.CONNECTED);
        assertThat(locks.lock(lasting(Duration.ofDays(1)))).isEmpty();
        extended.unlock();
        awaitFreeLock(locks);
    }

    @Test
    @Tag("slow")
    void taskLearnsThatAnotherInstanceMayHaveRunBesideIt(TestEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("lost");
        LockProvider locks = new PinfoldLockProvider(client, new RecipePaths("/lost"));
        SimpleLock lock = locks.lock(lasting(Duration.ofDays(1))).orElseThrow();

        ensemble.faults().expire(client);
        awaitFreeLock(locks);

        assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
    }

    @Test
    @Tag("slow")
    void extendedLockOutlivesTheCollectionOfItsFormerObject(PinfoldClient client) {
        LockProvider locks = new PinfoldLockProvider(client, new RecipePaths("/extended"));
        SimpleLock extended = locks.lock(lasting(Duration.ofMillis(1)))
                .orElseThrow()
                .extend(Duration.ofDays(1), Duration.ZERO)
                .orElseThrow();

        // A forgotten lock becomes free only through the cleaner. The second time, it has finished all earlier work.
        LockProvider others = new PinfoldLockProvider(client, new RecipePaths("/forgotten"));
        for (int round = 0; round < 2; round++) {
            await().until(() -> others.lock(lasting(Duration.ofMillis(1))).isPresent());
            await().until(
                            () -> {
                                System.gc();
                                return others.lock(lasting(Duration.ofDays(1)));
                            },
                            Optional::isPresent)
                    .orElseThrow()
                    .unlock();
        }

        assertThat(locks.lock(lasting(Duration.ofDays(1)))).isEmpty();
        extended.unlock();
        awaitFreeLock(locks);
    }

    @Test
    void lostReplyDoesNotUseUpTheMinimumTimeWithoutARun(TestEnsemble ensemble) {
        PinfoldClient client = ensemble.client("unlucky");
        client.create("/unlucky/locked-until/job", null, CreateOptions.PERSISTENT.withParents());
        LockProvider locks = new PinfoldLockProvider(client, new RecipePaths("/unlucky"));
        CompletableFuture<Void> lost =
                ensemble.faults().dropReplyOf(client, OpType.MULTI).once();

        locks.lock(new LockConfiguration(Instant.now(), "job", Duration.ofDays(1), Duration.ofDays(1)))
                .orElseThrow()
                .unlock();

        assertThat(lost).isDone();
    }

    /** The thread may be doing something else when that lock is lost. */
    @Test
    void lockThatATaskTakesItselfInterruptsNobody(TestEnsemble ensemble) throws Throwable {
        PinfoldClient client = ensemble.client("nested");
        LockProvider locks = new PinfoldLockProvider(client, new RecipePaths("/nested"));
        SimpleLock kept = new DefaultLockingTaskExecutor(locks)
                .executeWithLock(
                        () -> locks.lock(lasting(Duration.ofDays(1))).orElseThrow(),
                        new LockConfiguration(Instant.now(), "outer", Duration.ofDays(1), Duration.ZERO))
                .getResult();

        ensemble.faults().expire(client);
        awaitFreeLock(locks);

        assertThat(Thread.interrupted()).isFalse();
        assertThatThrownBy(kept::unlock).isInstanceOf(LeaseLostException.class);
    }

    /** Unlocks again, because closing the client would otherwise wait for the lock's task. */
    private static void awaitFreeLock(LockProvider locks) {
        await().ignoreException(SessionExpiredException.class)
                .until(() -> locks.lock(lasting(Duration.ofDays(1))), Optional::isPresent)
                .orElseThrow()
                .unlock();
    }

    private static LockConfiguration lasting(Duration atMost) {
        return new LockConfiguration(Instant.now(), "job", atMost, Duration.ZERO);
    }
}
