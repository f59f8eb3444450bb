package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ErrorCode;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.ServerException;
import io.pinfold.SessionExpiredException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.server.Ensemble;
import io.pinfold.server.ServicePolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The released client and ours on a member that has lost its quorum. */
class ReadOnlyModeTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    private Path dir;

    @Test
    @Tag("slow")
    void readOnlyClientsAreServedReadsUntilThereIsAQuorumAgain() throws Exception {
        try (Ensemble ensemble = Ensemble.builder(3)
                .config(config -> config.withTickTime(Duration.ofMillis(200))
                        .withPolicy(ServicePolicy.defaults().withReadOnlyMode(true)))
                .start()) {
            try (PinfoldClient client = PinfoldClient.connect(ensemble.connectString(1))) {
                client.create("/a", "x".getBytes(UTF_8));
            }
            ensemble.kill(2);
            ensemble.kill(3);
            BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
            ZooKeeper reader =
                    new ZooKeeper(ensemble.connectString(1), 4_000, event -> states.add(event.getState()), true);
            assertEquals(KeeperState.ConnectedReadOnly, next(states));

            assertArrayEquals("x".getBytes(UTF_8), reader.getData("/a", false, null));
            assertNotNull(reader.exists("/a", true));
            assertThrows(
                    KeeperException.NotReadOnlyException.class,
                    () -> reader.create("/b", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            assertThrows(KeeperException.NotReadOnlyException.class, () -> reader.setData("/a", new byte[0], -1));
            assertNotServed(ensemble.connectString(1));
            assertEquals("ro", ask(ensemble, 1, "isro"));
            assertTrue(ask(ensemble, 1, "srvr").contains("\nMode: read-only\n"), "the admin command shows the mode");
            assertTrue(ask(ensemble, 1, "srvr").contains("\nREAD-ONLY mode; serving only read-only clients\n"));

            ensemble.restart(2);
            Awaitility.await().atMost(LONG).until(() -> ask(ensemble, 2, "isro").equals("rw")); // clients check this
            KeeperState state = next(states);
            while (state != KeeperState.SyncConnected) {
                state = next(states);
            }
            reader.setData("/a", "y".getBytes(UTF_8), -1);
            reader.close();
        }
    }

    @Test
    @Tag("slow")
    void callThatIsBoundToAReadOnlySessionFailsInTheNextOne() throws Exception {
        try (Ensemble ensemble = Ensemble.builder(2)
                .config(config -> config.withTickTime(Duration.ofMillis(200))
                        .withPolicy(ServicePolicy.defaults().withReadOnlyMode(true)))
                .start()) {
            ensemble.kill(2);
            try (PinfoldClient client = PinfoldClient.builder(ensemble.connectString(1))
                    .readOnly(true)
                    .operationTimeout(LONG)
                    .build()) {
                client.exists("/");
                Session local = client.session();
                ensemble.kill(1);
                Awaitility.await().atMost(LONG).until(() -> local.state() != SessionState.READ_ONLY);

                CompletableFuture<?> write = client.bound(local).set("/", new byte[1], -1);
                ensemble.restart(2);
                ensemble.restart(1);

                assertInstanceOf(
                        SessionExpiredException.class,
                        assertThrows(CompletionException.class, write::join).getCause());
            }
        }
    }

    @Test
    @Tag("slow")
    void memberThatStartsWithoutAQuorumServesWhatWasCommitted() throws Exception {
        try (Ensemble ensemble = Ensemble.builder(3)
                .dataDir(dir)
                .config(config -> config.withTickTime(Duration.ofMillis(200))
                        .withPolicy(ServicePolicy.defaults().withReadOnlyMode(true)))
                .start()) {
            try (PinfoldClient client = PinfoldClient.connect(ensemble.connectString(1))) {
                client.create("/a", "x".getBytes(UTF_8));
            }
            for (int member = 1; member <= 3; member++) {
                ensemble.stop(member);
            }
            ensemble.restart(1);
            try (PinfoldClient reader = PinfoldClient.builder(ensemble.connectString(1))
                    .readOnly(true)
                    .operationTimeout(LONG)
                    .build()) {
                assertArrayEquals("x".getBytes(UTF_8), reader.get("/a").data());
            }
        }
    }

    @Test
    @Tag("slow")
    void ourClientReadsInReadOnlyModeAndLosesItsLeases() throws Exception {
        try (Ensemble ensemble = Ensemble.builder(3)
                        .config(config -> config.withTickTime(Duration.ofMillis(100))
                                .withPolicy(ServicePolicy.defaults().withReadOnlyMode(true)))
                        .start();
                PinfoldClient client = PinfoldClient.builder(ensemble.connectString(1))
                        .sessionTimeout(Duration.ofSeconds(1))
                        .readOnly(true)
                        .build()) {
            awaitWrite(client, "x");
            Session session = client.session();
            BlockingQueue<SessionState> states = new LinkedBlockingQueue<>();
            client.addSessionListener((told, state) -> states.add(state));
            ensemble.kill(2);
            ensemble.kill(3);
            await(states, SessionState.READ_ONLY);

            assertArrayEquals("x".getBytes(UTF_8), client.get("/").data());
            ServerException refused = assertThrows(ServerException.class, () -> client.create("/a", new byte[0]));
            assertEquals(ErrorCode.NOT_READ_ONLY, refused.code());
            Awaitility.await().atMost(LONG).until(() -> session.remaining().isZero());

            ensemble.restart(2);
            await(states, SessionState.CONNECTED);
            awaitWrite(client, "y");
            assertArrayEquals("y".getBytes(UTF_8), client.get("/").data());
        }
    }

    /** With such short timeouts, a pause of the machine can break the connection during a write. */
    private static void awaitWrite(PinfoldClient client, String text) {
        Awaitility.await()
                .atMost(LONG)
                .ignoreException(OutcomeUnknownException.class)
                .untilAsserted(() -> client.set("/", text.getBytes(UTF_8)));
    }

    private static String ask(Ensemble ensemble, int member, String word) throws IOException {
        String address = ensemble.connectString(member);
        return FourLetterWord.ask(Integer.parseInt(address.substring(address.indexOf(':') + 1)), word, LONG);
    }

    private static void await(BlockingQueue<SessionState> states, SessionState wanted) throws InterruptedException {
        SessionState state = states.poll(LONG.toSeconds(), TimeUnit.SECONDS);
        while (state != wanted) {
            assertNotNull(state);
            state = states.poll(LONG.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static KeeperState next(BlockingQueue<KeeperState> states) throws InterruptedException {
        KeeperState state = states.poll(LONG.toSeconds(), TimeUnit.SECONDS);
        assertNotNull(state);
        return state;
    }

    /** A client that does not allow read-only servers must not read old data there. */
    private static void assertNotServed(String address) throws IOException {
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        try (RawConnection plain = RawConnection.open(port)) {
            plain.sendFrame(RawSession.connectRequest(Duration.ofSeconds(4), new byte[24]));
            assertThrows(IOException.class, () -> plain.receive(LONG));
        }
    }
}
