package io.pinfold.testing;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the answers of our admin commands with those of Apache ZooKeeper, over HTTP and as four-letter words, for a
 * standalone server and a leader: programs must find the same fields with the same types.
 */
@Tag("long")
class AdminCommandsInteropTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final Set<String> WORDS = Set.of("srvr", "stat", "mntr", "cons", "conf", "dump");
    /** Commands that move the whole state have a test of their own, and the properties of a JVM always differ. */
    private static final Set<String> DIFFERENT = Set.of("snapshot", "restore", "system_properties");
    /** The manual lists this command of ZooKeeper 3.10 as missing. */
    private static final String UNSUPPORTED = "shed_connections";

    /** The two compared servers. */
    private record Pair(int theirs, int theirCommands, int ours, int ourCommands) {}

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<AutoCloseable> OPEN = new ArrayList<>();
    private static Pair alone;
    private static Pair leaders;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        int first = FreePort.pick();
        int second = FreePort.pick();
        CompletableFuture<ApacheZooKeeper> starting =
                CompletableFuture.supplyAsync(() -> theirs(first).leading().start(), NEW_THREAD);
        ApacheZooKeeper standing = open(theirs(second).start());
        Path file = Files.writeString(directory.resolve("zoo.cfg"), """
            clientPort=0
            admin.enableServer=true
            admin.serverPort=0
            dataDir=%s
            """.formatted(directory.resolve("data")));
        PinfoldServer server = open(PinfoldServer.start(ServerConfig.load(file)));
        alone = new Pair(
                standing.port(),
                second,
                server.clientPort(),
                server.adminAddress().getPort());

        Ensemble ensemble = open(Ensemble.builder(3)
                .dataDir(directory.resolve("members"))
                .config(member -> member.withAdminAddress(ANY_PORT).withFourLetterWords(WORDS))
                .start());
        PinfoldServer leader = ensemble.server(ensemble.awaitLeader(PATIENCE));
        ApacheZooKeeper leading = open(starting.join());
        leaders = new Pair(
                leading.port(),
                first,
                leader.clientPort(),
                leader.adminAddress().getPort());
        for (Pair pair : List.of(alone, leaders)) {
            visit(pair.theirs);
            visit(pair.ours);
        }
    }

    private static ApacheZooKeeper.Builder theirs(int commandPort) {
        return ApacheZooKeeper.builder()
                .setting("admin.enableServer", "true")
                .setting("admin.serverAddress", "127.0.0.1")
                .setting("admin.serverPort", Integer.toString(commandPort));
    }

    private static <T extends AutoCloseable> T open(T opened) {
        OPEN.add(0, opened);
        return opened;
    }

    /** Opens a session with an ephemeral znode and a watch, so that every command has something to report. */
    private static void visit(int port) throws IOException {
        RawSession session = open(RawSession.open(port, PATIENCE));
        assertEquals(0, session.errorOf(Call.create("/a", 0)));
        assertEquals(0, session.errorOf(Call.create("/e", 1)));
        assertEquals(0, session.errorOf(Call.read(Call.GET_DATA, "/a", true)));
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : OPEN) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyCommandHasFieldsWithTheSameNamesAndTypes(boolean leading) throws Exception {
        Pair pair = leading ? leaders : alone;
        Set<String> names = names(pair.theirCommands);
        assertTrue(names.remove(UNSUPPORTED));
        assertEquals(names, names(pair.ourCommands));
        assertTrue(names.removeAll(DIFFERENT));
        for (String name : names) {
            JsonNode theirs = ask(pair.theirCommands, name);
            JsonNode ours = ask(pair.ourCommands, name);
            Set<String> known = new TreeSet<>();
            shapes(theirs).forEach(shape -> known.add(shape.replace("jvm.memory.", "os.memory."))); // as before 3.10
            if (name.equals("monitor") || name.equals("mntr")) {
                known.retainAll(shapes(ours)); // metrics of parts that this server does not have are missing
            }
            Set<String> here = shapes(ours);
            here.removeIf(shape -> shape.contains("last_processed_epoch") || shape.contains("last_processed_counter"));
            assertEquals(known, here, () -> name + " there: " + theirs + "\nhere: " + ours);
            assertEquals(theirs.get("error"), ours.get("error"), name);
        }
    }

    /** Apache ZooKeeper's exporter has only the name of a summary, while its commands have the single values. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exporterContainsEveryMetric(boolean leading) throws Exception {
        Pair pair = leading ? leaders : alone;
        String metrics = get(pair.ourCommands, "/metrics").body();
        Set<String> missing = new TreeSet<>();
        ask(pair.ourCommands, "monitor").fieldNames().forEachRemaining(name -> {
            String summary = name.replaceAll("^(avg|min|max|cnt|sum|p\\d+)_", "");
            if (!metrics.contains("# TYPE " + name + " ") && !metrics.contains("# TYPE " + summary + " summary")) {
                missing.add(name);
            }
        });
        missing.removeIf(name -> name.endsWith("_per_namespace"));
        Set<String> texts = new TreeSet<>(Set.of("command", "error", "server_state", "version"));
        if (leading) {
            texts.add("peer_state");
        }
        assertEquals(texts, missing);
        assertTrue(
                metrics.contains("readlatency{quantile=\"0.9\"} ") && metrics.contains("fsynctime{quantile=\"0.5\"} "));
    }

    /** What Metricbeat, Telegraf, Datadog's and Zabbix's checks and the exporters for Prometheus read, under these names. */
    @Test
    void fieldsOfMonitoringAgentsAreThere() throws Exception {
        Set<String> read = new TreeSet<>(List.of(("""
                approximate_data_size avg_election_time avg_fsynctime avg_latency avg_snapshottime bytes_received_count
                cnt_election_time cnt_fsynctime cnt_snapshottime commit_count connection_drop_count connection_rejected
                connection_revalidate_count diff_count ephemerals_count global_sessions learners local_sessions looking_count
                max_file_descriptor_count max_latency min_latency num_alive_connections open_file_descriptor_count
                outstanding_requests packets_received packets_sent pending_syncs quorum_size revalidate_count server_state snap_count
                synced_followers synced_non_voting_followers synced_observers uptime version watch_count znode_count""").split("\\s+")));
        for (int commands : new int[] {leaders.theirCommands, leaders.ourCommands}) {
            Set<String> missing = new TreeSet<>(read);
            ask(commands, "monitor").fieldNames().forEachRemaining(missing::remove);
            assertEquals(Set.of(), missing);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"dance", "set_trace_mask", "set_trace_mask?traceMask=x", "set_trace_mask?traceMask=306"})
    void invalidCommandsGetTheSameAnswers(String command) throws Exception {
        assertEquals(ask(alone.theirCommands, command), ask(alone.ourCommands, command));
    }

    @Test
    void listOfCommandsIsTheSame() throws Exception {
        for (String path : List.of("/commands", "/commands/")) {
            assertEquals(
                    get(alone.theirCommands, path).body().replaceFirst(".*" + UNSUPPORTED + ".*\\R<br/>\\R", ""),
                    get(alone.ourCommands, path).body());
        }
        assertEquals(404, get(alone.ourCommands, "/").statusCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"srvr", "stat", "mntr", "cons", "conf", "dump"})
    void leaderAnswersFourLetterWordsTheSameWay(String word) throws Exception {
        Set<String> known = lines(leaders.theirs, word);
        if (word.equals("mntr")) {
            known.retainAll(lines(leaders.ours, word)); // metrics of parts that this server does not have are missing
        }
        assertEquals(known, lines(leaders.ours, word));
    }

    /** {@return the lines without values that differ between servers: numbers, dates, texts, other members} */
    private static Set<String> lines(int port, String word) throws IOException {
        Set<String> lines = new TreeSet<>();
        for (String line : FourLetterWord.ask(port, word, PATIENCE)
                .replaceAll("=[^,\n]*[^,)\n]", "=V")
                .split("\n")) {
            if (!line.startsWith("server.") && !line.contains("_per_namespace")) {
                lines.add(line.replaceAll("expire at .*:", "expire at T:")
                        .replaceAll("^(Zookeeper version:|zk_version|zk_\\w*).*", "$1 V")
                        .replaceAll("0x[0-9a-f]+", "N")
                        .replaceAll("-?\\d+(\\.\\d+)*", "N"));
            }
        }
        return lines;
    }

    private static Set<String> names(int port) throws Exception {
        Matcher link = Pattern.compile("<a href=\"/commands/(\\w+)\">\\1</a>")
                .matcher(get(port, "/commands").body());
        Set<String> names = new TreeSet<>();
        while (link.find()) {
            names.add(link.group(1));
        }
        return names;
    }

    private static JsonNode ask(int port, String command) throws Exception {
        HttpResponse<String> response = get(port, "/commands/" + command);
        assertEquals(200, response.statusCode(), command);
        assertEquals(
                "application/json",
                response.headers().firstValue("Content-Type").orElse(""));
        return JSON.readTree(response.body());
    }

    private static HttpResponse<String> get(int port, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(PATIENCE)
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static Set<String> shapes(JsonNode node) {
        Set<String> shapes = new TreeSet<>();
        shapes("", node, shapes);
        return shapes;
    }

    /** Field names that are numbers are those of sessions, members and times. */
    private static void shapes(String path, JsonNode node, Set<String> into) {
        into.add(path + " " + node.getNodeType());
        node.forEach(element -> shapesOfElement(path, node, element, into));
        node.properties().forEach(field -> {
            if (!field.getKey().endsWith("_per_namespace")) {
                shapes(path + "/" + field.getKey().replaceAll("^\\d+$", "N"), field.getValue(), into);
            }
        });
    }

    private static void shapesOfElement(String path, JsonNode list, JsonNode element, Set<String> into) {
        if (list.isArray()) {
            shapes(path + "/[]", element, into);
        }
    }
}
