package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pinfold.LeaseLostException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.spring.CurrentLock;
import io.pinfold.spring.LockNotAcquiredException;
import io.pinfold.spring.OncePer;
import io.pinfold.spring.OncePerRun;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.Transactional;

/** The lease of an asynchronous method covers its work. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class AsyncTest {
    record Holder(Thread thread, Lease lease) {}

    private final CompletableFuture<Holder> holder = new CompletableFuture<>();
    private final CompletableFuture<String> work = new CompletableFuture<>();

    static class Exports {
        @Async
        @WithLock("export")
        public CompletableFuture<String> start(CompletableFuture<Holder> holder, CompletableFuture<String> work) {
            holder.complete(
                    new Holder(Thread.currentThread(), CurrentLock.lease().orElse(null)));
            return work;
        }

        @Async
        @OncePer(value = "P100Y", key = OncePer.IGNORE_ARGUMENTS)
        @WithLock("export")
        public void nightly(CompletableFuture<Boolean> isProtected) {
            isProtected.complete(
                    OncePerRun.current().isPresent() && CurrentLock.lease().isPresent());
        }

        @WithLock(value = "export", timeout = "0s")
        @Transactional
        public boolean tryNow() {
            return CurrentLock.lease().isPresent();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    static class Last {}

    @Configuration(proxyBeanMethods = false)
    @EnableAsync(order = 0)
    static class Early {}

    /** Its proxy ends up inside the proxy for transactions. */
    @Configuration(proxyBeanMethods = false)
    @EnableAsync(order = Ordered.HIGHEST_PRECEDENCE)
    static class First {}

    @ParameterizedTest
    @ValueSource(classes = {Last.class, Early.class, First.class})
    void lockIsHeldUntilTheFutureCompletes(Class<?> order) {
        Stack.with(order, Exports.class).run(context -> {
            CompletableFuture<String> result = startAndAwaitReturn(context);
            Exports exports = context.getBean(Exports.class);
            assertThatThrownBy(exports::tryNow).isInstanceOf(LockNotAcquiredException.class);

            work.complete("done");

            assertThat(result.get()).isEqualTo("done");
            assertThat(holder.get().lease().isOver()).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Last.class, Early.class, First.class})
    void jobAndLockAreHeldByTheThreadThatWorks(Class<?> order) {
        Stack.with(order, Exports.class).run(context -> {
            CompletableFuture<Boolean> isProtected = new CompletableFuture<>();
            context.getBean(Exports.class).nightly(isProtected);

            assertThat(isProtected.get()).isTrue();
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void withoutEnableAsyncTheCallerDoesNotWaitAndIsWarned(CapturedOutput log) {
        Stack.with(Exports.class).run(context -> {
            var _ = work.completeOnTimeout("the caller has waited", 1, TimeUnit.MINUTES);

            assertThat(context.getBean(Exports.class).start(holder, work)).isNotDone();
            assertThat(log.getAll()).contains("lock-ends-before-future", "Exports.start");
        });
    }

    @Test
    void failureOfTheFutureReachesTheCallerAndReleasesTheLock() {
        Stack.with(Last.class, Exports.class).run(context -> {
            CompletableFuture<String> result = startAndAwaitReturn(context);

            work.completeExceptionally(new IOException("disk full"));

            assertThatThrownBy(result::join).hasCauseInstanceOf(IOException.class);
            assertThat(holder.get().lease().isOver()).isTrue();
        });
    }

    @Test
    void lossOfTheLockFailsTheCallWithoutWaitingForTheFuture(LiveEnsemble ensemble) {
        Stack.with(Last.class, Exports.class).run(context -> {
            CompletableFuture<String> result = startAndAwaitReturn(context);

            ensemble.servers()
                    .expireSession(
                            context.getBean(PinfoldClient.class).session().id());

            assertThatThrownBy(result::join).hasCauseInstanceOf(LeaseLostException.class);
        });
    }

    @Test
    void interruptDoesNotReleaseTheLockWhileTheWorkContinues() {
        Stack.with(Last.class, Exports.class).run(context -> {
            CompletableFuture<String> result = startAndAwaitReturn(context);
            Thread thread = holder.get().thread();

            thread.interrupt();
            await().until(() -> !thread.isInterrupted() && work.getNumberOfDependents() > 0);

            assertThatThrownBy(context.getBean(Exports.class)::tryNow).isInstanceOf(LockNotAcquiredException.class);
            work.complete("done");
            assertThat(result.get()).isEqualTo("done");
        });
    }

    @Test
    void callThatIsRefusedBecauseOfAFutureNamesItsMethod() {
        Stack.with(Last.class, Exports.class).run(context -> {
            Exports exports = context.getBean(Exports.class);
            CompletableFuture<String> result = startAndAwaitReturn(context);

            assertThatThrownBy(exports::tryNow)
                    .hasMessageContainingAll("@Async", "Exports.start", "future")
                    .hasMessageNotContaining("raise the timeout");

            work.complete("done");
            result.get();
            String path = ZnodePath.parent(holder.get().lease().path());
            try (Lease other = DistributedLock.at(context.getBean(PinfoldClient.class), path)
                    .acquire()) {
                assertThat(other.isHeld()).isTrue();
                assertThatThrownBy(exports::tryNow).hasMessageContaining("raise the timeout");
            }
        });
    }

    /** The method has returned when a thread waits for its future. */
    private CompletableFuture<String> startAndAwaitReturn(ApplicationContext context) {
        CompletableFuture<String> result = context.getBean(Exports.class).start(holder, work);
        await().until(() -> work.getNumberOfDependents() > 0);
        return result;
    }
}
