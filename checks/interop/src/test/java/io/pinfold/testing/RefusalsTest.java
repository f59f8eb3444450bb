package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.LimitedServer;
import io.pinfold.server.tree.CounterJump;
import io.pinfold.server.tree.Limit;
import io.pinfold.wire.ConnectRequest;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * At each {@link Limit}, every client keeps its session, its ephemeral znode and its watch. Where the limit applies to requests, the
 * client gets an error. Where it applies to other connections, the client is still served. Curator's caches stay up to date throughout.
 *
 * <p>Each client program logs in with a long name, creates {@code /held/NAME} and watches {@code /signal}. It then executes lines of the
 * form {@code STEP VERB PATH SIZE}: {@code create} an ephemeral sequential znode of that size, {@code watch} the path, {@code protect}
 * it with so many {@code auth} entries, {@code read} it so often in one request, or {@code await} the signal.
 */
@Tag("long")
@Timeout(600)
class RefusalsTest {
    /** The paths of 16 children are all that a session may own. */
    private static final String LONG_PATH = "/" + "p".repeat(990_000);

    private static final String REFUSED = "refused after 0 changes of state";
    private static final String ACCEPTED = "accepted after 0 changes of state";

    private final Map<String, ForeignProgram> clients = new LinkedHashMap<>();
    private final List<Socket> sockets = new ArrayList<>();
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final int adminPort = ServerProcess.freePort();
    private ServerProcess server;
    private PinfoldClient own;
    private CuratorCaches caches;
    private int steps;

    @TempDir
    private Path dir;

    private void startServer() throws Exception {
        server = ServerProcess.start(
                List.of("-Xmx96m", "-XX:MaxDirectMemorySize=256m"),
                LimitedServer.class.getName(),
                dir.resolve("data").toString(),
                dir.resolve("full").toString(),
                Integer.toString(adminPort));
        started.push(server);
        own = keep(PinfoldClient.connect(server.connectString()));
        caches = keep(new CuratorCaches(server.connectString(), own));
    }

    private <T extends AutoCloseable> T keep(T resource) {
        started.push(resource);
        return resource;
    }

    @AfterEach
    void stop() throws Exception {
        clients.values().forEach(ForeignProgram::close);
        closeSockets();
        for (AutoCloseable resource : started) {
            resource.close();
        }
    }

    @Test
    void cachesStayUpToDateAtTheLimitsOfAnEnsembleAndAfterAFailover() throws Exception {
        MemberProcesses members = keep(MemberProcesses.start(dir, 3, List.of("-Xmx96m"), "forceSync=no\n"));
        caches = keep(new CuratorCaches(members.connectString(), keep(PinfoldClient.connect(members.connectString()))));
        int home = 1;
        while (!caches.isConnectedTo(members.port(home))) {
            home = home % 3 + 1;
        }
        for (int member = 1; member <= 3; member++) {
            watchUntilRefused(keep(connect(members.port(member))));
        }
        own = keep(connect(members.port(home % 3 + 1)));
        caches.assertFollowChanges(own);

        repeatUntilRefused(() -> own.create("/backlog-", new byte[50_000], CreateMode.PERSISTENT_SEQUENTIAL));
        caches.assertFollowChanges(own);
        assertEquals(0, caches.disconnections());

        members.kill(home);
        await().ignoreExceptions().untilAsserted(() -> own.sync("/"));
        caches.assertFollowChanges(own);
    }

    private static PinfoldClient connect(int port) {
        return PinfoldClient.builder("127.0.0.1:" + port)
                .sessionTimeout(Duration.ofMinutes(1))
                .build();
    }

    @Test
    @Tag("safety")
    void everyClientGetsAnErrorAndKeepsWhatItHas() throws Throwable {
        startServer();
        List.of("/held", "/written", "/exhausted", "/filler", "/limited", LONG_PATH)
                .forEach(path -> own.create(path, null));
        startClients(server.connectString());
        // The sessions stay, and an oversized request closes its connection, so these two come last.
        List<Limit> limits = new ArrayList<>(EnumSet.complementOf(EnumSet.of(Limit.SESSIONS, Limit.REQUEST_SIZE)));
        limits.addAll(List.of(Limit.SESSIONS, Limit.REQUEST_SIZE));

        for (Limit limit : limits) {
            long before = rejections(limit);
            row(limit).execute();
            await(limit.label()).until(() -> rejections(limit) > before);
            caches.assertFollowChanges(own);
        }
        assertEquals(0, caches.disconnections());

        own.create("/signal", null);
        // kazoo itself drops its watches with a connection, after it has called them.
        assertEveryClient("await /signal 0", "accepted");
        assertEquals(clients.keySet(), Set.copyOf(own.children("/held")));
    }

