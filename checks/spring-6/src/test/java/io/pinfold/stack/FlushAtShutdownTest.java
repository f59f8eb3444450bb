package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.internal.shutdown.Shutdown;
import io.pinfold.spring.CurrentLock;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.transaction.annotation.Transactional;

/** A bean stores what it has buffered when it is destroyed, through a method with a lock. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class FlushAtShutdownTest {
    static class Totals {
        @WithLock("totals")
        @Transactional
        public boolean add() {
            return CurrentLock.lease().isPresent();
        }
    }

    abstract static class Buffer implements DisposableBean {
        final List<Object> flushes = new ArrayList<>();

        abstract Totals totals();

        @Override
        public void destroy() {
            try {
                flushes.add(totals().add());
            } catch (RuntimeException e) {
                flushes.add(e);
            }
        }
    }

    static class Injected extends Buffer {
        @Autowired
        Totals totals;

        @Override
        Totals totals() {
            return totals;
        }
    }

    @DependsOn("totals")
    static class Provided extends Buffer {
        @Autowired
        ObjectProvider<Totals> totals;

        @Override
        Totals totals() {
            return totals.getObject();
        }
    }

    @DependsOn("totals")
    static class LazilyInjected extends Buffer {
        @Autowired
        @Lazy
        Totals totals;

        @Override
        Totals totals() {
            return totals;
        }
    }

    static class StartersClient {}

    static class OwnClient {
        @Bean
        PinfoldClient client(@Value("${pinfold.servers}") String servers) {
            return PinfoldClient.builder(servers).build();
        }
    }

    static class DependentClient {
        @Bean
        @DependsOn("totals")
        PinfoldClient client(@Value("${pinfold.servers}") String servers) {
            return PinfoldClient.builder(servers).build();
        }
    }

    static Stream<Arguments> applications() {
        return Stream.of(StartersClient.class, OwnClient.class, LazyInitializationBeanFactoryPostProcessor.class)
                .flatMap(setup -> Stream.of(Injected.class, Provided.class, LazilyInjected.class)
                        .map(buffer -> Arguments.of(setup, buffer)));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void callWorksUnderItsLockAndTheClientIsClosedAfterwards(Class<?> setup, Class<?> type) {
        AtomicReference<Buffer> buffer = new AtomicReference<>();
        AtomicReference<PinfoldClient> client = new AtomicReference<>();

        Stack.checked()
                .withBean("totals", Totals.class)
                .withUserConfiguration(type, setup)
                .run(context -> {
                    buffer.set(context.getBean(Buffer.class));
                    client.set(context.getBean(PinfoldClient.class));
                });

        assertThat(buffer.get().flushes).containsExactly(true);
        assertThat(client.get().session().state()).isEqualTo(SessionState.CLOSED);
    }

    static class Running implements DisposableBean {
        private final CompletableFuture<Void> began = new CompletableFuture<>();
        private final List<String> events = new CopyOnWriteArrayList<>();

        @WithLock("running")
        public void workUntil(Callable<Boolean> isOver) {
            began.complete(null);
            await().until(isOver);
            events.add("work ended");
        }

        List<String> awaitWork() {
            began.join();
            return events;
        }

        @Override
        public void destroy() {
            events.add("destroyed");
        }
    }

    record FailingStart(Running running, PinfoldClient client, AtomicReference<List<String>> events)
            implements SmartInitializingSingleton {
        @Override
        public void afterSingletonsInstantiated() {
            Shutdown shutdown = LeaseRunner.shutdown(client.runtime());
            new Thread(() -> running.workUntil(() -> shutdown.phase() != Phase.OPEN)).start();
            events.set(running.awaitWork());
            throw new IllegalStateException("the start fails");
        }
    }

    @Test
    void failedStartWaitsForRunningWorkBeforeItDestroysItsBean() {
        AtomicReference<List<String>> events = new AtomicReference<>();

        Stack.checked(Running.class, FailingStart.class)
                .withBean(AtomicReference.class, () -> events)
                .run(context -> assertThat(context).getFailure().hasMessage("the start fails"));

        assertThat(events.get()).containsExactly("work ended", "destroyed");
    }

    @Test
    void clientMayItselfDependOnALockedBean() {
        Stack.checked()
                .withBean("totals", Totals.class)
                .withUserConfiguration(DependentClient.class)
                .run(context -> assertThat(context.getBean(Totals.class).add()).isTrue());
    }
}
