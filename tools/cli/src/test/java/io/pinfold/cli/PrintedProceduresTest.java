package io.pinfold.cli;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.ConfigValue;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.embedded.EmbeddedEnsemble;
import io.pinfold.framework.Codec;
import io.pinfold.locks.JobGuard;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands for a recovery and for a secret in a shell, with only their ports and directories replaced. */
@Tag("slow")
@Timeout(300)
class PrintedProceduresTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final String BACKUP_PAGE = "operations/backup.md";
    private static final String LOSS = "### After the loss of the whole ensemble";

    private final int sparePort = ServerProcess.freePort();
    private final Instant now = Instant.now();

    @TempDir
    private Path dir;

    @Test
    void runningApplicationRepeatsNothingAfterTheLossOfTheEnsemble() throws Exception {
        int port = ServerProcess.freePort();
        List<String> gateways = new CopyOnWriteArrayList<>();
        try (PinfoldClient application = PinfoldClient.connect("127.0.0.1:" + port);
                ConfigTree config = ConfigTree.at(application, "/config/shop")) {
            IdGenerator ids = IdGenerator.blocksOf(10, application, "/ids/orders");
            ConfigValue<String> gateway = config.value("gateway", Codec.TEXT, "sandbox");
            try (PinfoldServer lost = start(port, "lost")) {
                workAndBackUp(application, lost.connectString(), "lost");
                await().until(() -> gateway.get().equals("production"));
                gateway.onChange((before, after) -> gateways.add(after));
                // Less than half of the last block is used, so this process reserves none from the empty ensemble.
                IntStream.range(0, 22).forEach(i -> ids.next());
            }

            try (PinfoldServer empty = start(port, "empty")) { // as pods do by themselves
                await().ignoreExceptions()
                        .until(() -> application.exists("/config").isEmpty());
                try (PinfoldClient restarted = PinfoldClient.connect(empty.connectString())) {
                    assertEquals(
                            0,
                            IdGenerator.blocksOf(30, restarted, "/ids/orders").next());
                }
                Invocation refused = Invocation.of("restore", backup(), "--connect", empty.connectString());
                assertTrue(refused.err().matches("(?s).*--keep.*makes IDs repeat.*"), refused::toString);
            }

            try (PinfoldServer hidden = start(sparePort, "new")) {
                assertEquals(sparePort, hidden.clientPort());
                runAll(commands(BACKUP_PAGE, LOSS));
                assertFalse(application.sessionState() == SessionState.CONNECTED);
            }

            try (PinfoldServer usual = start(port, "new")) {
                assertEquals(port, usual.clientPort());
                await().until(() -> config.freshness().live());
                List<Long> next = Stream.generate(ids::next).limit(30).toList();
                assertTrue(next.stream().allMatch(id -> id >= 32) && next.contains(2_000_000L), next::toString);
                assertFalse(runsJob(application));
                assertEquals("production", gateway.get());
                assertFalse(gateways.contains("sandbox"), gateways::toString);
            }
        }
    }

    @Test
    void embeddedMembersStartWithTheRestoredData() throws Exception {
        try (PinfoldServer lost = start(0, "lost");
                PinfoldClient application = PinfoldClient.connect(lost.connectString())) {
            workAndBackUp(application, lost.connectString(), "lost");
        }
        List<String> commands = commands(BACKUP_PAGE, "### With embedded members");
        Process temporary = shell("exec " + commands.get(0)).start();
        try (PinfoldClient probe = PinfoldClient.connect("127.0.0.1:" + sparePort)) {
            probe.awaitConnected(MINUTE);
            runAll(commands(BACKUP_PAGE, LOSS));
        } finally {
            temporary.destroy();
            temporary.waitFor();
        }
        String[] instances = writeMembersFile();
        runAll(commands.subList(1, commands.size()));

        List<EmbeddedEnsemble> members = new ArrayList<>();
        try {
            for (String self : instances) {
                members.add(EmbeddedEnsemble.builder()
                        .instances(instances)
                        .self(self)
                        .dataDir(dir.resolve("restored/member-" + (members.size() + 1)))
                        .start());
            }
            await().until(() -> members.stream().allMatch(EmbeddedEnsemble::ready));
            PinfoldClient application = members.get(0).client();

            assertEquals(
                    2_000_000,
                    IdGenerator.blocksOf(10, application, "/ids/orders").next());
            assertFalse(runsJob(application));
        } finally {
            members.forEach(EmbeddedEnsemble::close);
        }
    }

    @Test
    void generatedSecretIsStoredUnchanged() throws Exception {
        String secret = "k9\\Qz7\\n\\u\\\\%s=#$HOME\\";
        try (PinfoldServer server = start(0, "data");
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/config", null);
            client.create("/config/shop", null);
            ProcessBuilder command =
                    shell(commands("recipes/config.md", "### Files and secrets").get(1));
            command.environment().putAll(Map.of("PASSWORD", secret, "PINFOLD_SERVERS", server.connectString()));

            assertFalse(run(command).contains("warning"));
            assertEquals(
                    secret,
                    Codec.TEXT.decode(client.get("/config/shop/db/password").data()));
        }
    }

    private PinfoldServer start(int port, String data) throws IOException, InterruptedException {
        return PinfoldServer.start(
                ServerConfig.standalone().withClientPort(port).withDataDir(dir.resolve(data)));
    }

    private String backup() {
        return dir.resolve("monday.backup").toString();
    }

    /** Publishes a setting, reserves the IDs below 10, and completes a job. */
    private void workAndBackUp(PinfoldClient application, String servers, String data) throws InterruptedException {
        application.awaitConnected(MINUTE);
        try (ConfigTree config = ConfigTree.at(application, "/config/shop")) {
            config.publish(Map.of("gateway", Codec.TEXT.encode("production")));
        }
        DistributedCounter.at(application, "/ids/orders").addAndGet(10);
        assertTrue(runsJob(application));
        Invocation run =
                Invocation.of("backup", backup(), "--data", dir.resolve(data).toString(), "--connect", servers);
        assertEquals(0, run.exitCode(), run::toString);
    }

    private boolean runsJob(PinfoldClient application) throws InterruptedException {
        return JobGuard.builder(application, "/jobs/billing")
                .period(Duration.ofDays(1))
                .clock(InstantSource.fixed(now))
                .build()
                .runIfDue(run -> {});
    }

    /** {@return the addresses of three instances} Their lines have the form of the manual's example. */
    private String[] writeMembersFile() throws IOException {
        String example =
                section(BACKUP_PAGE, "### With embedded members").replaceFirst("(?s).*`server\\.1=(.*?)`.*", "$1");
        List<String> lines = new ArrayList<>();
        String[] instances = new String[3];
        for (int i = 0; i < instances.length; i++) {
            Map<String, String> own = Map.of(
                    "app-1", "127.0.0.1",
                    "2181", String.valueOf(ServerProcess.freePort()),
                    "2888", String.valueOf(ServerProcess.freePort()));
            instances[i] = "127.0.0.1:" + own.get("2181") + ":" + own.get("2888");
            lines.add("server." + (i + 1) + "="
                    + Pattern.compile("app-1|2181|2888").matcher(example).replaceAll(found -> own.get(found.group())));
        }
        Files.write(dir.resolve("members.cfg"), lines);
        return instances;
    }

    private static String section(String page, String heading) throws IOException {
        String text = Files.readString(Path.of("../../docs", page));
        int start = text.indexOf(heading);
        return text.substring(start, text.indexOf("\n#", start));
    }

    private List<String> commands(String page, String heading) throws IOException {
        return section(page, heading)
                .lines()
                .filter(line -> line.matches(" *(\\./pinfold|printf) .*"))
                .map(line -> line.replace("12181", String.valueOf(sparePort)).replaceAll(" /(tmp|backup)/", " "))
                .toList();
    }

    private ProcessBuilder shell(String command) {
        ProcessBuilder shell = new ProcessBuilder(
                        "sh",
                        "-c",
                        command.replace(
                                "./pinfold",
                                "\"$JAVA\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC " + Main.class.getName()))
                .directory(dir.toFile())
                .redirectErrorStream(true);
        shell.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
        shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        return shell;
    }

    private void runAll(List<String> commands) throws IOException, InterruptedException {
        for (String command : commands) {
            run(shell(command));
        }
    }

    /** {@return the output of a command, which must succeed} */
    private static String run(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.start();
        try {
            String output = Codec.TEXT.decode(process.getInputStream().readAllBytes());
            assertEquals(0, process.waitFor(), () -> command.command() + ": " + output);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
