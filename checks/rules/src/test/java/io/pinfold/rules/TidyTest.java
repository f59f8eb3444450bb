package io.pinfold.rules;

import static io.pinfold.rules.Repository.ROOT;
import static io.pinfold.rules.Repository.read;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Text patterns that are forbidden in the sources of the whole repository; each rule names the alternative. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TidyTest {
    /** The sources to which a rule applies. */
    private enum Where {
        ALL,
        MAIN
    }

    /**
     * One rule.
     *
     * @param pattern matches a violation
     * @param example a violation that the pattern must find
     * @param where the sources to which the rule applies
     * @param except files and modules that are exempt
     * @param instead the alternative
     */
    private record Rule(String pattern, String example, Where where, Set<String> except, String instead) {}

    /** Loops that must survive any exception of the code they run, and report it. */
    private static final Set<String> LOOP_BOUNDARIES = Set.of(
            "UserCode.java", // runs users' code for the client and all recipes
            "ServerConnector.java", // passes an error of a library to the callers that wait for a connection
            "NettyEnvironment.java", // the same
            "ClientHandler.java", // an exception closes the connection of the client, not the member
            "ClientRequestProcessor.java", // the same
            "CommitProcessor.java", // the same for requests that had to wait
            "LocalLeader.java", // the same for requests of all members
            "TxnPreparer.java", // undoes the changes of a failed request
            "NodeLoop.java", // stops the member when an invariant is broken
            "PeerKerberosHandler.java", // Netty's decoder declares any exception; the peer is refused
            "LeasedWork.java", // reports an interrupt as the loss of the lease, and rethrows everything else
            "JobGuard.java", // stores the class of what a job throws, and rethrows it
            "Handler.java", // rethrows the checked exceptions of users' code
            "LeaderBody.java", // the same
            "Partitioner.java", // the same
            "PartitionClaim.java", // runs users' code, and tries again
            "LeaderBeans.java", // starts and stops users' beans
            "Work.java", // throws what users' code threw
            "Watchdog.java", // a check that fails must not be the last one
            "MemberMonitor.java", // the same
            "SupervisedLoop.java", // takes clients through a full heap, or stops them with the error
            "DiskThread.java", // stops the member when the log cannot be written
            "SnapshotThread.java", // drops a failed snapshot, so that the next one can be taken
            "LoopThread.java", // hands the failure of a simulation to the thread of the test
            "ProgramThread.java", // runs the tests of users, and reports their failure
            "SimulatedEnsemble.java", // also reports how to reproduce the failure
            "SimulatedRun.java", // between a test and JUnit
            "Lives.java", // reports why a simulated program ended
            "TwoClients.java"); // reads the failure of a test

    /** Run the tests, methods and handlers of users, which may throw any exception. */
    private static final Set<String> HOSTS_OF_USERS = Set.of(
            "Body.java",
            "NotQuadratic.java",
            "Programs.java",
            "SimulatedEnsemble.java",
            "SimulatedRun.java",
            "TwoClients.java",
            "Handler.java",
            "BatchHandler.java",
            "LeaderBody.java",
            "Partitioner.java",
            "Life.java",
            "LifeProcess.java",
            "CuratorPayments.java", // examples of the migration guide: Curator's methods declare Exception
            "CuratorScheduler.java",
            "CuratorRegistry.java",
            "PinfoldRegistry.java",
            "Registry.java",
            "spring-boot-starter");

    /** Modules whose commands write to a terminal, and what tells beginners without a logger of their mistakes. */
    private static final Set<String> TALKATIVE =
            Set.of("cli", "samples", "test-log", "shell", "simulator", "SessionNotifier.java", "MistakeLog.java");

    private static final Set<String> NOBODY = Set.of();

    private static final List<Rule> RULES = List.of(
            new Rule(
                    "\\b(Thread|TimeUnit\\.\\w+)\\.sleep\\(",
                    "Thread.sleep(100);",
                    Where.ALL,
                    Set.of( // a benchmark that delays packets and disks
                            "SlowLink.java",
                            "SlowTrials.java",
                            "IdlePutTrial.java",
                            "SemaphoreTrial.java",
                            "KeyedQueueTrial.java",
                            // it waits for the start of a period, and for a signal that may never come
                            "JobCommand.java",
                            // applications of users, whose work takes time
                            "ShopInstance.java",
                            "OrderIdsMain.java",
                            "SigtermTest.java",
                            "InvoiceService.java",
                            "JobScheduler.java",
                            "EmailWorker.java",
                            "PriceService.java",
                            "TrainingWorker.java"),
                    "wait for the event itself: a future, a latch, a timer; in end-to-end tests use Awaitility"),
            new Rule(
                    "\\bprintStackTrace\\(",
                    "e.printStackTrace();",
                    Where.ALL,
                    Set.of("MistakeLog.java"), // for programs without a logger
                    "log it, with the exception as the last argument"),
            new Rule(
                    "\\b(TODO|FIXME|XXX)\\b",
                    "// TODO: later",
                    Where.ALL,
                    NOBODY,
                    "do it now, or document what is missing"),
            new Rule(
                    "@Disabled\\b",
                    "@Disabled(\"flaky\")",
                    Where.ALL,
                    Set.of("ConcurrentTestsTest.java"), // checks how the extension treats a disabled test
                    "fix the test, or delete it"),
            new Rule(
                    "\\bSystem\\.(out|err)\\b",
                    "System.out.println(1)",
                    Where.MAIN,
                    TALKATIVE,
                    "log it: commands write to the terminal"),
            new Rule(
                    "\\bcatch \\((final )?([\\w.]+ \\| )*(Exception|Throwable|Error) ",
                    "} catch (Exception e) {",
                    Where.MAIN,
                    LOOP_BOUNDARIES,
                    "catch what the call declares; this test lists the loops that must survive every exception"),
            new Rule(
                    "\\bthrows ([\\w.]+,\\s*)*(Exception|Throwable)\\b",
                    "void run() throws IOException, Exception {",
                    Where.MAIN,
                    HOSTS_OF_USERS,
                    "declare the exceptions that can occur"),
            new Rule(
                    "\\bcatch \\([^)]*\\) \\{\\s*((return( (false|true|null|-?\\d+L?|\"\"|[A-Z]\\w*\\.(of|empty)\\(\\)|([A-Z]\\w*\\.)?[A-Z_]+))?"
                            + "|continue|break);)?\\s*}",
                    "} catch (IOException e) {\n    return false;\n}",
                    Where.MAIN,
                    Set.of("benchmarks"),
                    "say in a comment why the failure does not matter, or report it: silence is no good news"),
            new Rule(
                    "\\bsynchronized \\(",
                    "synchronized (this) {",
                    Where.MAIN,
                    NOBODY,
                    "use a ReentrantLock, which can be interrupted and timed, or confine the state to one thread"),
            new Rule(
                    "\"(file:)?(/home/|/Users/|/root/|/tmp/|[A-Za-z]:\\\\\\\\)",
                    "Path.of(\"/tmp/data\")",
                    Where.ALL,
                    Set.of("ConfigFileTest.java", "PropertiesFileTest.java"), // they parse paths as values
                    "use @TempDir, or a path relative to the module"));

    private final List<Path> sources = Repository.javaSources().stream()
            .filter(file -> !file.endsWith("TidyTest.java")) // it contains the forbidden patterns
            .toList();

    @Test
    void rulesCoverTheWholeRepository() {
        assertTrue(sources.stream().anyMatch(file -> file.endsWith("io/pinfold/Stat.java")), "in " + ROOT);
        assertTrue(
                sources.stream().anyMatch(file -> file.endsWith("io/pinfold/server/PinfoldServer.java")), "in " + ROOT);
    }

    @Test
    void eachRuleFindsItsExample() {
        assertAll(RULES.stream()
                .map(rule -> () -> assertTrue(
                        Pattern.compile(rule.pattern()).matcher(rule.example()).find(), rule.pattern())));
    }

    @Test
    @Tag("slow")
    void noSourceBreaksARule() {
        List<String> found = new ArrayList<>();
        for (Path file : sources) {
            String text = read(file);
            for (Rule rule : RULES) {
                if (applies(rule, file)) {
                    find(rule, file, text, found);
                }
            }
        }
        assertEquals("", String.join("\n", found));
    }

    @Test
    void everyPackageIsDescribed() {
        List<String> missing = sources.stream()
                .filter(file -> isMain(file)
                        && !file.endsWith("module-info.java")
                        && !module(file).equals("spring-boot-sample"))
                .map(Path::getParent)
                .distinct()
                .filter(folder -> sources.stream()
                        .noneMatch(file -> file.endsWith("package-info.java")
                                && packageOf(file.getParent()).equals(packageOf(folder))))
                .map(folder -> ROOT.relativize(folder).toString())
                .toList();
        assertEquals("", String.join("\n", missing), "packages without package-info.java");
    }

    /** {@return the folder without its module: two modules of the build may share a package} */
    private static String packageOf(Path folder) {
        return folder.toString().replaceFirst(".*main.java", "");
    }

    private boolean applies(Rule rule, Path file) {
        return (rule.where() == Where.ALL || isMain(file))
                && !rule.except().contains(module(file))
                && !rule.except().contains(file.getFileName().toString());
    }

    private void find(Rule rule, Path file, String text, List<String> found) {
        Matcher matcher = Pattern.compile(rule.pattern()).matcher(text);
        while (matcher.find()) {
            long line = text.substring(0, matcher.start() + 1).lines().count();
            found.add(ROOT.relativize(file) + ":" + line + ": " + matcher.group() + " - instead: " + rule.instead());
        }
    }

    /** The benchmarks run libraries of others, as tests do. */
    private boolean isMain(Path file) {
        return ROOT.relativize(file).toString().matches(".*\\bsrc.main\\b.*")
                && !module(file).equals("benchmarks");
    }

    /** {@return the folder of the module, without the one that it is in} */
    private String module(Path file) {
        Path relative = ROOT.relativize(file);
        int src = 0;
        while (!relative.getName(src).toString().equals("src")) {
            src++;
        }
        return relative.getName(src - 1).toString();
    }
}