    private Executable row(Limit limit) {
        return switch (limit) {
            case DATA -> this::fillData;
            case DISK -> this::fillDisk;
            case WATCHES -> this::fillWatches;
            case EPHEMERALS -> this::fillEphemerals;
            case SEQUENCE_NUMBERS -> this::useUpSequenceNumbers;
            case QUOTA -> this::exceedQuota;
            case REPLY_SIZE -> this::exceedReplySize;
            case TRANSACTION_SIZE -> () -> assertEveryClient("protect /written 20000", REFUSED);
            case REQUEST_SIZE -> () -> assertEveryClient("create /written/n 1100000", "refused");
            case SESSIONS -> () -> assertServedAt(limit, this::abandonSessions);
            case CONNECTIONS -> () -> assertServedAt(limit, () -> openSessions(List.of("127.0.0.2", "127.0.0.3")));
            case CONNECTIONS_PER_ADDRESS -> () -> assertServedAt(limit, () -> openSessions(List.of("127.0.0.4")));
            case CONNECTION_MEMORY -> () -> leaveEventsUnread(limit, 10);
            case UNREAD_REPLIES -> () -> leaveEventsUnread(limit, 1);
        };
    }

    private void fillData() {
        repeatUntilRefused(() -> own.create("/filler/n", new byte[15_000], CreateMode.PERSISTENT_SEQUENTIAL));
        assertEveryClient("create /written/n 20000", REFUSED);
        caches.assertFollowChanges(own);
        own.deleteRecursively("/filler");
    }

    private void fillDisk() throws IOException {
        Path full = Files.createFile(dir.resolve("full"));
        repeatUntilRefused(() -> own.set("/written", new byte[1]));
        assertEveryClient("create /written/n 20000", REFUSED);
        Files.delete(full);
        await().ignoreExceptions().untilAsserted(() -> own.set("/written", null));
    }

    private void fillWatches() {
        try (PinfoldClient greedy = PinfoldClient.connect(server.connectString())) {
            watchUntilRefused(greedy);
            assertEveryClient("watch /" + "x".repeat(2_000) + " 0", REFUSED);
            caches.assertFollowChanges(own);
        }
    }

    private static void watchUntilRefused(PinfoldClient client) {
        int[] watches = {0};
        for (int length : List.of(100_000, 1_500)) {
            repeatUntilRefused(() -> client.exists("/" + watches[0]++ + "w".repeat(length), event -> {}));
        }
    }

    private void fillEphemerals() {
        for (int owned = 0; owned <= 16; owned++) {
            assertEveryClient("create " + LONG_PATH + "/n 0", owned < 16 ? ACCEPTED : REFUSED);
        }
    }

    private void useUpSequenceNumbers() {
        own.multi(
                Op.create(CounterJump.request("/exhausted", Integer.MAX_VALUE), null),
                Op.delete("/exhausted/" + CounterJump.CHILD));
        own.create("/exhausted/n", null, CreateMode.PERSISTENT_SEQUENTIAL);
        assertEveryClient("create /exhausted/n 0", REFUSED);
    }

    /** The code is ZooKeeper's own, which kazoo 2.8 and the Java client 3.6 do not know. */
    private void exceedQuota() {
        own.create("/zookeeper/quota/limited", null);
        own.create(
                "/zookeeper/quota/limited/zookeeper_limits",
                "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=1".getBytes(UTF_8));
        own.create("/zookeeper/quota/limited/zookeeper_stats", null);
        assertClients(Set.of("java-3.10", "curator-on-3.10", "c", "go"), "create /limited/n 0", REFUSED);
    }

    /** Only ZooKeeper's Java client has {@code multiRead}. */
    private void exceedReplySize() {
        own.set("/written", new byte[20_000]);
        assertClients(Set.of("java-3.6", "java-3.10"), "read /written 1000", REFUSED);
    }

