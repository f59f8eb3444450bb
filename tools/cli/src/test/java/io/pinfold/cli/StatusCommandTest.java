package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.net.FourLetterClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StatusCommandTest {
    @Test
    void showsTheRoleOfAServerAndWhetherItIsReady() throws Exception {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        int port;
        try (PinfoldServer server =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0).withAdminAddress(anyPort))) {
            assertTrue(server.awaitServing(Duration.ofSeconds(60)));
            port = server.adminAddress().getPort();
            String command = "status 127.0.0.1:" + port;

            // Right after the start, the server says what it has not checked yet.
            Invocation status = await().atMost(Duration.ofSeconds(60))
                    .until(() -> Invocation.of(command), answer -> !answer.out().contains("\n? "));

            assertEquals(0, status.exitCode(), status.err());
            assertTrue(status.out().matches("member 1: leads epoch \\d+\nready\n"), status.out());
        }
        Invocation gone = Invocation.of("status 127.0.0.1:" + port);
        assertEquals(1, gone.exitCode());
        assertTrue(gone.err().contains("no admin server answers at 127.0.0.1:" + port), gone.err());
    }

    @Test
    void jsonAndMetricsHaveTheReleaseThatSrvrShows() throws Exception {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (PinfoldServer server = PinfoldServer.start(
                ServerConfig.standalone().withClientPort(0).withAdminAddress(new InetSocketAddress(host, 0)))) {
            assertTrue(server.awaitServing(Duration.ofSeconds(60)));
            InetSocketAddress clients = new InetSocketAddress(host, server.clientPort());
            String release =
                    FourLetterClient.say("srvr", clients, 60_000).replaceFirst("(?s).*-pinfold-(.*?),.*", "$1");

            assertEquals(release, FourLetterClient.ask(clients, 60_000, "load").get("Release"));
            String json = Invocation.of("status", "--json", "--connect", server.connectString())
                    .out();
            assertTrue(json.contains("\"release\":\"" + release + "\""), json);
            try (InputStream in = URI.create(
                            "http://127.0.0.1:" + server.adminAddress().getPort() + "/metrics")
                    .toURL()
                    .openStream()) {
                String metrics = new String(in.readAllBytes(), UTF_8);
                assertTrue(metrics.contains("\npinfold_build_info{version=\"" + release + "\"} 1\n"), metrics);
            }
        }
    }

    @Test
    void saysInTheFirstLineThatSomethingWasNotChecked() throws Exception {
        try (PinfoldServer server =
                        PinfoldServer.start(ServerConfig.standalone().withClientPort(0));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/" + "x".repeat(2_000) + "/lock", null, CreateOptions.PERSISTENT.withParents());

            String out = await().atMost(Duration.ofSeconds(90))
                    .until(
                            () -> Invocation.of("status", "--connect", server.connectString())
                                    .out(),
                            text -> text.contains("\n? "));

            assertTrue(out.lines().findFirst().orElseThrow().endsWith(", but not everything was checked"), out);
            Invocation strict = Invocation.of("status", "--strict", "--json", "--connect", server.connectString());
            assertEquals(1, strict.exitCode());
            assertTrue(strict.out().startsWith("{\"healthy\":false,\"verdict\":\"unknown: "), strict.out());
        }
    }

    @Test
    @Tag("slow")
    void strictJsonIsNotHealthyBesideAnAlarm() throws Exception {
        try (PinfoldServer server =
                        PinfoldServer.start(ServerConfig.standalone().withClientPort(0));
                PinfoldClient client = PinfoldClient.connect(server.connectString());
                WorkQueue<String> queue = WorkQueue.at(client, "/mail", Codec.TEXT)) {
            queue.put("letter");
            queue.take().reject("no address");

            Invocation strict = await().atMost(Duration.ofSeconds(90))
                    .until(
                            () -> Invocation.of("status", "--strict", "--json", "--connect", server.connectString()),
                            run -> run.out().contains("dead-letters"));

            assertEquals(1, strict.exitCode());
            assertTrue(strict.out().startsWith("{\"healthy\":false,\"verdict\":\"degraded: "), strict.out());
            Invocation lenient = Invocation.of("status", "--json", "--connect", server.connectString());
            assertEquals(0, lenient.exitCode());
            assertTrue(lenient.out().contains("\"state\":\"degraded\""), lenient.out());
        }
    }

    @Test
    void saysFirstWhetherTheEnsembleIsHealthy() throws Exception {
        String address;
        try (PinfoldServer server =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0))) {
            address = server.connectString();

            Invocation healthy = Invocation.of("status", "--connect", address);
            Invocation json = Invocation.of("status", "--json", "--connect", address);

            assertEquals(0, healthy.exitCode(), healthy.err());
            assertTrue(healthy.out().startsWith("healthy: one server"), healthy.out());
            assertTrue(healthy.out().contains(address + " "), healthy.out());
            assertTrue(json.out().startsWith("{\"healthy\":true,"), json.out());
        }
        Invocation down = Invocation.of("status", "--connect", address);

        assertEquals(1, down.exitCode());
        assertTrue(down.out().startsWith("down: no server answers; start " + address), down.out());
    }
}
