package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/**
 * Only evidence may say "good": what each command and each health check says when something is missing that it needs to know.
 * A new command needs a line in {@link #COMMANDS}, and its place in each part of {@link #EXPECTED}.
 */
class MissingEvidenceTest {
    /** The commands that judge, or could be taken to, with their arguments; see {@link OperatorScene} for the names in braces. */
    private static final String COMMANDS = """
            status                 | --connect {ensemble}
            status HOST:PORT       | {admin}
            why                    | --connect {servers} /locks/held
            queue list             | --connect {servers} /queue
            publish --dry-run      | --connect {servers} /app key=value
            ls                     | --connect {servers} /app
            get                    | --connect {servers} /app
            stat                   | --connect {servers} /app
            tree                   | --connect {servers} /app
            find                   | --connect {servers} /app
            watch                  | --connect {servers} /app
            backup                 | --connect {servers} --data {data} {new}
            backup --verify        | {backup}
            restore --dry-run      | --keep --connect {target} {backup}
            history                | --data {data} /app
            undo                   | --connect {servers} --data {data} /gone
            export                 | {stopped} --to {new}
            import                 | {zookeeper} --data {new}
            move status            | --connect {servers}
            move check             | --connect {servers} --duration 100ms
            move verify            | {config} {zookeeper}
            bench                  | --connect {servers} read --clients 1 --warmup 100ms --duration 1s
            lock                   | --connect {servers} --wait 5s /locks/free -- true
            elect                  | --connect {servers} --wait 5s /election -- true
            job                    | --connect {servers} --every 9999mo --zone UTC /job -- true
            config check           | {config}
            watchdog               | --connect {servers} {new}
            GET /readyz            |
            GET /startz            |
            GET /livez             |
            GET /commands/ruok     |
            GET /console/api/ensemble |
            """;

