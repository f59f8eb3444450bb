package io.pinfold.cli;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.QueueView;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The alarm, the metrics, the console, {@code pinfold why}, {@code pinfold queue list} and {@code inspect()} show the same counts
 * and states for generated queues. In the end, a new consumer takes exactly the items that they have called a backlog.
 */
@Tag("slow")
@Tag("tunable")
@Timeout(300)
class QueueViewsAgreeTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    /** Each one must get its own label in the metrics. */
    private static final int QUEUES = 40;

    @TempDir
    private Path dir;

    private PinfoldServer server;
    private PinfoldClient client;

    @Test
    void allViewsShowWhatAConsumerFinds() throws Exception {
        String settings =
                "clientPort=0\nclientPortAddress=127.0.0.1\nadmin.serverPort=0\npinfold.jmx=false\nforceSync=no\n"
                        + "pinfold.console=read\npinfold.alarmDelaySeconds=1\npinfold.alarmWaitSeconds=1\ndataDir="
                        + dir.resolve("data");
        try (PinfoldServer started =
                        PinfoldServer.start(ServerConfig.load(Files.writeString(dir.resolve("zoo.cfg"), settings)));
                PinfoldClient application = PinfoldClient.connect(started.connectString());
                PinfoldClient consumer = PinfoldClient.connect(started.connectString())) {
            server = started;
            client = application;
            Random random = new Random(Long.getLong("pinfold.seed", 1));
            List<GeneratedQueue> queues = new ArrayList<>();
            for (int i = 0; i < QUEUES; i++) {
                queues.add(new GeneratedQueue(client, "/queues/" + i, new Random(random.nextLong())));
            }
            assertTrue(queues.stream()
                    .anyMatch(
                            queue -> queue.backlog().size() < queue.count("waiting") && !queue.deadLetters.isEmpty()));

            await().untilAsserted(() -> {
                String metrics = get("/metrics");
                String rows = get("/console/api/queues");
                for (GeneratedQueue queue : queues) {
                    assertMetrics(queue, metrics);
                    assertRowAndAlarms(queue, rows);
                }
            });
            for (GeneratedQueue queue : queues) {
                assertInspection(queue);
                assertWhy(queue);
                assertList(queue);
                assertItemsInConsole(queue);
            }
            for (GeneratedQueue queue : queues) {
                assertEquals(queue.backlog(), queue.drain(consumer), queue.path);
            }
        }
    }

    private static void assertMetrics(GeneratedQueue queue, String metrics) {
        UnaryOperator<String> gauge =
                name -> find("pinfold_queue_" + name + "\\{path=\"" + queue.path + "\"} (\\S+)", metrics);
        assertEquals(
                texts(counts(queue), !queue.backlog().isEmpty()),
                texts(
                        Stream.of("items", "claimed_items", "delayed_items", "dead_letters")
                                .map(gauge)
                                .toList(),
                        !gauge.apply("oldest_item_seconds").equals("0")),
                queue.path);
    }

    /** The rules of the alarms also write the problems of a row, and the list of alarms only has a few of each kind. */
    private void assertRowAndAlarms(GeneratedQueue queue, String rows) {
        String row = find("(\\{\"path\":\"" + queue.path + "\",.*?\"perMinute\")", rows);
        int backlog = queue.backlog().size();
        assertEquals(
                texts(counts(queue).subList(1, 4), queue.count("waiting"), queue.isPaused, oldest(queue)),
                fields(row, "claimed", "delayed", "dead", "waiting", "isPaused", "oldest"),
                row);
        assertEquals(
                texts(List.of(backlog, queue.deadLetters.size()), backlog > 0),
                texts(
                        List.of(find("(\\d+) items? \\w+ waiting", row), find("(\\d+) items? \\w+ in the dead", row)),
                        !fields(row, "dueSince").equals(List.of("0"))),
                row);
    }

    private void assertInspection(GeneratedQueue queue) {
        QueueView view = inspect(queue);
        assertEquals(
                texts(counts(queue), queue.isPaused),
                texts(List.of(view.size(), view.claims().size(), view.delayed(), view.deadLetters()), view.isPaused()),
                queue.path);
    }

    private void assertWhy(GeneratedQueue queue) {
        String why = run("why " + queue.path);
        boolean isUnattended = !queue.isPaused && queue.count("held") == 0;
        assertEquals(
                texts(
                        counts(queue),
                        isUnattended ? queue.count("waiting") - queue.backlog().size() : 0,
                        isUnattended && !queue.backlog().isEmpty(),
                        queue.isPaused),
                texts(
                        Stream.of(
                                        "  items: (\\d+)",
                                        ", (\\d+) claim",
                                        "delayed: (\\d+)",
                                        "dead letters: (\\d+)",
                                        "behind a delay: (\\d+)")
                                .map(pattern -> find(pattern, why))
                                .toList(),
                        why.contains("items are due but none is claimed"),
                        why.contains("the queue is paused: ")),
                why);
        assertEquals(
                queue.items.isEmpty()
                        ? "0"
                        : Instant.ofEpochMilli(oldest(queue)).toString(),
                find("oldest since: (\\S+)", why));
    }

    private void assertList(GeneratedQueue queue) {
        String list = run("queue list --json --limit 100 " + queue.path);
        assertEquals(
                texts(counts(queue), queue.isPaused),
                fields(list, "total", "held", "delayed", "deadTotal", "isPaused"),
                list);
        assertEquals(expectedStates(queue), states(list, item -> find("\"state\":\"(\\w+)", item)), list);
        assertEquals(queue.deadLetters, ids(run("queue list --json --limit 100 --dead " + queue.path)));
    }

    private void assertItemsInConsole(GeneratedQueue queue) throws IOException, InterruptedException {
        String answer = get("/console/api/items?path=" + queue.path);
        String[] parts = answer.split("\"deadTotal\"", -1);
        assertEquals(
                texts(List.of(queue.items.size(), queue.deadLetters.size()), queue.isPaused),
                fields(answer, "total", "deadTotal", "isPaused"));
        assertEquals(expectedStates(queue), states(parts[0], QueueViewsAgreeTest::stateInConsole), answer);
        assertEquals(queue.deadLetters, ids(parts[1]));
    }

    private static String stateInConsole(String item) {
        String unclaimed = item.contains("\"isDelayed\":true") ? "delayed" : "waiting";
        return item.contains("\"consumer\":\"\"") ? unclaimed : "held";
    }

    /** {@return the numbers of the items, the held ones, the delayed ones and the dead letters} */
    private static List<Number> counts(GeneratedQueue queue) {
        return List.of(queue.items.size(), queue.count("held"), queue.count("delayed"), queue.deadLetters.size());
    }

    /** {@return the state and the deliveries of each item} The tools know the latter only after a stored retry delay. */
    private static Map<String, String> expectedStates(GeneratedQueue queue) {
        Map<String, String> states = new HashMap<>();
        queue.items.forEach((id, item) -> {
            boolean isRedelivered = item.failures > 0 && item.state.equals("held");
            states.put(id, item.state + " " + (item.failures + (isRedelivered ? 1 : 0)));
        });
        return states;
    }

    private static Map<String, String> states(String json, UnaryOperator<String> stateOf) {
        Map<String, String> states = new HashMap<>();
        for (Matcher item = Pattern.compile("\\{\"id\":\"([^\"]+)[^}]*}").matcher(json); item.find(); ) {
            states.put(item.group(1), stateOf.apply(item.group()) + " " + find("\"deliveries\":(\\d+)", item.group()));
        }
        return states;
    }

    private static Set<String> ids(String json) {
        return states(json, item -> "").keySet();
    }

    private QueueView inspect(GeneratedQueue queue) {
        try (WorkQueue<String> view = WorkQueue.at(client, queue.path, Codec.TEXT)) {
            return view.inspect();
        }
    }

    private long oldest(GeneratedQueue queue) {
        return inspect(queue).oldest().map(Instant::toEpochMilli).orElse(0L);
    }

    private static List<String> texts(List<?> first, Object... more) {
        return Stream.concat(first.stream(), Stream.of(more))
                .map(String::valueOf)
                .toList();
    }

    private static List<String> fields(String json, String... names) {
        return Stream.of(names)
                .map(name -> find('"' + name + "\":(\\w+)", json))
                .toList();
    }

    /** {@return the first group of a pattern; 0 without a match, because the tools leave out some counts that are 0} */
    private static String find(String pattern, String text) {
        Matcher match = Pattern.compile(pattern).matcher(text);
        return match.find() ? match.group(1) : "0";
    }

    private String run(String command) {
        Invocation result = Invocation.of(command + " --connect " + server.connectString());
        assertEquals("", result.err(), command);
        return result.out();
    }

    private String get(String path) throws IOException, InterruptedException {
        URI address = URI.create(
                "http://127.0.0.1:" + requireNonNull(server.adminAddress()).getPort() + path);
        return HTTP.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
