package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.Acl;
import io.pinfold.PinfoldException;
import io.pinfold.QuotaExceededException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Servers as processes, with znodes and files for the commands of an operator, and the {@link Situation} that they are in.
 * Built in one thread; then commands may use it in several.
 */
final class OperatorScene implements AutoCloseable {
    private static final Path CERTIFICATES =
            Path.of("../../checks/interop/src/test/resources/tls").toAbsolutePath();
    private static final Path LIBRARIES = Path.of("/usr/lib");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern PLACE = Pattern.compile("\\{(\\w+)}");

    private final Path dir;
    private final List<ServerProcess> servers = new ArrayList<>();
    private final AtomicInteger files = new AtomicInteger();
    /** What the commands call by a name in braces. */
    private final Map<String, String> places = new TreeMap<>();

    private final PinfoldClient client;

    /** {@return the disk of a member that will be full; null if the situation has none} Mount it before, and close it after the scene. */
    static @Nullable SmallDisk disk(Path dir, Situation situation) throws IOException, InterruptedException {
        return switch (situation) {
            case FULL_DISK -> SmallDisk.mount(dir.resolve("member1/data"));
            case LAGGING_MEMBER -> SmallDisk.mount(dir.resolve("member3/data"));
            default -> null;
        };
    }

    /** Starts the servers, and then takes away what the situation lacks. */
    OperatorScene(Path dir, Situation situation, @Nullable SmallDisk disk) throws Exception {
        this.dir = dir;
        int securePort = ServerProcess.freePort();
        String settings = switch (situation) {
            case READ_ONLY -> "readonlymode.enabled=true\n";
            case WORD_NOT_ALLOWED -> "4lw.commands.whitelist=ruok\n";
            case NO_CERTIFICATE ->
                "secureClientPort=" + securePort + "\nssl.keyStore.location=" + CERTIFICATES.resolve("server.pem")
                        + "\nssl.trustStore.location=" + CERTIFICATES.resolve("ca.pem") + "\n";
            default -> "";
        };
        boolean isAlone = switch (situation) {
            case FULL_DISK,
                    PAUSED_SERVER,
                    EMPTY_DIRECTORY,
                    NO_PERMISSION,
                    NO_CERTIFICATE,
                    ANOTHER_ENSEMBLE,
                    CLOCK_AHEAD -> true;
            default -> false;
        };
        start("member", isAlone ? 1 : 3, settings, situation == Situation.CLOCK_AHEAD ? aDayAhead() : Map.of());
        client = PinfoldClient.connect(place("servers"));
        client.create("/app", "data of the application".getBytes(UTF_8));
        client.create("/app/child", null);
        client.create("/gone", null);
        client.delete("/gone");
        DistributedLock.builder(client, "/locks/held").build().tryAcquire().orElseThrow();
        places.put("backup", dir.resolve("backup").toString());
        prepare("backup --data {data} --connect {servers} {backup}");
        WorkQueue.at(client, "/queue", Codec.TEXT).put("item");
        places.put("stopped", dir.resolve("stopped").toString());
        places.put("zookeeper", dir.resolve("zookeeper").toString());
        try (PinfoldServer stopped =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0).withDataDir(dir.resolve("stopped")))) {
            stopped.awaitServing(PATIENCE); // a server that was never ready has nothing to export
        }
        prepare("export {stopped} --to {zookeeper}");
        takeAway(situation, securePort, disk);
    }

    private void takeAway(Situation situation, int securePort, @Nullable SmallDisk disk) throws IOException {
        switch (situation) {
            case ALL_IS_WELL -> {}
            case WORD_NOT_ALLOWED -> client.delete("/app/child"); // which a restore would bring back
            case NO_QUORUM, READ_ONLY -> {
                servers.get(1).kill9();
                servers.get(2).kill9();
                awaitStatus("the members [2, 3] are missing");
                places.put("stopped", dir.resolve("member3/data").toString());
            }
            case DEAD_MEMBER -> {
                servers.get(2).kill9();
                awaitOthers();
                places.put("stopped", dir.resolve("member3/data").toString());
            }
            case PAUSED_MEMBER -> {
                servers.get(2).pause();
                awaitOthers();
                places.put("data", dir.resolve("member3/data").toString());
            }
            case LAGGING_MEMBER -> {
                List.of("servers", "ensemble", "admin", "data").forEach(place -> places.put(place, place(place + 3)));
                requireNonNull(disk).fill();
                while (!statusOfEnsemble().contains(" changes behind; ")) {
                    changeMuch();
                }
                awaitStatus("has stored nothing for ");
            }
            case FULL_DISK -> {
                client.delete("/app/child"); // which a restore would bring back
                requireNonNull(disk).fill();
                await().atMost(PATIENCE).until(this::isRefused);
                awaitStatus("only 0 MB");
            }
            case PAUSED_SERVER -> servers.get(0).pause();
            case STOPPED_SERVERS -> {
                servers.forEach(ServerProcess::stop);
                places.put("stopped", place("data"));
            }
            case EMPTY_DIRECTORY -> {
                String empty = Files.createDirectories(dir.resolve("empty")).toString();
                List.of("data", "stopped", "zookeeper").forEach(place -> places.put(place, empty));
                places.put("backup", Files.createFile(dir.resolve("nothing")).toString());
            }
            case NO_PERMISSION ->
                List.of("/app", "/locks/held", "/queue/items")
                        .forEach(path -> client.setAcl(path, List.of(new Acl(Acl.ALL, "digest", "alice:unknown"))));
            case NO_CERTIFICATE -> {
                places.put("servers", "127.0.0.1:" + securePort + " --tls-trust " + CERTIFICATES.resolve("ca.pem"));
                places.put("ensemble", place("servers"));
            }
            case ANOTHER_ENSEMBLE -> {
                Map<String, String> first = Map.copyOf(places);
                start("another", 1, "", Map.of());
                places.put("data", first.get("data"));
                places.put("ensemble", first.get("servers") + "," + place("servers"));
            }
            case CLOCK_AHEAD -> {
                Map<String, String> first = Map.copyOf(places);
                start("another", 1, "", Map.of());
                String target = place("servers");
                places.putAll(first);
                places.put("target", target);
            }
        }
    }

    private String statusOfEnsemble() {
        return Invocation.of(fill("status --connect {ensemble}")).out();
    }

    /** Some changes fail if the member with the full disk has to let another one lead. */
    private void changeMuch() {
        List<CompletableFuture<?>> changes = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            changes.add(client.async().set("/app", new byte[1_000], -1).exceptionally(problem -> null));
        }
        changes.forEach(CompletableFuture::join);
    }

    private boolean isRefused() {
        try {
            client.set("/app", "data of the application".getBytes(UTF_8));
            return false;
        } catch (QuotaExceededException e) {
            return true;
        }
    }

    /** {@return what lets a process see another wall clock, and the same time since its start} */
    static Map<String, String> aDayAhead() throws IOException {
        try (Stream<Path> libraries = Files.exists(LIBRARIES)
                ? Files.find(LIBRARIES, 3, (path, file) -> path.endsWith("libfaketime.so.1"))
                : Stream.empty()) {
            Optional<Path> library = libraries.findFirst();
            assumeTrue(library.isPresent(), "there is no libfaketime here: install the package faketime");
            return Map.of(
                    "LD_PRELOAD",
                    library.orElseThrow().toString(),
                    "FAKETIME",
                    "+1d",
                    "FAKETIME_DONT_FAKE_MONOTONIC",
                    "1",
                    "FAKETIME_FORCE_MONOTONIC_FIX",
                    "0");
        }
    }

    /** {@return a command of the table with the places of this scene} */
    String fill(String command) {
        return PLACE.matcher(command)
                .replaceAll(name -> name.group(1).equals("new")
                        ? dir.resolve("new-" + files.incrementAndGet()).toString()
                        : place(name.group(1)));
    }

    /** Changes a znode, for those that wait for that; does nothing if no server answers. */
    void touch() {
        try {
            client.async().set("/app", "changed".getBytes(UTF_8), -1).exceptionally(problem -> null);
        } catch (PinfoldException e) {
            // then nobody sees a change
        }
    }

    /** {@return what the servers printed} */
    String output() {
        return servers.stream().map(ServerProcess::output).collect(Collectors.joining("\n----\n"));
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::close);
        client.close();
    }

    private String place(String name) {
        String place = places.get(name.equals("target") && !places.containsKey(name) ? "servers" : name);
        if (place == null) {
            throw new IllegalArgumentException("there is no place {" + name + "}");
        }
        return place;
    }

    /** Waits until the member that the commands ask knows of the loss. */
    private void awaitStatus(String part) {
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            try (InputStream status =
                    URI.create("http://" + place("admin") + "/status").toURL().openStream()) {
                return new String(status.readAllBytes(), UTF_8).contains(part);
            }
        });
    }

    /** Waits until the member that the commands ask knows that the third one is gone, and has a leader without it. */
    private void awaitOthers() {
        awaitStatus("cannot be reached");
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> URI.create("http://" + place("admin") + "/readyz")
                                .toURL()
                                .openStream()
                                .read()
                        != -1);
    }

    private void prepare(String command) {
        Invocation done = Invocation.of(fill(command));
        if (done.exitCode() != 0) {
            throw new IllegalStateException(done + "\n" + output());
        }
    }

    /** Starts the members of an ensemble, whose first one the commands ask. */
    private void start(String name, int members, String settings, Map<String, String> environment) {
        String lines = members == 1
                ? ""
                : IntStream.rangeClosed(1, members)
                        .mapToObj(id -> "server." + id + "=127.0.0.1:" + ServerProcess.freePort() + ":0\n")
                        .collect(Collectors.joining());
        List<CompletableFuture<ServerProcess>> starting = new ArrayList<>();
        for (int id = members; id > 0; id--) {
            Path home = dir.resolve(name + id);
            int port = ServerProcess.freePort();
            int adminPort = ServerProcess.freePort();
            Map<String, String> own = Map.of(
                    "servers", "127.0.0.1:" + port,
                    "ensemble", "127.0.0.1:" + port,
                    "admin", "127.0.0.1:" + adminPort,
                    "data", home.resolve("data").toString(),
                    "config", home.resolve("zoo.cfg").toString());
            places.putAll(own);
            String number = "" + id;
            own.forEach((place, value) -> places.put(place + number, value));
            try {
                Files.writeString(Files.createDirectories(home.resolve("data")).resolve("myid"), id + "\n");
                Files.writeString(
                        home.resolve("zoo.cfg"),
                        "dataDir=" + home.resolve("data") + "\nclientPort=" + port
                                + "\nclientPortAddress=127.0.0.1\nadmin.serverPort=" + adminPort
                                + "\npinfold.console=read\ntickTime=500\npinfold.electionTimeout=5000\n"
                                + settings + lines);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            String config = place("config");
            starting.add(
                    0,
                    CompletableFuture.supplyAsync(
                            () -> ServerProcess.start(environment, List.of(), Main.class.getName(), "server", config),
                            task -> new Thread(task).start()));
        }
        starting.forEach(server -> servers.add(server.join()));
    }
}
