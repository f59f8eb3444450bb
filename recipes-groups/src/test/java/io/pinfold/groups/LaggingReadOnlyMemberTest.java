package io.pinfold.groups;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ConnectionLostException;
import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.server.Ensemble;
import io.pinfold.server.ServicePolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Recipes at a member without a quorum that has missed the latest changes. */
@Timeout(120)
@Tag("slow")
class LaggingReadOnlyMemberTest {
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private Ensemble ensemble;
    private PinfoldClient client;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        ensemble = Ensemble.builder(3)
                .dataDir(dir)
                .config(config -> config.withTickTime(Duration.ofMillis(200))
                        .withPolicy(ServicePolicy.defaults().withReadOnlyMode(true)))
                .start();
        ensemble.stop(1);
        ensemble.awaitLeader(PATIENCE);
        client = PinfoldClient.builder(ensemble.connectString())
                .sessionTimeout(Duration.ofSeconds(4))
                .operationTimeout(Duration.ofSeconds(5))
                .readOnly(true)
                .build();
        client.awaitConnected(PATIENCE);
    }

    @AfterEach
    void close() {
        client.close();
        ensemble.close();
    }

    @Test
    void latchIsNotTakenForDeleted() throws Exception {
        DistributedLatch latch = DistributedLatch.open(client, "/latch", 1);
        CompletableFuture<Void> open = latch.whenOpen();
        assertFalse(latch.await(Duration.ZERO));

        loseQuorum();

        assertThrows(TimeoutException.class, () -> open.get(1, TimeUnit.SECONDS));
        regainQuorum();
        latch.countDown("part");
        open.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void nobodyPassesALoweredBarrier() throws Exception {
        DistributedBarrier gate = DistributedBarrier.at(client, "/gate");
        gate.lower();

        loseQuorum();

        CompletableFuture<Void> raised = gate.whenRaised();
        assertThrows(ConnectionLostException.class, () -> gate.awaitRaised(Duration.ZERO));
        assertFalse(raised.isDone());
        regainQuorum();
        assertTrue(gate.raise());
        raised.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void raisingFails() throws Exception {
        DistributedBarrier gate = DistributedBarrier.at(client, "/gate");
        gate.lower();

        loseQuorum();

        assertEquals(
                ErrorCode.NOT_READ_ONLY,
                assertThrows(PinfoldException.class, gate::raise).code());
    }

    private void loseQuorum() throws Exception {
        ensemble.stop(2);
        ensemble.stop(3);
        ensemble.restart(1);
        await().atMost(PATIENCE).until(() -> client.sessionState() == SessionState.READ_ONLY);
    }

    private void regainQuorum() throws Exception {
        ensemble.restart(2);
        await().atMost(PATIENCE).until(() -> client.sessionState() == SessionState.CONNECTED);
    }
}
