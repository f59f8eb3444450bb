package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.embedded.EmbeddedEnsemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.stereotype.Component;

/** Only the beans that can take a lock while they are destroyed move ahead of the client. */
@Timeout(120)
@Tag("slow")
class DestructionOrderTest {
    private final int port = ServerProcess.freePort();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(PinfoldAutoConfiguration.class))
            .withPropertyValues("pinfold.servers=127.0.0.1:" + port, "spring.application.name=shop", "port=" + port);

    static class Service implements DisposableBean {
        @Override
        public void destroy() {}
    }

    static class Job extends Service {
        @OncePer("PT1H")
        public void run() {}
    }

    static class Leader extends Service {
        @LeaderOnly
        public void run() {}
    }

    /** An executor that finishes its tasks when it is destroyed may still call the service. */
    @ParameterizedTest
    @ValueSource(classes = {Job.class, Leader.class})
    void beanWithoutALockIsStillDestroyedAfterALaterOne(Class<?> service) {
        List<String> destroyed = new ArrayList<>();

        application
                .withBean(DestructionAwareBeanPostProcessor.class, () -> (bean, name) -> destroyed.add(name))
                .withBean("service", service)
                .withBean("executor", Service.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(destroyed).containsSubsequence("executor", "service");
    }

    static class Locked {
        @WithLock("stock")
        public void update() {}
    }

    @Component("executor")
    @DependsOn("service")
    static class DependentExecutor extends Service {}

    /** The upgrade notes advise this. */
    @Test
    void executorThatNamesALockedBeanIsDestroyedBeforeIt() {
        List<String> destroyed = new ArrayList<>();

        application
                .withBean(DestructionAwareBeanPostProcessor.class, () -> (bean, name) -> destroyed.add(name))
                .withBean("service", Locked.class)
                .withUserConfiguration(DependentExecutor.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(destroyed).containsSubsequence("executor", "service");
    }

    static class DefinesServer extends Locked {
        @Bean
        PinfoldServer server(@Value("${port}") int port) throws IOException {
            return PinfoldServer.start(ServerConfig.standalone()
                    .withClientPort(port)
                    .withAdminAddress(null)
                    .withMetricsAddress(null));
        }
    }

    static class DefinesEnsemble extends Locked {
        @Bean
        EmbeddedEnsemble server(@Value("${port}") int port, Path directory) throws IOException, InterruptedException {
            String self = "127.0.0.1:" + port + ":" + ServerProcess.freePort();
            return EmbeddedEnsemble.builder()
                    .members(1)
                    .instances(self)
                    .self(self)
                    .dataDir(directory)
                    .start();
        }
    }

    /** The server depends on the locked bean only through the bean that defines it. */
    @Import(Locked.class)
    static class InjectsLocked {
        InjectsLocked(Locked unused) {}

        @Bean
        PinfoldServer server(@Value("${port}") int port) throws IOException {
            return new DefinesServer().server(port);
        }
    }

    /** Otherwise, the client could not end its session, which would keep its znodes until it expires. */
    @ParameterizedTest
    @ValueSource(classes = {DefinesServer.class, DefinesEnsemble.class, InjectsLocked.class})
    void serverThatDependsOnALockedBeanOutlivesTheClient(Class<?> configuration, @TempDir Path directory) {
        AtomicReference<PinfoldClient> client = new AtomicReference<>();
        List<SessionState> statesAtStop = new ArrayList<>();

        application
                .withBean(Path.class, () -> directory)
                .withBean(DestructionAwareBeanPostProcessor.class, () -> (bean, name) -> {
                    if (name.equals("server")) {
                        statesAtStop.add(client.get().session().state());
                    }
                })
                .withUserConfiguration(configuration)
                .run(context -> client.set(context.getBean(PinfoldClient.class)));

        assertThat(statesAtStop).containsExactly(SessionState.CLOSED);
    }
}
