package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/** Spring Integration 7 has a generic registry, and a kind of lock with a time to live. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class DistributedLockRegistryTest {
    record Stock(LockRegistry<DistributedLock> locks) {}

    @Test
    @SuppressWarnings("LockNotBeforeTry") // closing the context releases the lock after a failure
    void registryHasDistributedLocksThatLastUntilTheyAreUnlocked() {
        ApplicationContextRunner shop = Stack.with(Stock.class);
        shop.run(first -> shop.run(second -> {
            DistributedLock mine = first.getBean(Stock.class).locks().obtain("tea");
            DistributedLock theirs = second.getBean(Stock.class).locks().obtain("tea");

            mine.lock(Duration.ofNanos(1));
            assertThat(first.getBean(Stock.class).locks().obtain("tea")).isEqualTo(mine);
            assertThat(mine.tryLock(Duration.ZERO, Duration.ofNanos(1))).isTrue();
            mine.unlock();
            assertThat(theirs.tryLock(Duration.ofMillis(50), Duration.ofDays(1)))
                    .isFalse();
            assertThat(theirs.tryLock()).isFalse();
            mine.unlock();

            assertThat(theirs.tryLock(1, TimeUnit.MINUTES)).isTrue();
            theirs.unlock();
            assertThatThrownBy(theirs::unlock).isInstanceOf(IllegalMonitorStateException.class);
            assertThatThrownBy(theirs::newCondition).isInstanceOf(UnsupportedOperationException.class);
            Thread.currentThread().interrupt();
            assertThatThrownBy(theirs::lockInterruptibly).isInstanceOf(InterruptedException.class);
        }));
    }
}
