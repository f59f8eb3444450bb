package io.pinfold.cli;

import io.pinfold.CreateMode;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.slf4j.helpers.NOPLogger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs a server with short commands on it, and an ensemble whose leader fails. Java then knows the classes that these need, and the
 * launcher has it archive them, so that later commands start fast, and the first election of a member is as fast as the next. Confined to the thread that runs it.
 */
@Command(name = "rehearse", hidden = true, description = "Loads the classes of short commands.")
final class RehearsalCommand implements Callable<Integer> {
    private static final List<List<String>> COMMANDS = List.of(
            List.of("create", "/a/b", "-p", "data"),
            List.of("set", "/a/b", "more"),
            List.of("get", "--json", "/a/b"),
            List.of("get", "-s", "/a/b"),
            List.of("ls", "/"),
            List.of("ls", "--help"),
            List.of("tree", "/"),
            List.of("find", "/", "--larger", "1k", "--name", "*"),
            List.of("stat", "/a"),
            List.of("status"),
            List.of("shell", "stat", "/a"),
            List.of("why", "/a/b"),
            List.of("publish", "/a/settings", "--parents", "--prune", "key=1", "directory/key=1"),
            List.of("publish", "/a/settings", "--prune", "key=2"),
            // With this record, the job is not due, as in most of its calls.
            List.of("create", "/a/job", "0 1 rehearsal"),
            List.of("job", "--every=9999mo", "--zone=Europe/Berlin", "/a/job", "--", "true"),
            List.of("delete", "-r", "/a"));

    private static final List<String> LOAD =
            List.of("bench", "--clients=8", "--depth=16", "--warmup=0s", "--duration=1s", "write", "ephemeral", "read");

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @Option(
            names = "--load",
            description = "Also keep the server busy, for a Java that archives what it learns about hot code.")
    private boolean load;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintStream out = System.out;
        PrintStream err = System.err;
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        PrintWriter unread = new PrintWriter(nowhere);
        NOPLogger.NOP_LOGGER.info("short commands have this logger, and the server here has another one");
        Path data = Files.createTempDirectory("pinfold-rehearsal");
        Path settings = Files.writeString(
                data.resolve("zoo.cfg"), "dataDir=" + data + "\nclientPort=0\nclientPortAddress=127.0.0.1\n");
        Logging.info();
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.load(settings, System.getProperties()))) {
            System.setOut(nowhere);
            System.setErr(nowhere);
            int worst = Main.run(unread, unread, "server", "--help");
            for (List<String> command : COMMANDS) {
                worst = Math.max(worst, run(command, server, unread));
            }
            if (load) {
                worst = Math.max(worst, run(LOAD, server, unread));
            }
            loseLeader();
            return worst;
        } finally {
            System.setOut(out);
            System.setErr(err);
            try (Stream<Path> files = Files.walk(data)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static int run(List<String> command, PinfoldServer server, PrintWriter output) {
        List<String> words = new ArrayList<>(command);
        words.addAll(1, List.of("--connect", server.connectString()));
        return Main.run(output, output, words.toArray(String[]::new));
    }

    /** Clients of all members write before and after it. */
    private static void loseLeader() throws IOException, InterruptedException {
        List<PinfoldClient> clients = new ArrayList<>();
        try (Ensemble ensemble = Ensemble.start(3)) {
            for (int member = 1; member <= ensemble.size(); member++) {
                String first = ensemble.connectString(member);
                clients.add(PinfoldClient.connect(first + "," + ensemble.connectString()));
            }
            clients.forEach(client -> client.create("/client-", null, CreateMode.EPHEMERAL_SEQUENTIAL));
            ensemble.kill(ensemble.awaitLeader(PATIENCE));
            clients.forEach(client -> client.create("/client-", null, CreateMode.EPHEMERAL_SEQUENTIAL));
            clients.forEach(PinfoldClient::close);
        }
    }
}
