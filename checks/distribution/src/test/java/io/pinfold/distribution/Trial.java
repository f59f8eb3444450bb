package io.pinfold.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** Runs two instances of a service outside the checkout, on three servers of the archive, and kills the servers' leader. */
final class Trial {
    private static final Pattern PLACED = Pattern.compile("Placed (\\d+) orders");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int ORDERS_PER_STEP = 100;

    private record Booking(long line, long order, long token, long pid) {
        static Booking parse(String text) {
            long[] fields = Pattern.compile(" ")
                    .splitAsStream(text)
                    .mapToLong(Long::parseLong)
                    .toArray();
            return new Booking(fields[0], fields[1], fields[2], fields[3]);
        }
    }

    private final Workstation workstation;
    private final Path project;
    private final Map<Integer, Command> serversByPort = new LinkedHashMap<>();
    private final List<Command> instances = new ArrayList<>();

    /** The project must have {@code OrderService}. */
    Trial(Workstation workstation, Path project) {
        this.workstation = workstation;
        this.project = project;
    }

    /** Checks that each order is booked once, by one instance at a time, with the given version of the libraries. */
    void run(Path launcher, String version) throws IOException, InterruptedException {
        workstation.run(project, "mvn -B compile dependency:build-classpath -Dmdep.outputFile=classpath");
        Files.createFile(project.resolve("ledger"));
        try {
            startServers(launcher);
            startInstances(version);
            awaitThat(() -> ledger().size() >= ORDERS_PER_STEP
                    && ledger().stream().map(Booking::pid).distinct().count() == instances.size());

            awaitLeader().close();
            int beforeTheKill = ledger().size();
            awaitThat(() -> ledger().size() >= beforeTheKill + ORDERS_PER_STEP);

            Files.createFile(project.resolve("stop"));
            awaitThat(() -> placed().isPresent());
            long placed = placed().orElseThrow();
            awaitThat(() -> ledger().size() >= placed);
            assertExact(ledger(), placed);
        } finally {
            instances.forEach(Command::close);
            serversByPort.values().forEach(Command::close);
        }
    }

    private void startServers(Path launcher) throws IOException {
        StringBuilder members = new StringBuilder();
        for (int id = 1; id <= 3; id++) {
            members.append(
                    "server.%s=127.0.0.1:%s:%s\n".formatted(id, ServerProcess.freePort(), ServerProcess.freePort()));
        }
        for (int id = 1; id <= 3; id++) {
            Path directory = workstation.emptyDirectory("member-" + id);
            int port = ServerProcess.freePort();
            Files.writeString(directory.resolve("myid"), id + "\n");
            Files.writeString(
                    directory.resolve("zoo.cfg"),
                    "dataDir=%s\nclientPort=%s\nmaxSessionTimeout=120000\n%s".formatted(directory, port, members));
            serversByPort.put(port, workstation.start(directory, "exec '" + launcher + "' server zoo.cfg"));
        }
    }

    private void startInstances(String version) throws IOException {
        String servers =
                serversByPort.keySet().stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
        String command = "exec \"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -cp \"target/classes:$(<classpath)\"";
        for (int i = 0; i < 2; i++) {
            Command instance = workstation.start(project, command + " OrderService " + servers);
            instances.add(instance);
            instance.awaitOutput("Started with \\S*/pinfold-recipes-locks-" + Pattern.quote(version) + "\\.jar");
        }
    }

    private Command awaitLeader() {
        return await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(this::findLeader, Optional::isPresent)
                .orElseThrow();
    }

    private Optional<Command> findLeader() throws IOException {
        for (Map.Entry<Integer, Command> server : serversByPort.entrySet()) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.getKey())) {
                socket.getOutputStream().write("srvr".getBytes(UTF_8));
                if (new String(socket.getInputStream().readAllBytes(), UTF_8).contains("Mode: leader")) {
                    return Optional.of(server.getValue());
                }
            }
        }
        return Optional.empty();
    }

    private void awaitThat(Callable<Boolean> condition) {
        await().atMost(TIMEOUT).until(() -> {
            instances.forEach(instance -> assertTrue(instance.shell().isAlive(), instance::toString));
            return condition.call();
        });
    }

    private Optional<Long> placed() {
        return instances.stream()
                .flatMap(instance -> PLACED.matcher(instance.output()).results())
                .map(match -> Long.valueOf(match.group(1)))
                .findFirst();
    }

    /** {@return the complete lines of the ledger, to which an instance may be appending} */
    private List<Booking> ledger() throws IOException {
        String text = Files.readString(project.resolve("ledger"));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(Booking::parse)
                .toList();
    }

    private static void assertExact(List<Booking> ledger, long placed) {
        List<Long> all = LongStream.range(0, placed).boxed().toList();
        List<Long> tokens = ledger.stream().map(Booking::token).toList();

        assertEquals(all, ledger.stream().map(Booking::order).sorted().toList(), "the orders");
        assertEquals(all, ledger.stream().map(Booking::line).toList(), "the line numbers");
        assertEquals(tokens.stream().distinct().sorted().toList(), tokens, "the fencing tokens");
    }
}
