package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

@PinfoldTest
@Timeout(180)
@Tag("slow")
class ConsumerBeansTest {
    /** Has the same phase as the consumers. */
    static class Store implements SmartLifecycle, AutoCloseable {
        final List<String> events = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> proceed = new CompletableFuture<>();
        private volatile boolean running;

        void store(String item) {
            events.add("begin " + item);
            proceed.join();
            events.add("end " + item);
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            events.add("stop");
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public void close() {
            events.add("close");
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Mail {
        @Bean
        WorkQueue<String> mails(PinfoldClient client, @Value("${spring.application.name}") String name) {
            return WorkQueue.at(client, "/" + name, Codec.TEXT);
        }

        @Bean
        Store store() {
            return new Store();
        }

        @Bean
        Consumption senders(WorkQueue<String> mails, Store store) {
            return mails.consume(1, mail -> store.store(mail.item()));
        }

        @Bean
        Boolean pausedDuringTheStart(Consumption senders) {
            return senders.isPaused();
        }
    }

    @SuppressWarnings("unchecked")
    private static void put(ApplicationContext context, String item) throws InterruptedException {
        context.getBean(WorkQueue.class).put(item);
    }

    @Test
    void handlerEndsBeforeItsBeansAreStoppedAndNoFurtherOneStarts() {
        Applications.with(Mail.class).run(context -> {
            Store store = context.getBean(Store.class);
            Consumption senders = context.getBean(Consumption.class);
            put(context, "a");
            await().until(() -> store.events.contains("begin a"));
            put(context, "b");

            Thread closer = new Thread(context::close);
            closer.start();
            await().until(() -> senders.isPaused() && closer.getState() != Thread.State.RUNNABLE);
            store.proceed.complete(null);
            closer.join();

            assertThat(store.events).containsExactly("begin a", "end a", "stop", "close");
        });
    }

    @Test
    void consumerRunsOnlyWhileTheContextDoes() {
        Applications.with(Mail.class).run(context -> {
            Store store = context.getBean(Store.class);
            store.proceed.complete(null);
            assertThat(context.getBean("pausedDuringTheStart")).isEqualTo(true);

            context.stop();
            assertThat(context.getBean(Consumption.class).isPaused()).isTrue();
            put(context, "a");
            context.start();

            await().until(() -> store.events.contains("end a"));
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class OnDemand {
        @Bean
        @Lazy
        Consumption onDemand(WorkQueue<String> mails) {
            return mails.consume(1, mail -> {});
        }
    }

    @Test
    void lazyInitializationStartsTheConsumersWithoutTheirOwnLazy() {
        Applications.with(Mail.class, OnDemand.class)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> {
                    assertThat(context.getBeanFactory().getSingletonNames())
                            .contains("senders")
                            .doesNotContain("onDemand", "pausedDuringTheStart");
                    Store store = context.getBean(Store.class);
                    store.proceed.complete(null);
                    put(context, "a");

                    await().until(() -> store.events.contains("end a"));
                });
    }

    @Test
    void eachItemIsAnObservationThatIsTaggedWithTheBean() {
        Applications.with(Mail.class, JobsTest.Observed.class).run(context -> {
            context.getBean(Store.class).proceed.complete(null);
            put(context, "a");
            put(context, "b");

            MeterRegistry meters = context.getBean(MeterRegistry.class);
            await().until(() -> meters.timer("pinfold.queue.item", "consumer", "senders", "error", "none")
                            .count()
                    == 2);
        });
    }
}