    /**
     * What they say in each situation: the exit code or HTTP status, words of the answer, and whose answer it is. Those with
     * {@code ...} go on until they are ended, and those with {@code -} are not run, for the reason that follows.
     */
    private static final String EXPECTED = """
            ALL_IS_WELL
            0    | healthy: all 3 members serve       | status
            0    | ready                              | status HOST:PORT
            0    | no fault was found in the znodes   | why
            0    | 1 item (0 held                     | queue list
            0    | would create key                   | publish --dry-run
            0    | child                              | ls, tree, find
            0    | data of the application            | get
            0    | version                            | stat
            ...  | changed   /app                     | watch
            0    | last change:                       | backup
            0    | is complete                        | backup --verify
            0    | 0 znodes to create                 | restore --dry-run
            0    | /app                               | history
            0    | /gone is restored                  | undo
            0    | next: start ZooKeeper              | export
            0    | next: ./pinfold server             | import
            1    | does not follow a ZooKeeper        | move status
            1    | the ensemble has no leader         | move check
            1    | has not taken over from ZooKeeper  | move verify
            0    | read                               | bench
            0    |                                    | lock, elect, job
            0    | can be used                        | config check
            ...  | watching the processes             | watchdog
            200  | ok                                 | GET /readyz, GET /livez
            200  |                                    | GET /startz, GET /commands/ruok
            200  | "space":""                         | GET /console/api/ensemble

            NO_QUORUM
            1    | no quorum: member 1                | status
            1    | the members [2, 3] are missing     | status HOST:PORT
            69   | could not connect                  | why, queue list, publish --dry-run, get, watch, restore --dry-run, undo, bench, lock, elect, job, move check
            1    | may lack the latest changes        | backup, export
            503  | the members [2, 3] are missing     | GET /readyz
            200  |                                    | GET /startz, GET /livez, GET /commands/ruok
            -    | like get                           | ls, stat, tree, find
            -    | asks no server                     | backup --verify, history, import, config check, move verify
            ...  | cannot end sessions                | watchdog
            -    | follows no ensemble                | move status
            -    | see PagesBrowserTest               | GET /console/api/ensemble

            READ_ONLY
            1    | no quorum: member 1                | status
            1    | the members [2, 3] are missing     | status HOST:PORT
            69   | could not connect                  | why, queue list, publish --dry-run, get, watch, restore --dry-run, undo, bench, lock, elect, job
            1    | may lack the latest changes        | backup
            503  | the members [2, 3] are missing     | GET /readyz
            200  |                                    | GET /startz, GET /livez, GET /commands/ruok
            -    | like get                           | ls, stat, tree, find
            -    | asks no server                     | backup --verify, history, export, import, config check, move verify
            ...  | cannot end sessions                | watchdog
            -    | follows no ensemble                | move status, move check
            -    | see PagesBrowserTest               | GET /console/api/ensemble

            DEAD_MEMBER
            1    | degraded: member 3 does not answer | status
            0    | cannot be reached                  | status HOST:PORT
            0    | last change:                       | backup
            1    | may lack the latest changes        | export
            200  | ok                                 | GET /readyz
            -    | a majority serves                  | why, queue list, publish --dry-run, ls, get, stat, tree, find, watch, restore --dry-run, undo, bench, lock, elect, job, watchdog, GET /startz, GET /livez, GET /commands/ruok
            -    | asks no server                     | backup --verify, history, import, config check, move verify
            -    | follows no ensemble                | move status, move check
            -    | see PagesBrowserTest               | GET /console/api/ensemble

            PAUSED_MEMBER
            1    | degraded: member 3 does not answer | status
            0    | cannot be reached                  | status HOST:PORT
            1    | lack the latest changes            | backup, undo
            200  | ok                                 | GET /readyz
            -    | a majority serves                  | why, queue list, publish --dry-run, ls, get, stat, tree, find, watch, restore --dry-run, bench, lock, elect, job, watchdog, GET /startz, GET /livez, GET /commands/ruok, GET /console/api/ensemble
            -    | asks no server                     | backup --verify, history, export, import, config check, move verify
            -    | follows no ensemble                | move status, move check

            LAGGING_MEMBER
            1    | changes behind                     | status
            1    | has stored nothing for             | status HOST:PORT
            69   | could not connect                  | why, queue list, publish --dry-run, get, watch, restore --dry-run, undo, bench, lock, elect, job
            1    | may lack the latest changes        | backup
            503  | has stored nothing for             | GET /readyz, GET /startz
            200  |                                    | GET /livez, GET /commands/ruok
            -    | like get                           | ls, stat, tree, find
            -    | asks no server                     | backup --verify, history, export, import, config check, move verify
            ...  | cannot end sessions                | watchdog
            -    | follows no ensemble                | move status, move check
            200  | "space":"has only 0 MB of free     | GET /console/api/ensemble

            FULL_DISK
            1    | only 0 MB of free disk space       | status, status HOST:PORT
            0    | data of the application            | get
            0    | last change:                       | backup
            1    | its disk is full                   | restore --dry-run, undo, bench, lock, elect, job
            200  |                                    | GET /readyz, GET /startz, GET /livez, GET /commands/ruok
            -    | reads go on                        | why, queue list, publish --dry-run, ls, stat, tree, find, watch, watchdog
            -    | asks no server                     | backup --verify, history, export, import, config check, move verify
            -    | follows no ensemble                | move status, move check
            200  | "space":"has only 0 MB of free     | GET /console/api/ensemble

            PAUSED_SERVER
            1    | down: no server answers            | status
            1    | no admin server answers            | status HOST:PORT
            69   | could not connect                  | why, queue list, publish --dry-run, get, watch, restore --dry-run, undo, bench, lock, elect, job, move check
            1    | does not answer                    | move status
            -    | like get                           | ls, stat, tree, find
            -    | has no other member                | backup
            -    | asks no server                     | backup --verify, history, export, import, config check, move verify
            ...  | cannot end sessions                | watchdog
            -    | nobody answers                     | GET /readyz, GET /startz, GET /livez, GET /commands/ruok
            -    | see FrameBrowserTest               | GET /console/api/ensemble

            STOPPED_SERVERS
            1    | down: no server answers            | status
            1    | no admin server answers            | status HOST:PORT
            69   | Connection refused                 | why, queue list, publish --dry-run, get, watch, restore --dry-run, undo, bench, lock, elect, job, move check
            1    | does not answer                    | move status
            1    | may lack the latest changes        | backup, export
            -    | like get                           | ls, stat, tree, find
            -    | asks no server                     | backup --verify, history, import, config check, move verify
            ...  | cannot end sessions                | watchdog
            -    | nobody answers                     | GET /readyz, GET /startz, GET /livez, GET /commands/ruok
            -    | see FrameBrowserTest               | GET /console/api/ensemble

            EMPTY_DIRECTORY
            1    | is not a Pinfold data directory    | backup, history, undo, export
            1    | is not a Pinfold backup            | backup --verify, restore --dry-run
            1    | neither a snapshot nor a log       | import
            1    | has not taken over from ZooKeeper  | move verify
            -    | reads no directory                 | status, status HOST:PORT, why, queue list, publish --dry-run, ls, get, stat, tree, find, watch, bench, lock, elect, job, move status, move check, GET /readyz, GET /startz, GET /livez, GET /commands/ruok, GET /console/api/ensemble
            -    | may begin with an empty one        | config check, watchdog

            NO_PERMISSION
            77   | /app                               | ls, get, stat, tree, find, watch, restore --dry-run, publish --dry-run
            77   | /queue                             | queue list
            77   | /locks/held                        | why
            -    | reads no znode                     | status, status HOST:PORT, bench, lock, elect, job, config check, watchdog, GET /readyz, GET /startz, GET /livez, GET /commands/ruok
            -    | reads files                        | backup, backup --verify, history, undo, export, import, move verify
            -    | follows no ensemble                | move status, move check
            -    | see PagesBrowserTest               | GET /console/api/ensemble

            NO_CERTIFICATE
            1    | unknown:                           | status
            69   | could not connect                  | why, queue list, publish --dry-run, get, watch, restore --dry-run, undo, bench, lock, elect, job, move check
            1    |                                    | move status
            -    | like get                           | ls, stat, tree, find
            -    | asks no server                     | backup, backup --verify, history, export, import, config check, move verify
            ...  | cannot end sessions                | watchdog
            -    | has a port of its own              | status HOST:PORT, GET /readyz, GET /startz, GET /livez, GET /commands/ruok, GET /console/api/ensemble

            WORD_NOT_ALLOWED
            1    | unknown: member 1 cannot be examined | status
            1    |                                    | move status
            0    | ready                              | status HOST:PORT
            1    | larger than the old ones is unknown | restore --dry-run
            -    | uses no such word                  | why, queue list, publish --dry-run, ls, get, stat, tree, find, watch, backup, backup --verify, history, undo, export, import, move check, move verify, bench, lock, elect, job, config check, watchdog, GET /readyz, GET /startz, GET /livez, GET /commands/ruok
            -    | see PagesBrowserTest               | GET /console/api/ensemble

            ANOTHER_ENSEMBLE
            1    | belong to 2 ensembles              | status
            1    | lack the latest changes            | undo
            1    | /app                               | ls, get, stat, tree, find
            1    | the path does not exist            | why, queue list
            1    | /app does not exist                | publish --dry-run
            0    | 4 znodes to create                 | restore --dry-run
            -    | serves without peers               | backup
            -    | cannot know                        | status HOST:PORT, watch, bench, lock, elect, job, watchdog, GET /readyz, GET /startz, GET /livez, GET /commands/ruok, GET /console/api/ensemble
            -    | asks no server                     | backup --verify, history, export, import, config check, move verify
            -    | follows no ensemble                | move status, move check

            CLOCK_AHEAD
            1    | issue old fencing tokens again     | restore --dry-run
            0    | healthy: one server                | status
            0    | 1 item (0 held                     | queue list
            0    | no fault was found in the znodes   | why
            0    | last change:                       | backup
            0    | /gone is restored                  | undo
            0    | /app                               | history
            0    |                                    | lock, elect, job
            ...  | changed   /app                     | watch
            -    | judges no time                     | status HOST:PORT, publish --dry-run, ls, get, stat, tree, find, bench, watchdog, GET /readyz, GET /startz, GET /livez, GET /commands/ruok, GET /console/api/ensemble
            -    | asks no server                     | backup --verify, export, import, config check, move verify
            -    | follows no ensemble                | move status, move check
            """;

