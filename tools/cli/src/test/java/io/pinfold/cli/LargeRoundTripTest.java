package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Op;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The large case of the round trip: a tree that fills three quarters of the data limit of a small server is copied with {@code backup}
 * and {@code restore}, and then with the HTTP commands. The property {@code pinfold.roundTrip.percent} selects another share.
 */
@Tag("extended")
@Timeout(1_800)
class LargeRoundTripTest {
    private static final int PERCENT = Integer.getInteger("pinfold.roundTrip.percent", 75);
    private static final int SERVER_MEGABYTES = 128;
    /** A quarter of the container that the manual names for this server. */
    private static final int COMMAND_MEGABYTES = 64;

    private static final int BATCH = 500;
    private static final String SUPER_USER =
            "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path dir;

    /** The trees, as sequences of znodes in which parents come first. */
    enum Shape {
        /** All znodes are children of the root, so no missing parent stands for them. */
        FLAT,
        /** Each order has three empty znodes above a value. */
        MOSTLY_PARENTS,
        /** So few transactions create the tree that the server takes no snapshot. */
        IN_TRANSACTIONS;

        String path(int index) {
            return switch (this) {
                case FLAT -> "/item-" + index;
                case MOSTLY_PARENTS -> "/" + new UUID(0, index / 4) + "/below".repeat(index % 4);
                case IN_TRANSACTIONS -> "/part-" + index / BATCH + (index % BATCH == 0 ? "" : "/item-" + index);
            };
        }

        byte[] data(int index) {
            boolean isEmpty = this == MOSTLY_PARENTS && index % 4 < 3;
            return isEmpty ? new byte[0] : Arrays.copyOf(String.valueOf(index).getBytes(UTF_8), 50);
        }
    }

    @ParameterizedTest
    @EnumSource
    void treeIsCopiedWithinTheHeapsOfTheManual(Shape shape) throws IOException, InterruptedException {
        String backup = dir.resolve("backup").toString();
        Path snapshot = dir.resolve("snapshot");
        int znodes;
        try (SmallServer original = start("original")) {
            znodes = fill(original, shape);
            run(
                    original,
                    "backup",
                    backup,
                    "--data",
                    dir.resolve("original/data").toString());
        }
        try (SmallServer copy = start("copy")) {
            run(copy, "restore", backup);
            assertHasTree(copy, shape, znodes);
            int status = HTTP.send(command(copy, "snapshot").build(), HttpResponse.BodyHandlers.ofFile(snapshot))
                    .statusCode();
            assertEquals(200, status, copy.process()::output);
        }
        try (SmallServer second = start("second-copy")) {
            HttpResponse<String> response = HTTP.send(
                    command(second, "restore")
                            .POST(HttpRequest.BodyPublishers.ofFile(snapshot))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertEquals(200, response.statusCode(), response::body);
            assertHasTree(second, shape, znodes);
        }
    }

    private SmallServer start(String name) throws IOException {
        SmallServer server = new SmallServer(Files.createDirectory(dir.resolve(name)), 1, SUPER_USER);
        server.start(SERVER_MEGABYTES, Main.class, "server");
        return server;
    }

    /** {@return how many znodes it has created} */
    private static int fill(SmallServer server, Shape shape) throws IOException {
        long wanted = server.metric("pinfold_limit_max", "data") * PERCENT / 100;
        int count = 0;
        try (PinfoldClient client = server.connect()) {
            while (server.metric("pinfold_limit_used", "data") < wanted) {
                List<Op> ops = new ArrayList<>();
                List<CompletableFuture<?>> calls = new ArrayList<>();
                for (int end = count + BATCH; count < end; count++) {
                    if (shape == Shape.IN_TRANSACTIONS) {
                        ops.add(Op.create(shape.path(count), shape.data(count)));
                    } else {
                        calls.add(
                                client.async().create(shape.path(count), shape.data(count), CreateOptions.PERSISTENT));
                    }
                }
                if (!ops.isEmpty()) {
                    client.multi(ops);
                }
                calls.forEach(CompletableFuture::join);
            }
        }
        return count;
    }

    private static void assertHasTree(SmallServer server, Shape shape, int znodes) {
        try (PinfoldClient client = server.connect()) {
            assertEquals(znodes, client.countDescendants("/") - client.countDescendants("/zookeeper") - 1);
            for (int index = znodes - 1; index >= 0; index -= 101) {
                assertArrayEquals(
                        shape.data(index), client.get(shape.path(index)).data(), shape.path(index));
            }
        }
    }

    private void run(SmallServer server, String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--connect", "127.0.0.1:" + server.port));
        Invocation run = Invocation.withHeap(COMMAND_MEGABYTES, dir, all.toArray(String[]::new));
        assertEquals(0, run.exitCode(), run.err());
    }

    private static HttpRequest.Builder command(SmallServer server, String name) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.adminPort + "/commands/" + name))
                .header("Authorization", "digest super:secret");
    }
}
