package io.pinfold.move;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.learner.Cutover;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.shell.Connector;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Timeout(180)
@Tag("slow")
class FinishCommandTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /** No ZooKeeper server is asked here. */
    private static final Connector NO_SERVER = new Connector() {
        @Override
        public String servers() {
            throw new IllegalStateException("no server");
        }

        @Override
        public PinfoldClient connect(String name, @Nullable String servers, boolean isReadOnly) {
            throw new IllegalStateException("no server");
        }
    };

    @TempDir
    private Path dir;

    /** Otherwise it stops servers that the operator has just started again. */
    @Test
    void fenceWithAllThatItStartedEndsWhenZooKeeperGoesOn() throws Exception {
        Path config = Files.writeString(dir.resolve("follow.cfg"), "dataDir=" + dir + "\nclientPort=1\n");
        Path started = dir.resolve("started");
        StringWriter err = new StringWriter();
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(dir.resolve("move.socket")));
            CompletableFuture<Integer> command = CompletableFuture.supplyAsync(
                    () -> new CommandLine(new FinishCommand(NO_SERVER))
                            .setErr(new PrintWriter(err, true))
                            .execute(
                                    config.toString(),
                                    "--fence",
                                    "sleep 300 & echo $! > " + started + ".new; mv " + started + ".new " + started
                                            + "; wait"),
                    NEW_THREAD);
            try (SocketChannel operator = server.accept()) {
                Cutover.say(Cutover.HELD, operator);
                await().atMost(PATIENCE).until(() -> Files.exists(started));
                Cutover.say(Cutover.FAILED + "it took too long", operator);
                assertEquals(1, command.join());
            }
        }
        long stopping = Long.parseLong(Files.readString(started).trim());
        try {
            await().until(() ->
                    !ProcessHandle.of(stopping).map(ProcessHandle::isAlive).orElse(false));
        } finally {
            ProcessHandle.of(stopping).ifPresent(ProcessHandle::destroy);
        }
        assertTrue(err.toString().contains("ZooKeeper still decides: it took too long"), err::toString);
    }

    /** Runs the command in a process of its own. */
    static final class Program {
        public static void main(String[] words) {
            System.exit(new CommandLine(new FinishCommand(NO_SERVER)).execute(words));
        }
    }

    /** The server gives up then, and ZooKeeper goes on. */
    @Test
    void fenceEndsWithTheCommand() throws Exception {
        Path config = Files.writeString(dir.resolve("follow.cfg"), "dataDir=" + dir + "\nclientPort=1\n");
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(dir.resolve("move.socket")));
            Process command = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            Program.class.getName(),
                            config.toString(),
                            "--fence",
                            "sleep 300")
                    .redirectErrorStream(true)
                    .redirectOutput(dir.resolve("out").toFile())
                    .start();
            try (SocketChannel operator = server.accept()) {
                Cutover.say(Cutover.HELD, operator);
                await().atMost(PATIENCE).until(() -> command.descendants().count() > 0);
                List<ProcessHandle> fence = command.descendants().toList();

                command.destroy();

                for (ProcessHandle each : fence) {
                    each.onExit().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                }
            } finally {
                command.descendants().forEach(ProcessHandle::destroy);
                command.destroy();
            }
        }
    }

    private ServerConfig server() {
        return ServerConfig.standalone().withClientPort(0).withDataDir(dir);
    }

    /** Leaves the data of a server that has served clients. */
    private void serveOnce() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(server())) {
            assertTrue(server.awaitServing(PATIENCE));
        }
    }

    /** Until then, others do not know of the takeover, and the old servers could go on. */
    @Test
    void takeoverIsFinishedWhenTheNewServersHaveALeader() throws Exception {
        Path config = Files.writeString(dir.resolve("follow.cfg"), "dataDir=" + dir + "\nclientPort=1\n");
        serveOnce();
        new TakeoverFile(ReadOnlyStorage.open(dir).lastZxid(), Set.of(), null).write(dir);
        StringWriter err = new StringWriter();
        CommandLine command = new CommandLine(new FinishCommand(NO_SERVER)).setErr(new PrintWriter(err, true));

        assertEquals(1, command.execute(config.toString(), "--fence", "true"));
        assertTrue(err.toString().contains("Start the Pinfold servers"), err::toString);

        try (PinfoldServer started = PinfoldServer.start(server())) {
            assertEquals(0, command.execute(config.toString(), "--fence", "true"), started::notReadyReason);
        }
    }

    /** One of the old machines may not answer for minutes. */
    @Test
    void resultIsShownBeforeTheLastOldServerHasStopped() throws Exception {
        Path config = Files.writeString(dir.resolve("follow.cfg"), "dataDir=" + dir + "\nclientPort=1\n");
        serveOnce();
        Path go = dir.resolve("go");
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(dir.resolve("move.socket")));
            CompletableFuture<Integer> command = CompletableFuture.supplyAsync(
                    () -> new CommandLine(new FinishCommand(NO_SERVER))
                            .setOut(new PrintWriter(out, true))
                            .setErr(new PrintWriter(err, true))
                            .execute(
                                    config.toString(),
                                    "--fence",
                                    "while [ -e " + config + " -a ! -e " + go + " ]; do sleep 0.05; done; exit 3"),
                    NEW_THREAD);
            try (SocketChannel operator = server.accept()) {
                operator.read(ByteBuffer.allocate(100)); // how long requests of clients may wait
                Cutover.say(Cutover.HELD, operator);
                new TakeoverFile(1, Set.of(), null).write(dir);
                Cutover.say(Cutover.DONE + "server 1 decides", operator);
            }
            try {
                await().until(() -> out.toString().contains("finished   server 1 decides"));
            } finally {
                Files.createFile(go);
            }
            assertEquals(0, command.join());
        }
        assertEquals("The --fence command exited with code 3." + System.lineSeparator(), err.toString());
    }
}
