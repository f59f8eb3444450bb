package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.Node;
import io.pinfold.testing.FaultProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** Gives each test a root of its own, with the keys {@code cart/limit=50} and {@code old=1}. */
abstract class PublishScene extends CommandScene {
    private static final AtomicInteger TESTS = new AtomicInteger();
    private static final String IDENTITY = "shop:example";

    final String parent = "/test" + TESTS.incrementAndGet();
    final String root = parent + "/shop";

    @BeforeAll
    static void logIn() {
        client.addAuth("digest", IDENTITY.getBytes(UTF_8));
    }

    @BeforeEach
    void createSettings() {
        Stream.of(parent, root, root + "/cart").forEach(path -> client.create(path, null));
        client.create(root + "/cart/limit", "50".getBytes(UTF_8));
        client.create(root + "/old", "1".getBytes(UTF_8));
    }

    String login() throws IOException {
        return " --auth-file " + Files.writeString(Files.createTempFile(dir, "identity", null), "digest:" + IDENTITY);
    }

    static FaultProxy proxy() {
        return FaultProxy.to(port());
    }

    static int port() {
        return Integer.parseInt(server.connectString().replaceFirst(".*:", ""));
    }

    Invocation publishWithPause(int nth, Runnable action, String arguments) throws IOException {
        try (PausingProxy proxy = new PausingProxy(port(), nth, action)) {
            return publish(proxy.connectString(), arguments);
        }
    }

    Invocation publish(String arguments) {
        return publish(server.connectString(), arguments);
    }

    Invocation publish(String servers, String arguments) {
        return Invocation.of(
                "publish --connect-timeout 60s --connect " + servers + " " + arguments.replace("ROOT", root));
    }

    void assertPrints(String expected, Invocation run) {
        assertEquals(new Invocation(0, expected.replace("ROOT", root), ""), run);
    }

    Invocation assertChangesNothing(int exitCode, String reason, String arguments) {
        Map<String, String> before = znodes(root);

        Invocation run = publish(arguments);

        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.err().contains(reason) && !run.err().contains("secret"), run.err());
        assertEquals("", run.out());
        assertEquals(before, znodes(root));
        return run;
    }

    /** {@return the keys that have a value} */
    Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        nodes(root)
                .filter(node -> node.stat().dataLength() > 0)
                .forEach(node -> values.put(node.path().substring(root.length() + 1), new String(node.data(), UTF_8)));
        return values;
    }

    /** {@return the metadata of a subtree, by path} */
    static Map<String, String> znodes(String path) {
        Map<String, String> stats = new TreeMap<>();
        nodes(path).forEach(node -> stats.put(node.path(), node.stat().toString()));
        return stats;
    }

    static Stream<Node> nodes(String path) {
        return Stream.concat(
                Stream.of(client.get(path)), client.children(path).stream().flatMap(name -> nodes(path + "/" + name)));
    }
}
