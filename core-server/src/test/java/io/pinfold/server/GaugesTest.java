package io.pinfold.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares all gauges of all members, so a new gauge is covered unless it is listed here. */
@Tag("slow")
@Timeout(300)
class GaugesTest {
    private static final Pattern NOT_COMPARED = Pattern.compile(String.join(
            "|",
            "jvm_.*|open_file_descriptor_count", // of the process, which other tests share
            ".*uptime|packets_.*|auth_failed_count|pinfold_applied_.*|pinfold_epoch", // only grow
            "(avg|min|max)_latency|(last|min|max)_.*_size", // describe past requests
            "pinfold_data_bytes")); // includes the log

    @Test
    void everyGaugeReturnsToItsStartingValueAfterChurn() throws Exception {
        try (Ensemble ensemble = Ensemble.builder(3)
                .config(config -> config.withAdminAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .withMaxClientCnxns(0))
                .start()) {
            ensemble.awaitServing(Duration.ofMinutes(1));
            for (int member = 1; member <= 3; member++) {
                closeSession(new RawClient(ensemble.server(member).clientPort()));
            }
            Set<String> before = await().until(() -> gauges(ensemble), GaugesTest::isAtRest);

            for (int round = 0; round < 30; round++) {
                int port = ensemble.server(round % 3 + 1).clientPort();
                abortConnections(port);
                useSession(port, ensemble.server(round / 3 % 3 + 1).clientPort(), "/churn" + round);
            }

            assertTrue(before.size() > 25, before::toString);
            await().untilAsserted(() -> assertEquals(before, gauges(ensemble)));
        }
    }

    /** Resets connections that have sent nothing, a four-letter word, half a handshake, or another protocol. */
    private static void abortConnections(int port) throws IOException {
        for (String sent : List.of("", "srvr", "dump", "\0\0\0\40half", "GET / HTTP/1.0\r\n\r\n")) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoLinger(true, 0);
                socket.getOutputStream().write(sent.getBytes(UTF_8));
            }
        }
    }

    /** A session gets znodes and watches, drops its connection with requests in flight, and ends on another connection. */
    private static void useSession(int port, int nextPort, String path) throws IOException {
        RawClient first = new RawClient(port);
        try (first) {
            List<Acl> acl = List.of(Acl.OPEN.get(0), new Acl(Acl.ALL, "digest", path + ":hash"));
            assertEquals(
                    0,
                    first.call(new Request.Create(
                            OpCode.CREATE, path, new byte[10], acl, CreateMode.PERSISTENT.flag(), -1)));
            assertEquals(0, first.create(path + "/child", CreateMode.EPHEMERAL));
            first.call(new Request.SetData(path, new byte[600_000], -1));
            first.call(new Request.Exists("/" + "missing".repeat(100), true));
            first.call(new Request.GetChildren(path, true));
            first.call(new Request.AddWatch("/persistent", 0));
            first.call(new Request.AddWatch("/recursive", 1));
            for (int i = 0; i < 5; i++) {
                first.send(path + "-", CreateMode.EPHEMERAL_SEQUENTIAL);
                first.send(new Request.Sync("/"));
                first.send(new Request.GetData(path, true));
            }
        }
        RawClient next = await().ignoreExceptions().until(() -> new RawClient(nextPort, first), Objects::nonNull);
        next.call(new Request.SetWatches(first.lastZxid, List.of(), List.of("/missing"), List.of()));
        assertEquals(0, next.call(new Request.Delete(path + "/child", -1)));
        assertEquals(0, next.call(new Request.Delete(path, -1)));
        closeSession(next);
    }

    private static void closeSession(RawClient client) throws IOException {
        try (client) {
            assertEquals(0, client.call(Request.CloseSession.INSTANCE));
        }
    }

    /** {@return whether the members agree on every gauge, and have no clients} */
    private static boolean isAtRest(Set<String> gauges) {
        long names = gauges.stream()
                .map(line -> line.substring(0, line.lastIndexOf(' ')))
                .distinct()
                .count();
        return names == gauges.size()
                && gauges.containsAll(List.of(
                        "synced_followers 2",
                        "pending_syncs 0",
                        "pinfold_ready 1",
                        "global_sessions 0",
                        "num_alive_connections 0"));
    }

    /** {@return the distinct samples of all members, which do not depend on who leads} */
    private static Set<String> gauges(Ensemble ensemble) throws IOException {
        Set<String> samples = new TreeSet<>();
        for (int member = 1; member <= 3; member++) {
            int port = Objects.requireNonNull(ensemble.server(member).adminAddress())
                    .getPort();
            try (InputStream in =
                    URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
                Set<String> lines = new HashSet<>(
                        new String(in.readAllBytes(), UTF_8).lines().toList());
                for (String line : lines) {
                    String name = line.replaceFirst("[ {].*", "");
                    if (lines.contains("# TYPE " + name + " gauge")
                            && !NOT_COMPARED.matcher(name).matches()) {
                        samples.add(line);
                    }
                }
            }
        }
        return samples;
    }
}