    private void leaveEventsUnread(Limit limit, int watchers) throws Throwable {
        JuteWriter watch = new JuteWriter();
        RequestCodec.writeFrame(watch, 1, new Request.AddWatch("/", 1));
        for (int i = 0; i < watchers; i++) {
            openSession("127.0.0.1").getOutputStream().write(watch.toByteArray());
        }
        assertServedAt(limit, () -> own.set(LONG_PATH, null));
    }

    /** Repeats a step until the server rejects something at this limit. */
    private void assertServedAt(Limit limit, Executable step) throws Throwable {
        for (long before = rejections(limit); rejections(limit) == before; ) {
            step.execute();
        }
        assertEveryClient("create /written/n 100", ACCEPTED);
        closeSockets();
        await().until(() -> metric("pinfold_limit_used", Limit.CONNECTIONS) == clients.size() + 2);
    }

    private void abandonSessions() throws IOException {
        for (int batch = 0; batch < 20; batch++) {
            openSessions(List.of("127.0.0.1"));
            closeSockets();
        }
    }

    /** Opens 50 sessions from each address, as far as the server admits them. */
    private void openSessions(List<String> addresses) throws IOException {
        int first = sockets.size();
        try {
            for (int i = 0; i < 50 * addresses.size(); i++) {
                openSession(addresses.get(i % addresses.size()));
            }
            for (Socket socket : sockets.subList(first, sockets.size())) {
                socket.getInputStream().skipNBytes(1);
            }
        } catch (BindException e) {
            abort("this system has only one loopback address");
        } catch (SocketException | EOFException e) {
            // The server has refused one, as its metrics show.
        }
    }

    private Socket openSession(String from) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.port(), InetAddress.getAllByName(from)[0], 0);
        sockets.add(socket);
        socket.setSoLinger(true, 0); // tens of thousands of ports must not stay reserved
        JuteWriter out = new JuteWriter();
        int mark = out.beginFrame();
        new ConnectRequest(0, 0, 3_600_000, 0, new byte[16], false, true).write(out);
        out.endFrame(mark);
        socket.getOutputStream().write(out.toByteArray());
        return socket;
    }

    private void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    private long rejections(Limit limit) throws IOException {
        return metric("pinfold_limit_rejections_total", limit);
    }

    private long metric(String name, Limit limit) throws IOException {
        String prefix = name + "{limit=\"" + limit.label() + "\"} ";
        try (InputStream in =
                URI.create("http://127.0.0.1:" + adminPort + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(prefix))
                    .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void startClients(String address) throws Exception {
        OtherLanguages languages = new OtherLanguages(dir);
        String older = Path.of("target/zookeeper-3.6").toAbsolutePath() + File.separator + "*" + File.pathSeparator;
        assertTrue(Files.isDirectory(Path.of("target/zookeeper-3.6")));
        Map<String, List<String>> commands = Map.of(
                "java-3.6", java(older),
                "java-3.10", java(""),
                "curator-on-3.6", java(older),
                "curator-on-3.10", java(""),
                "curator-without-tracker", java(""),
                "kazoo", languages.python(languages.resource("kazoo_limits.py")),
                "c", languages.c(languages.resource("c_limits.c")),
                "go", languages.go(languages.resource("go_limits.go")));
        for (Map.Entry<String, List<String>> command : commands.entrySet()) {
            clients.put(command.getKey(), languages.start(command.getValue(), address, command.getKey()));
        }
        clients.values().forEach(program -> program.awaitLine("ready"));
    }

    private static List<String> java(String firstOnClassPath) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                firstOnClassPath + System.getProperty("java.class.path"),
                JavaAtLimits.class.getName());
    }

    private static void repeatUntilRefused(Runnable call) {
        PinfoldException refusal = assertThrows(PinfoldException.class, () -> {
            while (!Thread.currentThread().isInterrupted()) {
                call.run();
            }
        });
        assertEquals(ErrorCode.NO_ROOM, refusal.code(), refusal::toString);
    }

    private void assertEveryClient(String command, String outcome) {
        assertClients(clients.keySet(), command, outcome);
    }

    private void assertClients(Set<String> names, String command, String outcome) {
        String step = "step-" + ++steps + " ";
        names.forEach(name -> clients.get(name).send(step + command));
        for (String name : names) {
            ForeignProgram program = clients.get(name);
            program.awaitLine(step);
            assertTrue(program.hasPrinted(step + outcome), () -> name + " printed:\n" + program.output());
        }
    }
}
