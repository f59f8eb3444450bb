package io.pinfold.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.WorkQueue;
import io.pinfold.spring.LeaderOnly;
import io.pinfold.spring.OncePer;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A real SIGTERM reaches an application while its request, its handler, its job and its leader are at work. */
@PinfoldTest
@Timeout(400)
@Tag("long")
class SigtermTest {
    private static final List<String> WORK = List.of("request", "handler", "job", "leader");

    @Test
    void runningWorkFinishes(LiveEnsemble ensemble, PinfoldClient operator, @TempDir Path directory) throws Exception {
        WorkQueue<String> orders = orders(operator);
        orders.put("order");
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Shop.class.getName(),
                        ensemble.connectString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(4))
                    .until(() -> operator.exists("/port").isPresent());
            URI page = URI.create(
                    "http://127.0.0.1:" + new String(operator.get("/port").data(), UTF_8));
            FutureTask<String> reply = new FutureTask<>(() -> {
                try (InputStream body = page.toURL().openStream()) {
                    return new String(body.readAllBytes(), UTF_8);
                }
            });
            new Thread(reply).start();
            await().until(() -> operator.children("/").containsAll(WORK));

            process.destroy();

            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(operator.children("/"))
                    .as(Files.readString(log))
                    .containsAll(WORK.stream().map(name -> name + "-finished").toList());
            assertThat(operator.children("/")).as(Files.readString(log)).contains("flushed");
            assertThat(reply.get()).isEqualTo("ok");
            assertThat(orders.size()).isZero();
            assertThat(JobGuard.builder(operator, "/shop/jobs/report")
                            .period(Duration.ofDays(1))
                            .build()
                            .inspect()
                            .lastSlot())
                    .isPresent();
        } finally {
            process.destroyForcibly();
        }
    }

    private static WorkQueue<String> orders(PinfoldClient client) {
        return WorkQueue.at(client, "/orders", Codec.TEXT);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @Import({Work.class, Buffer.class})
    static class Shop {
        public static void main(String[] args) {
            ConfigurableApplicationContext shop = new SpringApplicationBuilder(Shop.class)
                    .properties("pinfold.servers=" + args[0], "pinfold.root=/shop", "spring.jpa.open-in-view=false")
                    .properties("server.address=127.0.0.1", "server.port=0", "spring.task.scheduling.pool.size=2")
                    .run();
            String port = shop.getEnvironment().getRequiredProperty("local.server.port");
            shop.getBean(PinfoldClient.class).create("/port", port.getBytes(UTF_8));
        }

        @Bean
        Consumption workers(PinfoldClient client, Work work) {
            return orders(client).consume(1, order -> work.outlastTheSignal("handler"));
        }
    }

    record Buffer(Work work) implements DisposableBean {
        @Override
        public void destroy() {
            work.flush();
        }
    }

    @RestController
    static class Work {
        private final CountDownLatch closing = new CountDownLatch(1);
        private final PinfoldClient client;

        Work(PinfoldClient client) {
            this.client = client;
        }

        @EventListener(ContextClosedEvent.class)
        void signalled() {
            closing.countDown();
        }

        @GetMapping("/")
        @WithLock("order")
        String request() throws InterruptedException {
            outlastTheSignal("request");
            return "ok";
        }

        @WithLock("totals")
        void flush() {
            client.create("/flushed", new byte[0]);
        }

        @Scheduled(fixedDelay = 100)
        @OncePer(value = "P1000Y", name = "report")
        void job() throws InterruptedException {
            outlastTheSignal("job");
        }

        /** The leader is told to stop with an interrupt, and can still save its state. */
        @Scheduled(fixedDelay = 100)
        @LeaderOnly
        void lead() {
            client.create("/leader", new byte[0]);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException stop) {
                client.create("/leader-finished", new byte[0]);
            }
        }

        void outlastTheSignal(String name) throws InterruptedException {
            client.create("/" + name, new byte[0]);
            closing.await();
            Thread.sleep(2_000); // the rest of the work, which gives a shutdown that does not wait the time to show it
            client.create("/" + name + "-finished", new byte[0]);
        }
    }
}
