package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.spring.LeaderOnly;
import io.pinfold.spring.OncePer;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import jakarta.jms.ConnectionFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.core.JmsTemplate;

/** Message listeners that only one instance may run. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class MessageListenersTest {
    private static final String WARNING = "unprotected";
    /** The broker is in this JVM, and opens no port. */
    private static final ConnectionFactory BROKER = new ActiveMQConnectionFactory("vm://orders?create=false");

    static class OnLeader {
        @JmsListener(destination = "orders")
        @LeaderOnly
        public void receive(String order) {}
    }

    static class Inherited extends OnLeader {
        @Override
        public void receive(String order) {}
    }

    static class Repeated {
        @JmsListener(destination = "orders")
        @JmsListener(destination = "returns")
        @LeaderOnly
        public void receive(String order) {}
    }

    static class OncePerKey {
        @JmsListener(destination = "orders")
        @OncePer(value = "P1D", key = "#order")
        public void receive(String order) {}
    }

    @ParameterizedTest
    @ValueSource(classes = {OnLeader.class, Inherited.class, Repeated.class, OncePerKey.class})
    void listenerThatCanBeSkippedIsRefused(Class<?> bean) {
        Stack.checked(bean)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll(bean.getName() + ".receive", "acknowledged without being handled"));
    }

    static class Harmless {
        @JmsListener(destination = "orders")
        @WithLock("orders")
        public void receive(String order) {}

        @JmsListener(destination = "ticks")
        @OncePer(value = "P1D", key = OncePer.IGNORE_ARGUMENTS)
        public void tick(String tick) {}

        @LeaderOnly
        public void clean() {}
    }

    @Test
    void otherMethodsAreNotReported(CapturedOutput log) {
        Stack.checked(Harmless.class).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(log.getAll()).doesNotContain(WARNING);
        });
    }

    @EnableJms
    static class Importer {
        final List<String> handled = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> began = new CompletableFuture<>();
        final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

        @Bean
        static DefaultJmsListenerContainerFactory jmsListenerContainerFactory(
                @Value("${auto-startup:false}") boolean autoStartup) {
            DefaultJmsListenerContainerFactory factory = new DefaultJmsListenerContainerFactory();
            factory.setConnectionFactory(BROKER);
            factory.setSessionTransacted(true);
            factory.setReceiveTimeout(50L);
            factory.setAutoStartup(autoStartup);
            return factory;
        }

        @JmsListener(id = "orders", destination = "orders")
        public void receive(String order) {
            began.complete(null);
            mayEnd.join();
            handled.add(order);
        }
    }

    @Test
    void containerThatStartsByItselfIsRefused() {
        Stack.checked(Importer.class, OrderListenerSwitch.class)
                .withPropertyValues("auto-startup=true")
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("runs on every instance"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void containerThatTheLeaderStartsLosesNoMessageInATakeover(boolean losesSession, LiveEnsemble ensemble)
            throws Exception {
        BrokerService broker = new BrokerService();
        broker.setBrokerName("orders");
        broker.setPersistent(false);
        broker.setUseJmx(false);
        broker.setUseShutdownHook(false);
        broker.start();
        List<String> orders = IntStream.range(0, 100).mapToObj(String::valueOf).toList();
        ApplicationContextRunner instance = Stack.checked(Importer.class, OrderListenerSwitch.class);
        try {
            orders.forEach(order -> new JmsTemplate(BROKER).convertAndSend("orders", order));
            instance.run(first -> {
                Importer leader = first.getBean(Importer.class);
                OrderListenerSwitch leadersSwitch = first.getBean(OrderListenerSwitch.class);
                leader.began.join();
                instance.run(second -> {
                    Importer standby = second.getBean(Importer.class);
                    standby.mayEnd.complete(null);
                    CompletableFuture<Boolean> tookOverAfterTheHandler =
                            standby.began.thenApply(began -> !leader.handled.isEmpty());

                    long session = first.getBean(PinfoldClient.class).session().id();
                    Runnable end = losesSession ? () -> ensemble.servers().expireSession(session) : first::close;
                    CompletableFuture<Void> ended = CompletableFuture.runAsync(end, task -> new Thread(task).start());
                    OrderListenerSwitch standbysSwitch = second.getBean(OrderListenerSwitch.class);
                    await().until(() -> !leadersSwitch.isRunning() && standbysSwitch.isRunning() == losesSession);
                    leader.mayEnd.complete(null);
                    ended.join();

                    await().until(() -> leader.handled.size() + standby.handled.size() >= orders.size());
                    assertThat(losesSession || tookOverAfterTheHandler.join()).isTrue();
                    assertThat(leader.handled).containsExactly("0");
                    assertThat(standby.handled).containsExactlyInAnyOrderElementsOf(orders.subList(1, 100));
                });
            });
        } finally {
            broker.stop();
        }
    }
}
