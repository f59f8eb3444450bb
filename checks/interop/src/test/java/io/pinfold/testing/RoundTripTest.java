package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.backup.BackupCommands;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.ConfigException;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.migration.DirectoryConverter;
import io.pinfold.shell.Connector;
import io.pinfold.testing.EdgeTree.Shape;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Every way of copying data reproduces an {@link EdgeTree} on a server with the same configuration. The property {@code pinfold.seed}
 * selects the trees, and {@code pinfold.roundTrip=large} adds large ones.
 */
@Tag("long")
@Tag("tunable")
@Timeout(900)
@Isolated // its servers need most of the heap
class RoundTripTest {
    private static final long SEED = Long.getLong("pinfold.seed", 1);
    private static final boolean IS_LARGE = "large".equals(System.getProperty("pinfold.roundTrip"));
    private static final int DEFAULT_LIMIT = ServerConfig.DEFAULT_MAX_FRAME_BYTES;
    private static final int ALL_EDGES = Integer.MAX_VALUE;
    private static final String LOGIN = "super:secret";
    private static final String SUPER_DIGEST = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** ZooKeeper answers no ping during a slow write, and the client drops a connection that is silent for a third of this time. */
    private static final Duration SESSION_TIMEOUT = TIMEOUT.multipliedBy(3);

    private static final String SESSION_LIMIT = "maxSessionTimeout=" + SESSION_TIMEOUT.toMillis() + "\n";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path dir;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    static List<Shape> shapes() {
        Random random = new Random(SEED);
        List<Shape> shapes = new ArrayList<>(List.of(
                new Shape(random.nextLong(), 1024, ALL_EDGES, 500, 50),
                new Shape(random.nextLong(), 2_000 + random.nextInt(60_000), ALL_EDGES, 300, 1_100),
                new Shape(random.nextLong(), DEFAULT_LIMIT, 4, 10, 10),
                new Shape(random.nextLong(), 2 << 20, 3, 10, 10)));
        if (IS_LARGE) {
            shapes.add(new Shape(random.nextLong(), DEFAULT_LIMIT, ALL_EDGES, 3_000, 20_000));
            shapes.add(new Shape(random.nextLong(), 3 << 20, ALL_EDGES, 10, 10));
            shapes.add(new Shape(random.nextLong(), 17 << 20, 1, 10, 10));
        }
        return shapes;
    }

