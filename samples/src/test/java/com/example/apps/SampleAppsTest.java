package com.example.apps;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.pinfold.NoNodeException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles each application alone, with only its recipe artifact on the class path, and runs two processes of it. One
 * is paused until its session expires and must recover. Then the other is killed, and the survivor must take over and
 * finally shut down cleanly. The scenarios mostly wait, so they run at the same time.
 */
@Tag("long")
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SampleAppsTest {
    private static final Path SOURCES = Path.of("src/main/java/com/example/apps");

    /** After a pause, the loss of an email's claim may interrupt its handler before that wakes up, as the sample intends. */
    private static final Pattern INTERRUPTED_EMAIL = Pattern.compile(
            "queue-handler-failed .*\\Rjava\\.lang\\.InterruptedException: sleep interrupted(\\R\\tat .*)+");

    @TempDir
    private static Path classes;

    private final List<App> apps = List.of(
            new App("InvoiceService", "recipes-locks", SampleAppsTest::invoices),
            new App("JobScheduler", "recipes-election", SampleAppsTest::scheduler),
            new App("EmailWorker", "recipes-queue", SampleAppsTest::emails),
            new App("PriceService", "recipes-config|caffeine", SampleAppsTest::prices),
            new App("TrainingWorker", "recipes-groups|jackson-core", SampleAppsTest::training));

    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** JVMs that start at the same time could miss their connect timeout on a small machine. */
    private final Semaphore starting = new Semaphore(1);

    @BeforeAll
    void compileEachApplicationAlone() {
        for (App app : apps) {
            String source = SOURCES.resolve(app.name() + ".java").toString();
            String output = classes.resolve(app.name()).toString();
            int result = ToolProvider.getSystemJavaCompiler()
                    .run(null, null, null, "-cp", app.classPath(), "-proc:none", "-d", output, source);
            assertEquals(0, result, app.name() + " needs more than its recipe artifact");
        }
    }

    @AfterAll
    void stopThreads() {
        threads.shutdownNow();
    }

    @TestFactory
    List<DynamicTest> applicationSurvivesAnExpiredSessionAndTheCrashOfAnotherProcess() {
        return forAllAtOnce(this::runTwoProcesses);
    }

    private List<DynamicTest> forAllAtOnce(Check check) {
        List<DynamicTest> tests = new ArrayList<>();
        for (App app : apps) {
            Future<?> result = threads.submit(() -> {
                check.run(app);
                return null;
            });
            tests.add(dynamicTest(app.name(), result::get));
        }
        return tests;
    }

    private void runTwoProcesses(App app) throws IOException, InterruptedException {
        ServerConfig config = ServerConfig.standalone()
                .withTickTime(Duration.ofMillis(250))
                .withMaxSessionTimeout(Duration.ofSeconds(5));
        try (PinfoldServer server = PinfoldServer.start(config);
                PinfoldClient client = PinfoldClient.connect(server.connectString());
                AppProcess first = start(app, server);
                AppProcess second = start(app, server)) {
            AppProcess survivor = app.scenario().run(first, second, client);

            survivor.signal("TERM");
            assertEquals(143, survivor.awaitExit());
            String otherOutput = INTERRUPTED_EMAIL.matcher(survivor.output()).replaceAll("");
            assertFalse(otherOutput.contains("\tat "), survivor::output);
            assertEquals(List.of(), ephemerals(client, "/apps"), survivor::output);
        }
    }

    private AppProcess start(App app, PinfoldServer server) throws IOException, InterruptedException {
        starting.acquire();
        AppProcess process = app.start(server.connectString());
        try {
            process.await("Connected to ");
            return process;
        } catch (AssertionError | InterruptedException e) {
            process.close();
            throw e;
        } finally {
            starting.release();
        }
    }

    private static List<String> ephemerals(PinfoldClient client, String path) {
        List<String> found = new ArrayList<>();
        try {
            if (client.get(path).stat().ephemeralOwner() != 0) {
                found.add(path);
            }
            client.children(path).forEach(child -> found.addAll(ephemerals(client, path + "/" + child)));
        } catch (NoNodeException e) {
            // The server has just deleted an empty container.
        }
        return found;
    }

    private static AppProcess invoices(AppProcess first, AppProcess second, PinfoldClient client)
            throws IOException, InterruptedException {
        first.awaitNew("Writing invoice");
        first.signal("STOP");
        second.awaitNew("Issued invoice");
        second.await("Issued invoice"); // Two turns in a row are possible only after the other session has expired.
        first.signal("CONT");
        first.await("The session is EXPIRED");
        first.await("Issued invoice");

        second.awaitNew("Writing invoice");
        second.signal("KILL");
        second.awaitExit();
        first.awaitNew("Issued invoice");
        first.await("Issued invoice");

        List<String> issued = new ArrayList<>(first.findAll("Issued invoice (\\d+)"));
        issued.addAll(second.findAll("Issued invoice (\\d+)"));
        assertEquals(Set.copyOf(issued).size(), issued.size(), () -> "A number was issued twice: " + issued);
        return first;
    }

    private static AppProcess scheduler(AppProcess first, AppProcess second, PinfoldClient client)
            throws IOException, InterruptedException {
        boolean firstLeads =
                Long.parseLong(second.await("The leader is .*/(\\d+)").group(1)) == first.pid();
        AppProcess leader = firstLeads ? first : second;
        AppProcess standby = firstLeads ? second : first;
        String job = "Triggering the cleanup job in term (\\d+)";
        long firstTerm = Long.parseLong(leader.await(job).group(1));

        leader.signal("STOP");
        long secondTerm = Long.parseLong(standby.await(job).group(1));
        leader.signal("CONT");
        leader.await("No longer the leader");

        standby.signal("KILL");
        leader.await("Elected");
        long thirdTerm = Long.parseLong(leader.await(job).group(1));

        assertTrue(firstTerm < secondTerm && secondTerm < thirdTerm, leader.output() + "\n" + standby.output());
        return leader;
    }

    private static AppProcess emails(AppProcess first, AppProcess second, PinfoldClient client)
            throws IOException, InterruptedException {
        interruptAnEmail(first, "STOP", second);
        first.signal("CONT");
        first.await("The session is EXPIRED");
        first.await("Queued an email");

        String address = interruptAnEmail(second, "KILL", first);
        first.await("Sent to " + Pattern.quote(address));
        return first;
    }

    /** Sends a signal during the three seconds that an email takes, and waits until the other process has the email. */
    private static String interruptAnEmail(AppProcess victim, String signal, AppProcess other)
            throws IOException, InterruptedException {
        String address = victim.awaitNew("Sending to (\\S+)").group(1);
        victim.signal(signal);
        other.await("Sending to " + Pattern.quote(address) + " \\(attempt [2-5]\\)");
        return address;
    }

    private static AppProcess prices(AppProcess first, AppProcess second, PinfoldClient client)
            throws IOException, InterruptedException {
        String discount = "/apps/shop/discount-percent";
        first.await("costs \\$20.00");
        second.await("costs \\$20.00");

        first.signal("STOP");
        client.set(discount, "25".getBytes(UTF_8));
        for (int quote = 0; quote < 5; quote++) { // Five quotes take longer than the session timeout.
            second.await("costs \\$15.00");
        }
        first.signal("CONT");
        first.await("costs \\$15.00");

        second.signal("KILL");
        client.set(discount, "200".getBytes(UTF_8));
        first.await("Ignoring an invalid discount");
        first.await("costs \\$15.00");
        return first;
    }

    private static AppProcess training(AppProcess first, AppProcess second, PinfoldClient client)
            throws IOException, InterruptedException {
        String allShards = Pattern.quote("[0, 1, 2, 3, 4, 5]");
        second.await("Workers at the barrier: 2");

        first.signal("STOP");
        second.await(allShards);
        first.signal("CONT");
        first.await("The session is EXPIRED");
        first.await("Workers at the barrier: 2");

        second.signal("KILL");
        first.awaitNew(allShards);
        first.await("Workers at the barrier: 1");
        return first;
    }

    @TestFactory
    List<DynamicTest> applicationWithoutAServerSaysHowToStartOne() {
        return forAllAtOnce(SampleAppsTest::runWithoutAServer);
    }

    private static void runWithoutAServer(App app) throws IOException, InterruptedException {
        try (Socket reserved = new Socket()) { // It holds a port on which nothing listens.
            reserved.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0));
            String address = "127.0.0.1:" + reserved.getLocalPort();
            try (AppProcess process = app.start(address)) {
                assertEquals(69, process.awaitExit(), process::output);
                assertTrue(process.output().contains(address), process::output);
                assertTrue(process.output().endsWith("./pinfold server"), process::output);
            }
        }
    }

    /** The artifacts are a pattern for the recipe module and the libraries that only this module depends on. */
    private record App(String name, String artifacts, Scenario scenario) {
        String classPath() {
            String allowed = ".*[/-](" + artifacts + "|core-client|netty|slf4j-api|jspecify)/.*";
            return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                    .filter(entry -> entry.matches(allowed))
                    .collect(Collectors.joining(File.pathSeparator));
        }

        AppProcess start(String servers) throws IOException {
            String classPath = classes.resolve(name) + File.pathSeparator + classPath();
            return new AppProcess(classPath, "com.example.apps." + name, servers);
        }
    }

    @FunctionalInterface
    private interface Check {
        void run(App app) throws IOException, InterruptedException;
    }

    @FunctionalInterface
    private interface Scenario {
        /** {@return the process that is still running} */
        AppProcess run(AppProcess first, AppProcess second, PinfoldClient client)
                throws IOException, InterruptedException;
    }
}
