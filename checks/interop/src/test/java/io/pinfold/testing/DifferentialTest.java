package io.pinfold.testing;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares Apache ZooKeeper with our server, both with default settings; see {@link Comparison}.
 * {@code -Dpinfold.differential.count=N} runs more scenarios.
 */
@Tag("long")
@Tag("tunable")
@Order(2)
class DifferentialTest {
    private static final int COUNT = Integer.getInteger("pinfold.differential.count", 60);
    private static final int LENGTH = 60;

    private static Comparison servers;

    @BeforeAll
    static void start(@TempDir Path directory) {
        servers = new Comparison(TestServer.apacheZooKeeper(), OurServer.on(directory));
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    /** See also {@code DifferentialAccessTest}, {@code TxnPreparerTest}, {@code TreePropertiesTest}. */
    @Test
    @Tag("safety")
    void randomScenariosGetTheSameAnswersAsFromApacheZooKeeper() throws IOException {
        servers.compare((seed, root) -> Scenario.random(seed, root, LENGTH), COUNT);
    }

    @Test
    void reconnectingClientsGetTheSameEventsAsFromApacheZooKeeper() throws IOException {
        servers.compare((seed, root) -> ReturningScenario.random(seed, root, LENGTH), COUNT / 2);
    }

    @Test
    void stateAndSessionsMatchAfterARestart() throws IOException {
        servers.compare((seed, root) -> Scenario.withRestart(seed, root, 2 * LENGTH), 2);
    }
}