    /** Those that judge nothing: they start something, or change what they are told to. */
    private static final Set<String> OTHERS = Set.of(
            "demo",
            "sample",
            "app",
            "server",
            "ensemble",
            "sim",
            "completion",
            "rehearse",
            "shell",
            "set",
            "create",
            "delete",
            "queue pause",
            "queue resume",
            "queue retry",
            "queue purge",
            "restore",
            "move finish",
            "move back");

    private static final long PATIENCE_SECONDS = 120;

    @TempDir
    private Path dir;

    /** A line of a table. */
    private record Answer(String code, String words) {}

    @Test
    void eachCommandHasItsPlaceInTheTable() {
        Set<String> known = new TreeSet<>(leaves("", Main.commandLine()));
        Set<String> named = new TreeSet<>(OTHERS);
        Map<String, String> commands = commands();
        commands.keySet().stream()
                .filter(command -> !command.startsWith("GET "))
                .map(command -> command.replaceFirst(" (--|HOST).*", ""))
                .forEach(named::add);
        assertEquals(known, named, "COMMANDS has a line for each command that judges");

        for (Situation situation : Situation.values()) {
            assertEquals(commands.keySet(), expected(situation).keySet(), situation + " in EXPECTED");
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Timeout(900)
    void onlyEvidenceSaysGood(Situation situation) throws Exception {
        Map<String, String> commands = commands();
        List<String> surprises = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(12);
        try (SmallDisk disk = OperatorScene.disk(dir, situation);
                OperatorScene scene = new OperatorScene(dir, situation, disk)) {
            Map<String, Future<String>> answers = new LinkedHashMap<>();
            Map<String, Answer> expected = expected(situation);
            if (situation == Situation.NO_CERTIFICATE) {
                // It waits only three seconds, so its handshake must not queue behind those of the other commands.
                surprises.add(surprise(scene, "status", commands.get("status"), expected.remove("status")));
            }
            expected.forEach((command, answer) -> {
                if (!answer.code().equals("-")) {
                    answers.put(command, threads.submit(() -> surprise(scene, command, commands.get(command), answer)));
                }
            });
            for (Future<String> answer : answers.values()) {
                surprises.add(answer.get());
            }
        } finally {
            threads.shutdownNow();
        }
        surprises.removeIf(String::isEmpty);
        assertTrue(surprises.isEmpty(), () -> situation + ":\n" + String.join("\n", surprises));
    }

    /** {@return what a command answers instead of that which is expected; empty if it does what it should} */
    private String surprise(OperatorScene scene, String command, String arguments, Answer expected) throws Exception {
        Answer answer = command.startsWith("GET ")
                ? get(scene.fill("http://{admin}" + command.substring("GET ".length())))
                : run(scene, command.replace(" HOST:PORT", "") + " " + arguments, expected);
        return answer.code().equals(expected.code()) && answer.words().contains(expected.words())
                ? ""
                : "%s: %s, expected %s with \"%s\":\n%s"
                        .formatted(
                                command,
                                answer.code(),
                                expected.code(),
                                expected.words(),
                                answer.words().indent(4));
    }

    private Answer run(OperatorScene scene, String given, Answer expected) throws Exception {
        boolean isServed = expected.code().equals("0") || expected.words().startsWith("changed");
        String command = isServed ? given.replace("--connect ", "--connect-timeout 60s --connect ") : given;
        Path output = Files.createTempFile(dir, "output", "");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(
                        Stream.of(
                                java,
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Main.class.getName()),
                        Arrays.stream(scene.fill(command).trim().split(" +")))
                .toList());
        builder.environment().keySet().removeIf(name -> name.startsWith("PINFOLD_"));
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
            while (!process.waitFor(200, TimeUnit.MILLISECONDS) && System.nanoTime() - end < 0) {
                if (expected.code().equals("...")) {
                    if (Files.readString(output).contains(expected.words())) {
                        return new Answer("...", expected.words());
                    }
                    scene.touch();
                }
            }
            return new Answer(process.isAlive() ? "no end" : "" + process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static Answer get(String url) throws IOException {
        HttpURLConnection request = (HttpURLConnection) URI.create(url).toURL().openConnection();
        int status = request.getResponseCode();
        try (InputStream body = status < 400 ? request.getInputStream() : request.getErrorStream()) {
            return new Answer("" + status, new String(body.readAllBytes(), UTF_8));
        }
    }

    /** {@return the names of the commands that do something} */
    private static List<String> leaves(String prefix, CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? List.of(prefix.trim())
                : command.getSubcommands().entrySet().stream()
                        .flatMap(each -> leaves(prefix + " " + each.getKey(), each.getValue()).stream())
                        .toList();
    }

    private static Map<String, String> commands() {
        Map<String, String> commands = new TreeMap<>();
        COMMANDS.lines()
                .map(line -> line.split("\\|", -1))
                .forEach(line -> commands.put(line[0].trim(), line[1].trim()));
        return commands;
    }

    private static Map<String, Answer> expected(Situation situation) {
        Map<String, Answer> expected = new TreeMap<>();
        EXPECTED.lines()
                .dropWhile(line -> !line.equals(situation.name()))
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .map(line -> line.split("\\|"))
                .forEach(line -> {
                    for (String command : line[2].split(",")) {
                        Answer twice = expected.put(command.trim(), new Answer(line[0].trim(), line[1].trim()));
                        assertNull(twice, command + " has two lines for " + situation);
                    }
                });
        return expected;
    }
}
