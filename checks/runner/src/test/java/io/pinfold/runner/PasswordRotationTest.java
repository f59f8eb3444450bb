package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pinfold.AuthFailedException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.client.UserCode;
import io.pinfold.config.ConfigTree;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.framework.OwnedNode;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.Group;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.TransportSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server restarts with another password for a client that has logged in. */
@Tag("slow")
@Timeout(180)
class PasswordRotationTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private int port;
    private PinfoldServer server;

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void leaseSurvivesAnOutdatedPasswordAndAFailingSupplier() throws Exception {
        start("old");
        AtomicBoolean isRotated = new AtomicBoolean();
        AtomicInteger logins = new AtomicInteger();
        Supplier<char[]> vault = () -> switch (isRotated.get() ? logins.getAndIncrement() : 0) {
            case 0 -> "old".toCharArray();
            case 1 -> throw new IllegalStateException("The vault is sealed");
            default -> "new".toCharArray();
        };
        try (PinfoldClient client = connect(vault, LONG);
                Lease lease = DistributedLock.at(client, "/lock").acquire()) {
            server.close();
            isRotated.set(true);
            start("new");

            assertThat(client.exists(lease.path())).isPresent();
            await().until(lease::isHeld);
            assertThat(logins).hasValueGreaterThan(2);
        }
    }

    @Test
    void everyWaitReportsARevokedPassword() throws Exception {
        start("old");
        try (PinfoldClient client = connect("old"::toCharArray, Duration.ofSeconds(4))) {
            DistributedBarrier.at(client, "/barrier").lower();
            Map<String, CompletableFuture<?>> waits = new LinkedHashMap<>();
            LeaderObserver observer = LeaderObserver.at(client, "/observed");
            waits.put("observer", UserCode.callOn(client.runtime().workerExecutor(), () -> observer.awaitLeader(LONG)));
            waits.put("barrier", DistributedBarrier.at(client, "/barrier").whenRaised());
            waits.put("queue", WorkQueue.at(client, "/queue", Codec.TEXT).takeAsync());
            server.close();
            await().until(() -> client.sessionState() != SessionState.CONNECTED);
            waits.put("lock", DistributedLock.at(client, "/lock").acquireAsync());
            waits.put(
                    "semaphore",
                    DistributedSemaphore.builder(client, "/permits")
                            .permits(1)
                            .build()
                            .acquireAsync());
            waits.put(
                    "rate limiter",
                    DistributedRateLimiter.at(client, "/rate", 1, Duration.ofDays(1))
                            .acquireAsync());
            waits.put("election", LeaderElection.at(client, "/election").campaignAsync());
            waits.put(
                    "cyclic barrier",
                    DistributedCyclicBarrier.at(client, "/rounds", 2).arrive());
            waits.put("owned node", OwnedNode.builder(client, "/owned").build().created());
            waits.put("configuration", ConfigTree.at(client, "/config").ready());
            waits.put("group", Group.at(client, "/group", Codec.TEXT).joinAsync("member", ""));
            start("new");

            assertThat(waits)
                    .allSatisfy((name, wait) -> assertThatThrownBy(() -> wait.get(1, TimeUnit.MINUTES))
                            .as(name)
                            .hasCauseInstanceOf(AuthFailedException.class));
            assertThat(client.sessionState()).isEqualTo(SessionState.CLOSED);
        }
    }

    private PinfoldClient connect(Supplier<char[]> password, Duration sessionTimeout) {
        return PinfoldClient.builder(server.connectString())
                .sasl("shop", password)
                .sessionTimeout(sessionTimeout)
                .operationTimeout(LONG)
                .build();
    }

    private void start(String password) throws IOException {
        Path users = Files.writeString(Files.createTempFile(directory, "users", ""), "shop:" + password);
        server = PinfoldServer.start(ServerConfig.standalone()
                .withClientPort(port)
                .withDataDir(directory.resolve("data"))
                .withSecurity(TransportSecurity.defaults().withSaslUsersFile(users)));
        port = server.clientPort();
    }
}
