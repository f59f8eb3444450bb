package io.pinfold.sample;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.sample.Deployment.Instance;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes with the sample, two of which end. */
@Tag("long")
@PinfoldTest
@Timeout(400)
class SampleApplicationTest {
    private static final Duration SESSION = Deployment.SESSION;

    private Deployment deployment;

    @BeforeEach
    void startDatabase(LiveEnsemble ensemble, @TempDir Path directory) throws SQLException {
        deployment = new Deployment(ensemble.connectString(), Database.startH2(), directory);
    }

    private static String name(Instance instance) {
        return "/" + instance.process().pid() + " leads";
    }

    @Test
    void pagesNameTheNextLeaderAndEachReportIsWrittenOnce() throws Exception {
        List<Instance> instances = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                instances.add(deployment.start());
            }
            instances.forEach(deployment::awaitStart);
            Instance killed = awaitLeader(instances);
            killed.process().destroyForcibly().waitFor();
            instances.remove(killed);
            long begun = System.nanoTime();
            Instance stopped = awaitLeader(instances);
            long afterKill = System.nanoTime() - begun;
            assertTrue(afterKill < SESSION.multipliedBy(3).toNanos(), "a new leader after " + afterKill + " ns");

            stopped.process().destroy();
            instances.remove(stopped);
            awaitLeader(instances);

            String health = get(instances.get(0), "actuator/health");
            assertTrue(
                    health.contains("\"pinfold\":{\"details\":{\"session\":\"connected\"},\"status\":\"UP\"}"), health);

            int before = reports();
            await().atMost(Duration.ofSeconds(40)).until(() -> reports() >= before + 2);
            String log = deployment.log();
            assertEquals(
                    List.of(),
                    log.lines().filter(line -> line.contains(" exists")).toList());
        } finally {
            deployment.close();
        }
    }

    private int reports() {
        return deployment.database().queryForObject("select count(distinct slot) from reports", Integer.class);
    }

    /** {@return the instance that the pages of all of them name} */
    private Instance awaitLeader(List<Instance> instances) {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> instances.stream()
                        .anyMatch(leader ->
                                instances.stream().allMatch(each -> page(each).endsWith(name(leader)))));
        String named = page(instances.get(0));
        return instances.stream()
                .filter(each -> named.endsWith(name(each)))
                .findAny()
                .orElseThrow();
    }

    private String page(Instance instance) {
        return get(instance, "");
    }

    private String get(Instance instance, String path) {
        return deployment.send(instance, "GET", path).body();
    }
}
