package io.pinfold.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients that make a server with a heap of 64 MiB store or build as much as possible, with valid requests only. A well-behaved client must
 * get each answer within ten seconds of the {@link ServerClock}. The timeouts in real time only end a test that hangs.
 */
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class GreedyClientsTest {
    private static final Duration SESSION = Duration.ofMinutes(10);

    @TempDir
    private static Path dir;

    private static ServerProcess server;
    private static ServerClock clock;
    private final List<RawConnection> clients = new ArrayList<>();
    private Bystander bystander;

    @BeforeAll
    static void start() throws IOException {
        server = ServerProcess.start(
                List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError"),
                SmallServerMain.class.getName(),
                dir.toString(),
                Integer.toString(FreePort.pick()),
                SESSION.toString());
        clock = new ServerClock(server, SESSION);
    }

    @AfterAll
    static void stop() {
        clock.close();
        server.close();
    }

    @BeforeEach
    void begin() throws IOException {
        bystander = new Bystander(server.port(), "", SESSION, clock::nowNanos);
    }

    @AfterEach
    void nobodyWasHurt() throws Exception {
        for (RawConnection client : clients) {
            client.close();
        }
        bystander.assertUndisturbed(server::output);
        bystander.close();
    }

    private RawConnection connect() throws IOException {
        RawConnection connection = RawSession.open(server.port(), SESSION).connection();
        clients.add(connection);
        return connection;
    }

    private static void ask(RawConnection connection, Request request, int times) throws IOException {
        JuteWriter out = new JuteWriter();
        RequestCodec.writeFrame(out, 1, request);
        for (int i = 0; i < times; i++) {
            try {
                connection.send(out.toByteArray());
            } catch (IOException e) {
                return; // the server closed the connection, which is one way to refuse
            }
        }
    }

    /** The server may close the connections that need the most memory. */
    private static void readReplies(RawConnection connection, int count) throws IOException {
        try {
            for (int i = 0; i < count; i++) {
                connection.receive(SESSION);
            }
        } catch (EOFException e) {
            return;
        }
    }

    /** Otherwise, a slow server would see the clients leave before it has taken their requests. */
    private void readRepliesOfAll(int count) throws IOException {
        for (RawConnection connection : clients) {
            readReplies(connection, count);
        }
    }

    @Test
    void serverSurvivesWatchesOnVeryLongPaths() throws IOException {
        for (int client = 0; client < 4; client++) {
            RawConnection connection = connect();
            for (int i = 0; i < 60; i++) {
                ask(connection, new Request.Exists("/" + client + "/" + i + "x".repeat(1_000_000), true), 1);
                connection.receive(SESSION);
            }
        }
    }

    @Test
    void serverSurvivesBatchesOfReadsWithLongNames() throws IOException {
        RawSession maker = RawSession.open(server.port(), SESSION);
        assertEquals(0, maker.errorOf(Call.create("/long", 0)));
        assertEquals(0, maker.errorOf(Call.create("/long/" + "x".repeat(300_000), 0)));
        maker.close();
        for (int client = 0; client < 10; client++) {
            ask(
                    connect(),
                    new Request.MultiRead(Collections.nCopies(20_000, new Request.GetChildren("/long", false))),
                    3);
        }
        readRepliesOfAll(3);
    }

    @Test
    void serverSurvivesTransactionsWithVeryManyOperations() throws IOException {
        for (int client = 0; client < 30; client++) {
            connect();
        }
        for (RawConnection connection : clients) {
            Thread thread = new Thread(() -> {
                try {
                    ask(connection, new Request.Multi(Collections.nCopies(55_000, new Request.Check("/", -1))), 3);
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            thread.setDaemon(true);
            thread.start();
        }
        readRepliesOfAll(3);
    }

    @Test
    void serverSurvivesLongIdentitiesOnManyConnections() throws IOException {
        for (int client = 0; client < 800; client++) {
            RawConnection connection = connect();
            for (int i = 0; i < 62; i++) {
                byte[] credentials = (i + "x".repeat(980) + ":secret").getBytes(StandardCharsets.UTF_8);
                ask(connection, new Request.Auth(0, "digest", credentials), 1);
            }
        }
        readRepliesOfAll(62);
    }
}
