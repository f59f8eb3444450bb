package io.pinfold.benchmarks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** An ensemble of one product, each member a process. Its data are deleted at the end. Confined to one thread. */
final class Servers implements AutoCloseable {
    private static final Pattern TOTAL_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");
    private static final int LOWEST_PORT = 10_000;
    /** Of Linux. */
    private static final int FIRST_OUTGOING_PORT = 32_768;

    private static final int ANSWER_MILLIS = 1_000;
    /** A starting ZooKeeper server may never answer a probe, and the wait counts toward its measured startup time. */
    private static final int PROBE_MILLIS = 50;

    private static final long START_NANOS = TimeUnit.MINUTES.toNanos(2); // it may be built first

    /** Further environment variables of the members. */
    interface Environment {
        Map<String, String> of(int member, Path home, Product.Ports ports) throws IOException;
    }

    private final Path directory;
    private final Product.Ports ports;
    private final Product product;
    private final String heap;
    private final Environment environment;
    private final @Nullable MutualTls tls;
    private final List<Process> processes = new ArrayList<>();

    private Servers(
            Product product,
            Path directory,
            Product.Ports ports,
            String heap,
            Environment environment,
            @Nullable MutualTls tls) {
        this.tls = tls;
        this.environment = environment;
        this.heap = heap;
        this.product = product;
        this.directory = directory;
        this.ports = ports;
    }

    /** Starts members, and waits until they listen, or serve as an ensemble. */
    static Servers start(Product product, int members) throws IOException {
        return start(product, members, product.heap);
    }

    /** As {@link #start(Product, int)}, with another limit of the heap; empty for Java's. */
    static Servers start(Product product, int members, String heap) throws IOException {
        return start(product, members, heap, (member, home, ports) -> Map.of());
    }

    static Servers start(Product product, int members, String heap, Environment environment) throws IOException {
        return start(product, members, heap, environment, null);
    }

    /** As {@link #start(Product, int)}, with mutual TLS for clients and between members unless {@code tls} is null. */
    static Servers start(Product product, int members, @Nullable MutualTls tls) throws IOException {
        return start(product, members, product.heap, (member, home, ports) -> Map.of(), tls);
    }

    static Servers start(Product product, int members, String heap, Environment environment, @Nullable MutualTls tls)
            throws IOException {
        List<Integer> free = freePorts(4 * members);
        Product.Ports ports = new Product.Ports(
                free.subList(0, members),
                free.subList(members, 2 * members),
                free.subList(2 * members, 3 * members),
                free.subList(3 * members, 4 * members));
        Servers servers = new Servers(product, Files.createTempDirectory("benchmark-"), ports, heap, environment, tls);
        try {
            for (int i = 0; i < members; i++) {
                Files.createDirectory(servers.home(i));
                servers.processes.add(servers.launch(i));
            }
            for (int i = 0; i < members; i++) {
                servers.awaitListening(i);
            }
            if (members > 1) {
                Awaitility.await().atMost(Duration.ofMinutes(2)).until(servers::allServe);
            }
            return servers;
        } catch (IOException e) {
            servers.close();
            throw e;
        }
    }

    private Path home(int member) {
        return directory.resolve("member-" + (member + 1));
    }