    /** ZooKeeper's own messages need more than the smallest limits. */
    static Stream<Shape> shapesForZooKeeper() {
        return shapes().stream().filter(shape -> shape.limit() >= DEFAULT_LIMIT);
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("safety")
    void backupRestores(Shape shape) throws Exception {
        Original original = original(shape);
        String file = dir.resolve("backup").toString();
        run(original.server(), "backup", file, "--data", dir.resolve("original").toString());
        run(original.server(), "backup", "--verify", file);
        close();
        PinfoldServer copy = start("copy", shape.limit());

        String dryRun = run(copy, "restore", file, "--dry-run");
        assertEquals(List.of("zookeeper"), superUser(copy).children("/"));
        run(copy, "restore", file);

        assertFalse(dryRun.contains("the request limit"), dryRun);
        assertCopy(original, copy);
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("safety")
    void httpSnapshotRestores(Shape shape) throws Exception {
        Original original = original(shape);
        Path snapshot = snapshot(original.server());
        close();
        PinfoldServer copy = start("copy", shape.limit());

        HttpResponse<String> response = HTTP.send(
                command(copy, "restore")
                        .POST(HttpRequest.BodyPublishers.ofFile(snapshot))
                        .build(),
                HttpResponse.BodyHandlers.ofString());

        assertEquals(200, response.statusCode(), response::body);
        assertCopy(original, copy);
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void deletionIsUndone(Shape shape) throws Exception {
        Original original = original(shape);
        original.tree().deleteFrom(superUser(original.server()));

        run(
                original.server(),
                "undo",
                "/tree",
                "--data",
                dir.resolve("original").toString());

        assertCopy(original, original.server());
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void exportIsImported(Shape shape) throws Exception {
        Original original = original(shape);
        close();
        Path exported = dir.resolve("exported");

        DirectoryConverter.exportFrom(dir.resolve("original"), exported, bytes -> written -> {});
        DirectoryConverter.importInto(exported, exported, List.of(), dir.resolve("copy"), false, bytes -> {});

        assertCopy(original, start("copy", shape.limit()));
    }

    /** One tree arrives in ZooKeeper's snapshot, and another one in its transactions. A raised limit has to wait for the takeover. */
    @ParameterizedTest
    @MethodSource("shapesForZooKeeper")
    void liveMoveTakesOver(Shape shape) throws Exception {
        Original original = original(shape);
        close();
        ApacheEnsemble old = zooKeeperWithOriginal(shape);
        String following = SESSION_LIMIT + "pinfold.follow=" + old.config() + "\npinfold.followClients=true";
        if (shape.limit() > DEFAULT_LIMIT) {
            ConfigException refusal =
                    assertThrows(ConfigException.class, () -> start("copy", shape.limit(), following));
            assertTrue(String.valueOf(refusal.getMessage()).contains("jute.maxbuffer"), refusal.getMessage());
        }
        PinfoldServer follower = start("copy", DEFAULT_LIMIT, following);
        EdgeTree later =
                new EdgeTree("/later", new Shape(~shape.seed(), shape.limit(), Math.min(shape.edges(), 4), 9, 9));
        Map<String, Long> laterCounters;
        try (PinfoldClient client = superUser(old.connectString(), shape.limit())) {
            awaitProof(old, client, follower);
            later.writeTo(client, false);
            laterCounters = later.counters(client);
            awaitProof(old, client, follower);
        }

        FinishRun finish = FinishRun.of(dir.resolve("copy.cfg"), FinishRun.kill(old.servers()), "60s");

        assertEquals(0, finish.exitCode(), finish::text);
        close();
        PinfoldServer copy = start("copy", shape.limit());
        assertCopy(original, copy);
        later.assertIsIn(superUser(copy), laterCounters);
    }

    private ApacheEnsemble zooKeeperWithOriginal(Shape shape) throws IOException {
        for (int id = 1; id <= 3; id++) {
            DirectoryConverter.exportFrom(
                    dir.resolve("original"), dir.resolve("zookeeper-" + id), bytes -> written -> {});
        }
        List<String> jvm = List.of(
                "-Xmx512m",
                "-Xss16m", // ZooKeeper serializes its tree recursively
                "-Djute.maxbuffer=" + shape.limit(),
                "-Dzookeeper.DigestAuthenticationProvider.superDigest=" + SUPER_DIGEST);
        ApacheEnsemble old = ApacheEnsemble.start(dir, jvm, "initLimit=240\nsyncLimit=120\n" + SESSION_LIMIT);
        opened.push(old);
        return old;
    }

    private static void awaitProof(ApacheEnsemble old, PinfoldClient ofZooKeeper, PinfoldServer follower) {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            ofZooKeeper.set("/proof", new byte[0]);
            String status = FourLetterWord.ask(follower.clientPort(), "move", TIMEOUT);
            assertTrue(
                    status.contains("\"ready\":true"),
                    () -> status
                            + old.servers().stream()
                                    .map(ApacheZooKeeper::output)
                                    .toList());
        });
    }

    private record Original(PinfoldServer server, EdgeTree tree, Map<String, Long> counters) {}

    private Original original(Shape shape) throws IOException {
        PinfoldServer server = start("original", shape.limit());
        EdgeTree tree = new EdgeTree("/tree", shape);
        try (PinfoldClient client = superUser(server.connectString(), shape.limit())) {
            client.create("/proof", null);
            tree.writeTo(client, true);
            return new Original(server, tree, tree.counters(client));
        }
    }

    private void assertCopy(Original original, PinfoldServer copy) throws Exception {
        original.tree().assertIsIn(superUser(copy), original.counters());
        original.tree().assertKindsAreIn(snapshot(copy));
    }

    private PinfoldServer start(String name, int limit, String... lines) throws IOException {
        Path config = Files.writeString(dir.resolve(name + ".cfg"), """
                dataDir=%s
                clientPort=%d
                clientPortAddress=127.0.0.1
                admin.serverPort=0
                forceSync=no
                extendedTypesEnabled=true
                jute.maxbuffer=%d
                DigestAuthenticationProvider.superDigest=%s
                %s
                """.formatted(
                        dir.resolve(name), FreePort.pick(), limit, SUPER_DIGEST, String.join("\n", lines)));
        PinfoldServer server = PinfoldServer.start(ServerConfig.load(config));
        opened.push(server);
        return server;
    }

    private PinfoldClient superUser(PinfoldServer server) {
        PinfoldClient client = superUser(server.connectString(), Integer.MAX_VALUE);
        opened.push(client);
        return client;
    }

    private static PinfoldClient superUser(String servers, int maxRequestBytes) {
        PinfoldClient client = PinfoldClient.builder(servers)
                .maxRequestBytes(maxRequestBytes)
                .maxReplyBytes(Integer.MAX_VALUE)
                .operationTimeout(TIMEOUT)
                .sessionTimeout(SESSION_TIMEOUT)
                .build();
        client.awaitConnected(TIMEOUT);
        client.addAuth("digest", LOGIN.getBytes(UTF_8));
        return client;
    }

    private Path snapshot(PinfoldServer server) throws IOException, InterruptedException {
        HttpResponse<Path> response = HTTP.send(
                command(server, "snapshot").build(),
                HttpResponse.BodyHandlers.ofFile(Files.createTempFile(dir, "snapshot", "")));
        assertEquals(200, response.statusCode());
        return response.body();
    }

    private static HttpRequest.Builder command(PinfoldServer server, String name) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.adminAddress().getPort() + "/commands/" + name))
                .header("Authorization", "digest " + LOGIN);
    }

    @Command
    private record Operator(String servers) implements Connector {
        @Override
        public PinfoldClient connect(String name, @Nullable String others, boolean isReadOnly) {
            return superUser(others == null ? servers : others, Integer.MAX_VALUE);
        }
    }

    /** Runs a command that must succeed. {@return its output} */
    private static String run(PinfoldServer server, String... words) {
        StringWriter out = new StringWriter();
        CommandLine program = new CommandLine(CommandLine.Model.CommandSpec.create());
        BackupCommands.add(program, () -> new Operator(server.connectString()));
        int exitCode = program.setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(words);
        assertEquals(0, exitCode, out::toString);
        return out.toString();
    }
}
