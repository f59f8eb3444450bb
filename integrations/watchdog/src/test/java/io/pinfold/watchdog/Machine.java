package io.pinfold.watchdog;

import static org.awaitility.Awaitility.await;

import io.pinfold.client.ClientBuilder;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A server, a directory for sessions of ten minutes, and the processes of a test. Not thread-safe. */
final class Machine implements AutoCloseable {
    static final Duration SOON = Duration.ofMinutes(2);

    final Path sessions;
    /** What watchdogs say. */
    final List<String> problems = new CopyOnWriteArrayList<>();

    private final Path data;
    private PinfoldServer server;
    private final PinfoldClient client;
    private final List<AutoCloseable> running = new ArrayList<>();
    private int canaries;

    /** A watchdog in a process of its own: {@code WatchdogMain SERVERS DIRECTORY}. */
    static final class WatchdogMain {
        private WatchdogMain() {}

        public static void main(String[] args) throws Exception {
            Watchdog.start(Path.of(args[1]), () -> PinfoldClient.builder(args[0]), System.out::println);
            Thread.currentThread().join();
        }
    }

    Machine(Path directory) throws IOException {
        sessions = Files.createDirectory(directory.resolve("sessions"));
        data = directory.resolve("data");
        server = PinfoldServer.start(config(0));
        client = PinfoldClient.builder(server.connectString())
                .sessionTimeout(Application.SESSION)
                .build();
    }

    private ServerConfig config(int port) {
        return ServerConfig.standalone()
                .withClientPort(port)
                .withDataDir(data)
                .withMaxSessionTimeout(Application.SESSION);
    }

    ClientBuilder settings() {
        return PinfoldClient.builder(server.connectString());
    }

    void stopServer() {
        server.close();
    }

    void startServer() throws IOException {
        server = PinfoldServer.start(config(server.clientPort()));
    }

    void watch() throws IOException {
        watch(this::settings);
    }

    AutoCloseable watch(Supplier<ClientBuilder> settings) throws IOException {
        Watchdog watchdog = Watchdog.start(sessions, settings, problems::add);
        running.add(watchdog);
        return watchdog;
    }

    /** Starts a watchdog as the last arguments of a command, which may hide something from it. */
    void watchIn(String... command) throws IOException {
        Process watchdog = java(List.of(command), WatchdogMain.class, server.connectString(), sessions.toString());
        Thread reader = new Thread(() -> {
            try (BufferedReader lines = watchdog.inputReader()) {
                lines.lines().forEach(problems::add);
            } catch (UncheckedIOException | IOException e) {
                return; // the test has ended it
            }
        });
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts an application with an ephemeral znode, and waits until it has that. */
    Process launch(String znode, String... file) throws IOException {
        return launchIn(List.of(), znode, file);
    }

    Process launchIn(List<String> command, String znode, String... file) throws IOException {
        String[] arguments = Stream.concat(
                        Stream.of(server.connectString(), sessions.toString(), znode), Stream.of(file))
                .toArray(String[]::new);
        Process process = java(command, Application.class, arguments);
        await(znode).atMost(SOON).until(() -> has(znode));
        return process;
    }

    private Process java(List<String> command, Class<?> main, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(command);
        all.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                main.getName()));
        all.addAll(List.of(arguments));
        Process process = new ProcessBuilder(all)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        running.add(() -> process.destroyForcibly().waitFor());
        return process;
    }

    boolean has(String znode) {
        return client.exists(znode).isPresent();
    }

    void awaitEnd(String znode) {
        await(znode).atMost(SOON).until(() -> !has(znode));
    }

    void awaitProblem(String words) {
        await(words).atMost(SOON).until(() -> problems.stream().anyMatch(problem -> problem.contains(words)));
    }

    /** Waits until the watchdog has looked at all files three times more: each time it finds another one that it cannot read. */
    void awaitChecks() {
        for (int i = 0; i < 3; i++) {
            Path canary = sessions.resolve("canary-" + canaries++ + ".session");
            try {
                Files.createFile(canary);
                awaitProblem(canary.toString());
                Files.delete(canary);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Waits for a complete registration. The temporary file that precedes it does not count. */
    void awaitRegistration() {
        await("a registration")
                .atMost(SOON)
                .until(() -> Files.exists(sessions)
                        && !new SessionDirectory(sessions).names().isEmpty());
    }

    List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(sessions)) {
            return files.toList();
        }
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable each : running) {
            each.close();
        }
        client.close();
        server.close();
    }
}