    private Process launch(int member) throws IOException {
        Path home = home(member);
        ProcessBuilder process = new ProcessBuilder(product.command(home, ports, member))
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(home.resolve("out.log").toFile()));
        if (tls != null) {
            Files.write(home.resolve("zoo.cfg"), tls.settings(product, securePort(member)), StandardOpenOption.APPEND);
        }
        Map<String, String> variables = environment.of(member, home, ports);
        process.environment().putAll(variables);
        if (!heap.isEmpty()) {
            process.environment()
                    .put("JAVA_TOOL_OPTIONS", variables.getOrDefault("JAVA_TOOL_OPTIONS", "") + " -Xmx" + heap);
        }
        return process.start();
    }

    private void awaitListening(int member) throws IOException {
        long start = System.nanoTime();
        Process process = processes.get(member);
        while (!connects(ports.clients().get(member))) {
            try {
                if (process.waitFor(10, TimeUnit.MILLISECONDS) || System.nanoTime() - start > START_NANOS) {
                    throw new IOException(product.title + " did not start: "
                            + Files.readString(home(member).resolve("out.log")));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("Interrupted while " + product.title + " starts", e);
            }
        }
    }

    private static boolean connects(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    int size() {
        return processes.size();
    }

    /** {@return the clients' ports, comma-separated, with the host} */
    String addresses() {
        return (tls == null ? ports.clients() : ports.secure())
                .stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** {@return a member's port for clients} */
    int port(int member) {
        return ports.clients().get(member);
    }

    int securePort(int member) {
        return ports.secure().get(member);
    }

    ProcessHandle process(int member) {
        return processes.get(member).toHandle();
    }

    boolean isLeader(int member) {
        return says(port(member), "Mode: leader", ANSWER_MILLIS);
    }

    /** {@return the member that leads, by its answer to {@code srvr}} */
    int leader() {
        return IntStream.range(0, size())
                .filter(this::isLeader)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("No member of " + product.title + " leads"));
    }

    private static boolean says(int port, String text, int timeoutMillis) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write("srvr".getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII).contains(text);
        } catch (IOException e) {
            return false;
        }
    }

    /** {@return whether each member serves clients, by its answer to {@code srvr}} */
    boolean allServe() {
        return ports.clients().stream().allMatch(Servers::serves);
    }

    private static boolean serves(int port) {
        return says(port, "Mode: ", PROBE_MILLIS);
    }

    /** Waits until a member that has just been started opens sessions. */
    void awaitSession(int member) throws IOException {
        Awaitility.await()
                .atMost(Duration.ofMinutes(10))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> serves(port(member))); // ZooKeeper may never answer who connects before that
        new RawSession(port(member)).close();
    }

    /** Asks a member to stop, and waits until it has. */
    void stop(int member) {
        processes.get(member).destroy();
        processes.get(member).onExit().join();
    }

    /** Kills a member like {@code kill -9}. */
    void kill(int member) {
        processes.get(member).destroyForcibly().onExit().join();
    }

    /** Suspends a member for some time, and waits for that time. */
    void pause(int member, Duration duration) throws IOException, InterruptedException {
        String pid = Long.toString(processes.get(member).pid());
        String script = "kill -STOP $1 && sleep $2; kill -CONT $1";
        String seconds = Double.toString(duration.toMillis() / 1000.0);
        if (new ProcessBuilder("sh", "-c", script, "sh", pid, seconds).start().waitFor() != 0) {
            throw new IOException("The process " + pid + " cannot be paused");
        }
    }

    /** Deletes the data of a member that does not run. */
    void wipe(int member) throws IOException {
        delete(home(member).resolve("data"));
    }

    /** {@return the snapshot files of a member} */
    Set<Path> snapshots(int member) throws IOException {
        try (Stream<Path> files = Files.walk(home(member).resolve("data"))) {
            return files.filter(file -> file.getFileName().toString().matches("snapshot[-.][0-9a-f]+"))
                    .collect(Collectors.toSet());
        } catch (UncheckedIOException e) {
            return Set.of(); // a file was deleted meanwhile
        }
    }

    /** Starts a member again, with its data. */
    void restart(int member) throws IOException {
        processes.set(member, launch(member));
    }

    /** {@return the processor time of the running members} */
    Duration processorTime() {
        return processes.stream()
                .map(process -> process.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** {@return the resident memory of the running members, in bytes; 0 if the system does not tell} */
    long memory() {
        return processes.stream().mapToLong(process -> memory(process.pid())).sum();
    }

    private static long memory(long pid) {
        try (Stream<String> lines = Files.lines(Path.of("/proc", Long.toString(pid), "status"))) {
            return lines.filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
                    .findFirst()
                    .orElse(0);
        } catch (IOException | UncheckedIOException e) {
            return 0;
        }
    }

    /** {@return what is left on the heap of the first member after a collection, in bytes} Only for products in Java. */
    long liveHeap() throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Process histogram = new ProcessBuilder(
                        jcmd.toString(), Long.toString(processes.get(0).pid()), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String text = new String(histogram.getInputStream().readAllBytes(), US_ASCII);
        Matcher total = TOTAL_BYTES.matcher(text);
        if (histogram.waitFor() != 0 || !total.find()) {
            throw new IOException("The heap of " + product.title + " cannot be measured: " + text);
        }
        return Long.parseLong(total.group(1));
    }

    /** Stops the members, and deletes their data. */
    @Override
    public void close() throws IOException {
        processes.forEach(Process::destroy);
        for (Process process : processes) {
            try {
                if (!process.waitFor(10, TimeUnit.SECONDS)) {
                    process.destroyForcibly().onExit().join();
                }
            } catch (InterruptedException e) {
                process.destroyForcibly();
                Thread.currentThread().interrupt();
            }
        }
        delete(directory);
    }

    private static void delete(Path top) throws IOException {
        try (Stream<Path> files = Files.walk(top)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** {@return ports that no outgoing connection can take before the server listens there} */
    private static List<Integer> freePorts(int count) {
        return IntStream.generate(() -> ThreadLocalRandom.current().nextInt(LOWEST_PORT, FIRST_OUTGOING_PORT))
                .distinct()
                .filter(Servers::isFree)
                .limit(count)
                .boxed()
                .toList();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
