package io.pinfold.client.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A busy process can find two of its attempts to connect answered at once. Closing one of them must not end the other. */
@Tag("slow")
@Isolated("blocks the shared event loop")
@EnabledOnOs(value = OS.LINUX, disabledReason = "a full backlog must drop connection requests")
class SimultaneousAnswersTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final int MINUTE_MILLIS = 60_000;

    private final RecordedEvents events = new RecordedEvents();
    private final CompletableFuture<Void> blocked = new CompletableFuture<>();
    private final CompletableFuture<Void> answered = new CompletableFuture<>();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneConnectionIsKeptAndTheOtherIsClosed(boolean hasTls) throws Exception {
        NettyEnvironment environment =
                new NettyEnvironment(null, hasTls ? TlsConfig.defaults() : null, name -> List.of(HOST));
        try (ServerSocket server = new ServerSocket(0, 1, HOST)) {
            server.setSoTimeout(MINUTE_MILLIS);
            int backlog = fillBacklog(server);
            CompletableFuture<ServerConnection> connection = new CompletableFuture<>();
            var _ = events.resolved.thenRun(() -> blockAfterSecondAttempt(environment));
            environment.execute(() -> connection.complete(environment.connect("zk", server.getLocalPort(), events)));

            blocked.get(1, TimeUnit.MINUTES);
            for (int i = 0; i < backlog; i++) {
                server.accept().close();
            }
            try (Socket first = server.accept();
                    Socket second = server.accept()) {
                answered.complete(null);
                assertEquals(hasTls ? "securing" : "connected", events.next());
                environment.execute(() -> connection.join().send(new byte[] {1}, 1));

                assertEquals(1, (isClosed(first) ? 1 : 0) + (isClosed(second) ? 1 : 0));
                CompletableFuture<List<String>> later = new CompletableFuture<>();
                environment.schedule(0, () -> later.complete(events.rest()));
                assertEquals(List.of(), later.get(1, TimeUnit.MINUTES));
            }
        } finally {
            answered.complete(null);
            environment.close();
        }
    }

    /** Each step is queued behind the tasks with which the loop begins an attempt. */
    private void blockAfterSecondAttempt(NettyEnvironment environment) {
        Runnable block = () -> {
            blocked.complete(null);
            answered.join();
        };
        environment.execute(
                () -> environment.schedule(TimeUnit.MILLISECONDS.toNanos(1_200), () -> environment.execute(block)));
    }

    /** {@return the number of connections that wait to be accepted} */
    private static int fillBacklog(ServerSocket server) throws IOException {
        for (int count = 0; ; count++) {
            try (Socket filler = new Socket()) {
                filler.connect(server.getLocalSocketAddress(), 300);
            } catch (SocketTimeoutException full) {
                return count;
            }
        }
    }

    private static boolean isClosed(Socket accepted) throws IOException {
        accepted.setSoTimeout(MINUTE_MILLIS);
        return accepted.getInputStream().read() < 0;
    }
}
