package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import io.pinfold.testing.scene.ClosedPort;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

/** A client bean of the application replaces the starter's, which moves the locks if it uses other servers. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class OwnClientTest {
    private static final String WARNING = "servers-ignored";

    static class OwnClient {
        @Bean
        PinfoldClient warehouse(@Value("${warehouse}") String servers) {
            return PinfoldClient.connect(servers);
        }
    }

    static class SecondClient {
        @Bean(defaultCandidate = false)
        PinfoldClient warehouse(@Value("${warehouse}") String servers) {
            return PinfoldClient.connect(servers);
        }
    }

    private static void start(Class<?> beans, String expectedClient, String... properties) {
        Stack.with(beans)
                .withPropertyValues(properties)
                .run(context ->
                        assertThat(context.getBean(PinfoldClient.class)).isSameAs(context.getBean(expectedClient)));
    }

    @Test
    void otherServersAreReported(CapturedOutput log) throws IOException {
        try (ClosedPort other = new ClosedPort()) {
            start(OwnClient.class, "warehouse", "warehouse=" + other.connectString());

            assertThat(log.getAll())
                    .containsOnlyOnce(WARNING)
                    .contains("used=" + other.connectString(), "pinfold.servers");
        }
    }

    @Test
    void otherChrootIsReported(CapturedOutput log) {
        start(OwnClient.class, "warehouse", "warehouse=${pinfold.servers}/warehouse");

        assertThat(log.getAll()).contains(WARNING);
    }

    @Test
    void invalidPropertyIsReportedWithoutStoppingTheStart(LiveEnsemble ensemble, CapturedOutput log) {
        start(OwnClient.class, "warehouse", "warehouse=" + ensemble.connectString(), "pinfold.servers=not used");

        assertThat(log.getAll()).contains(WARNING);
    }

    @Test
    void overlappingServersAreTheSameEnsemble(CapturedOutput log) throws IOException {
        try (ClosedPort other = new ClosedPort()) {
            start(OwnClient.class, "warehouse", "warehouse=" + other.connectString() + ",${pinfold.servers}");

            assertThat(log.getAll()).doesNotContain(WARNING);
        }
    }

    @Test
    void clientThatIsNotADefaultCandidateLeavesTheStartersClient(CapturedOutput log) {
        start(SecondClient.class, "pinfoldClient", "warehouse=${pinfold.servers}/warehouse");

        assertThat(log.getAll()).doesNotContain(WARNING);
    }
}
