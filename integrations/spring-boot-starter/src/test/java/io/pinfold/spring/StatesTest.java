package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pinfold.Acl;
import io.pinfold.PinfoldException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.FaultProxy;
import io.pinfold.testing.ServerProcess;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Goes through the rows of the table in {@code docs/spring-boot-reference.md} that says what runs where. */
@PinfoldTest
@Timeout(300)
@Tag("long")
class StatesTest {
    private static final Path PAGE = Path.of("../../docs/spring-boot-reference.md");
    private static final String HEADER = "| State |";

    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();
    private final LiveEnsemble ensemble;
    private final PinfoldClient operator;

    StatesTest(LiveEnsemble ensemble, PinfoldClient operator) {
        this.ensemble = ensemble;
        this.operator = operator;
    }

    @TestFactory
    Stream<DynamicTest> applicationsBehaveAsTheDocumentationSays() throws IOException {
        Map<String, ThrowingRunnable> states = new LinkedHashMap<>();
        states.put("`pinfold.servers` is missing or misspelled", this::withoutServers);
        states.put("`pinfold.servers` is missing, and `pinfold.allow-unprotected` is `true`", this::unprotected);
        states.put("No server is reachable at startup", this::serversAway);
        states.put("Connected", this::connected);
        states.put("The connection is lost during a run", this::connectionLost);
        states.put("The session is lost during a run", this::sessionLost);
        states.put("The leadership ends while the bean is starting", this::leadershipEndsDuringStart);
        states.put("The bean throws while starting", this::startThrows);
        states.put("The bean stops by itself", this::stopsByItself);
        states.put("The instance lacks permission for the znodes", this::refused);
        List<String> documented = Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.startsWith(HEADER))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> line.substring(2, line.indexOf(" |", 2)))
                .toList();
        assertThat(documented).containsExactlyElementsOf(states.keySet());
        return states.entrySet().stream()
                .map(state -> DynamicTest.dynamicTest(state.getKey(), () -> {
                    try {
                        state.getValue().run();
                    } finally {
                        closeInstances();
                    }
                }));
    }

    @AfterEach
    void closeInstances() {
        instances.forEach(ConfigurableApplicationContext::close);
        instances.clear();
    }

    private void withoutServers() {
        assertThatThrownBy(() -> start("missing", "unrelated=1")).hasRootCauseInstanceOf(UnprotectedException.class);
        assertThatThrownBy(() -> start("missing", "pinfold.server=" + ensemble.connectString()))
                .hasRootCauseInstanceOf(UnprotectedException.class);
    }

    private void unprotected() {
        for (int i = 0; i < 2; i++) {
            Jobs work = workOf(start("unprotected", "pinfold.allow-unprotected=true"));
            work.job();
            work.clean();
            assertThat(work.journal().jobs).hasValue(1);
            assertThat(work.journal().cleanings).hasValue(1);
        }
    }

    private void serversAway() {
        ConfigurableApplicationContext instance = start(
                "away", "pinfold.servers=127.0.0.1:" + ServerProcess.freePort(), "pinfold.operation-timeout=200ms");
        Jobs work = workOf(instance);
        assertThatThrownBy(work::job).isInstanceOf(PinfoldException.class);
        work.clean();
        assertThat(work.journal().jobs).hasValue(0);
        assertThat(work.journal().cleanings).hasValue(0);
        assertThat(health(instance)).isEqualTo(Status.DOWN);
    }

    private void connected() {
        ConfigurableApplicationContext first = connect("connected");
        ConfigurableApplicationContext second = connect("connected");
        for (ConfigurableApplicationContext each : List.of(first, second)) {
            workOf(each).job();
        }
        assertThat(workOf(first).journal().jobs.get()
                        + workOf(second).journal().jobs.get())
                .isEqualTo(1);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> importerOf(first).isRunning() || importerOf(second).isRunning());
        for (ConfigurableApplicationContext each : List.of(first, second)) {
            workOf(each).clean();
            assertThat(workOf(each).journal().cleanings.get() == 1)
                    .isEqualTo(importerOf(each).isRunning());
            await().atMost(Duration.ofMinutes(1)).until(() -> health(each).equals(Status.UP));
        }
        assertThat(importerOf(first).isRunning())
                .isNotEqualTo(importerOf(second).isRunning());
    }

    private void connectionLost() throws Exception {
        try (FaultProxy network = FaultProxy.to(ensemble.servers().server(1).clientPort())) {
            ConfigurableApplicationContext instance =
                    start("disconnected", "pinfold.servers=" + network.connectString());
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> importerOf(instance).isRunning());
            Jobs work = workOf(instance);
            CompletableFuture<Void> run = begin(work);

            network.isolate();
            await().atMost(Duration.ofMinutes(1)).until(() -> health(instance).equals(Status.DOWN));
            assertThat(importerOf(instance).isRunning()).isTrue();
            network.restore();
            await().atMost(Duration.ofMinutes(1)).until(() -> health(instance).equals(Status.UP));
            work.journal().mayEnd.countDown();

            assertThat(run).succeedsWithin(Duration.ofSeconds(30));
            assertThat(work.journal().interruptions).hasValue(0);
            assertThat(importerOf(instance).stops).hasValue(0);
        }
    }

    /** Begins a run that lasts. */
    private static CompletableFuture<Void> begin(Jobs work) throws InterruptedException {
        work.journal().lasts = true;
        CompletableFuture<Void> run = CompletableFuture.runAsync(work::job, task -> new Thread(task).start());
        work.journal().began.await();
        return run;
    }

    private void sessionLost() throws Exception {
        ConfigurableApplicationContext first = connect("lost");
        await().atMost(Duration.ofMinutes(1)).until(() -> importerOf(first).isRunning());
        ConfigurableApplicationContext second = connect("lost");
        Jobs work = workOf(first);
        CompletableFuture<Void> run = begin(work);

        ensemble.expireSession(first.getBean(PinfoldClient.class).session().id());

        assertThat(run).failsWithin(Duration.ofSeconds(30));
        assertThat(work.journal().interruptions).hasValue(1);
        await().atMost(Duration.ofMinutes(1)).until(() -> importerOf(second).isRunning());
        assertThat(importerOf(first).isRunning()).isFalse();
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            workOf(second).job();
            assertThat(workOf(second).journal().jobs).hasValue(1);
        });
        await().atMost(Duration.ofMinutes(1)).until(() -> health(first).equals(Status.UP));
    }

    private void leadershipEndsDuringStart() throws Exception {
        ConfigurableApplicationContext instance = connect("starting", "importer=slow");
        Importer importer = importerOf(instance);
        importer.starting.await();
        assertThat(health(instance)).isEqualTo(Status.UNKNOWN);

        String election = instance.getBean(Leaders.class).path("leader");
        operator.delete(election + '/' + operator.children(election).get(0));

        await().atMost(Duration.ofMinutes(1)).until(() -> importer.stops.get() == 1);
        assertThat(importer.isRunning()).isFalse();
    }

    private void startThrows() {
        ConfigurableApplicationContext broken = connect("throwing", "importer=broken");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> importerOf(broken).starts.get() > 0);
        await().atMost(Duration.ofMinutes(1)).until(() -> health(broken).equals(Status.DOWN));
        ConfigurableApplicationContext sound = connect("throwing");
        await().atMost(Duration.ofSeconds(30)).until(() -> importerOf(sound).isRunning());
        assertThat(health(sound)).isEqualTo(Status.UP);
        assertThat(health(broken)).isEqualTo(Status.DOWN);
    }

    private void stopsByItself() {
        ConfigurableApplicationContext instance = connect("stopping");
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        importerOf(instance).isRunning() && health(instance).equals(Status.UP));
        importerOf(instance).stop();
        assertThat(health(instance)).isEqualTo(Status.UNKNOWN);
    }

    private void refused() {
        operator.create("/refused", new byte[0], CreateOptions.PERSISTENT.withAcl(Acl.READ_ONLY));
        ConfigurableApplicationContext instance = connect("refused");
        assertThatThrownBy(workOf(instance)::job).isInstanceOf(PinfoldException.class);
        workOf(instance).clean();
        assertThat(workOf(instance).journal().cleanings).hasValue(0);
        await().atMost(Duration.ofMinutes(1)).until(() -> health(instance).equals(Status.DOWN));
    }

    private ConfigurableApplicationContext connect(String name, String... properties) {
        return start(
                name,
                Stream.concat(Stream.of("pinfold.servers=" + ensemble.connectString()), Stream.of(properties))
                        .toArray(String[]::new));
    }

    private ConfigurableApplicationContext start(String name, String... properties) {
        ConfigurableApplicationContext started = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(org.springframework.boot.Banner.Mode.OFF)
                .properties("spring.application.name=" + name)
                .properties(properties)
                .run();
        instances.add(started);
        return started;
    }

    private static Jobs workOf(ConfigurableApplicationContext instance) {
        return instance.getBean(Jobs.class);
    }

    private static Importer importerOf(ConfigurableApplicationContext instance) {
        return instance.getBean(Importer.class);
    }

    private static Status health(ConfigurableApplicationContext instance) {
        return instance.getBean(HealthIndicator.class).health().getStatus();
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({PinfoldAutoConfiguration.class, ProtectionAutoConfiguration.class})
    static class Application {
        @Bean
        Jobs jobs() {
            return new Jobs(new Journal());
        }

        @Bean
        Importer importer(@Value("${importer:sound}") String kind) {
            return new Importer(kind);
        }
    }

    /** What the jobs of an instance have done; not in their bean, because callers have a proxy of that. */
    static class Journal {
        final AtomicInteger jobs = new AtomicInteger();
        final AtomicInteger cleanings = new AtomicInteger();
        final AtomicInteger interruptions = new AtomicInteger();
        final CountDownLatch began = new CountDownLatch(1);
        final CountDownLatch mayEnd = new CountDownLatch(1);
        volatile boolean lasts;
    }

    static class Jobs {
        private final Journal journal;

        Jobs(Journal journal) {
            this.journal = journal;
        }

        Journal journal() {
            return journal;
        }

        @OncePer("P1000Y")
        void job() {
            journal.jobs.incrementAndGet();
            journal.began.countDown();
            try {
                if (journal.lasts) {
                    journal.mayEnd.await();
                }
            } catch (InterruptedException e) {
                journal.interruptions.incrementAndGet();
            }
        }

        @LeaderOnly
        void clean() {
            journal.cleanings.incrementAndGet();
        }
    }

    @LeaderOnly
    static class Importer implements Lifecycle {
        private final String kind;
        final CountDownLatch starting = new CountDownLatch(1);
        final AtomicInteger starts = new AtomicInteger();
        final AtomicInteger stops = new AtomicInteger();
        private volatile boolean running;

        Importer(String kind) {
            this.kind = kind;
        }

        @Override
        public void start() {
            starts.incrementAndGet();
            starting.countDown();
            if (kind.equals("broken")) {
                throw new IllegalStateException("the port of the importer is in use");
            }
            if (kind.equals("slow")) {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    return;
                }
            }
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            stops.incrementAndGet();
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }
}
