package io.pinfold.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Carries out the three pages of the tutorial, each in an empty directory. Only the address of the git repository and the port of
 * the server differ from the pages.
 */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TutorialTest {
    private static final String GETTING_STARTED = "docs/getting-started.md";
    private static final String DOCUMENTED_SERVER = "127.0.0.1:2181";

    private Workstation workstation;
    private Path sources;
    private String server;

    @BeforeAll
    void installPinfoldAndStartTheServer(@TempDir Path home) throws Exception {
        workstation = new Workstation(home);
        Page page = new Page(GETTING_STARTED);
        workstation.run(home, page.commands().replace("URL", Workstation.GIT_URL));
        sources = home.resolve("pinfold");
        server = workstation
                .start(sources, page.commands() + " --port 0")
                .awaitOutput("serving clients on (127\\.0\\.0\\.1:\\d+)\\s")
                .group(1);
        workstation.set("PINFOLD_SERVERS", server);
    }

    @AfterAll
    void stop() throws Exception {
        if (workstation != null) {
            workstation.close();
        }
        if (server != null) { // the launcher prepares faster starts in the background
            workstation
                    .start(sources, "flock tools/cli/target/.build-lock true")
                    .exitCode();
        }
    }

    @Test
    void mavenAndJavaAreTheOldestThatTheDocumentsAllow() throws Exception {
        String requirements = "(JDK \\d+ or newer and Maven [\\d.]+ or newer)";
        Page readme = new Page("README.md");
        for (String name : List.of(GETTING_STARTED, "docs/contributing.md")) {
            assertEquals(readme.find(requirements), new Page(name).find(requirements), name);
        }
        String jdk = readme.find("JDK (\\d+) or newer");
        String maven = readme.find("Maven ([\\d.]+) or newer");

        String used = workstation.run(sources, "mvn -B --version");

        assumeTrue(
                used.matches("(?s).*Apache Maven \\Q" + maven + "\\E\\b.*Java version: " + jdk + "\\b.*"),
                "There is no Maven " + maven + " with JDK " + jdk + " here; the tutorial ran with " + used);
    }

    @Test
    void installedLibrariesHaveTheirSources() throws Exception {
        Path libraries = sources.resolveSibling("repository/io/pinfold");
        String version = new Page(GETTING_STARTED).find("pinfold-recipes-locks:([^']+)");

        for (String library : List.of("pinfold-core-client", "pinfold-recipes-locks", "pinfold-spring-boot-starter")) {
            Path jar = libraries.resolve(Path.of(library, version, library + "-" + version + "-sources.jar"));
            assertTrue(Files.exists(jar), jar::toString);
        }
    }

    @Test
    void firstProgramGetsTheLockWithMavenAndGradle() throws Exception {
        Path project = workstation.emptyDirectory("orders");
        Page page = firstProgram(project);
        long first = token(workstation.run(project, page.commands()));
        Command holder = workstation.start(sources, page.commands());

        workstation.require("gradle");
        Files.delete(project.resolve("pom.xml"));
        page.writeFiles(project, this::withOurServer);
        long second = token(workstation.run(project, page.commands()));

        assertTrue(second > first, first + ", then " + second);
        holder.result();
        page.assertAllWasRead();
    }

    @Test
    void documentedTestsRunAndPass() throws Exception {
        Path project = workstation.emptyDirectory("tested");
        firstProgram(project);
        Page page = new Page("docs/testing.md");
        page.writeFiles(project, this::withOurServer);

        String output = workstation.run(project, page.commands());

        String summary = page.find("reports `(Tests run: [1-9]\\d*)`") + ", Failures: 0, Errors: 0, Skipped: 0";
        assertTrue(output.contains(summary), output);

        workstation.require("gradle");
        page.writeFiles(project, this::withOurServer);
        output = workstation.run(project, page.commands());

        assertTrue(output.contains("jobRunsOnce(PinfoldClient, PinfoldClient) PASSED"), output);
        page.assertAllWasRead();
    }

    @Test
    void springApplicationRunsBothMethods() throws Exception {
        Path project = workstation.emptyDirectory("shop");
        Page page = new Page("docs/spring-boot.md");
        page.writeFiles(project, this::withOurServer);

        try (Command application = workstation.start(project, page.commands())) {
            application.awaitOutput(Pattern.quote(page.find("one instance prints `(.*?)`")));
            application.awaitOutput(Pattern.quote(page.find("the leader prints `(.*?)`")));
        }

        assertTrue(workstation.run(sources, "./pinfold ls /").contains("shop"));
        page.assertQuotesASampleUntilCommands();
        assertTrue(workstation.run(sources, page.commands()).contains("created orders/max-units"));
        page.assertRestQuotesASample();
        new Page("docs/spring-boot-reference.md").assertRestQuotesASample();
    }

    /** {@return the first page, read up to the command that runs its program} */
    private Page firstProgram(Path project) throws IOException {
        Page page = new Page(GETTING_STARTED);
        page.commands(); // Pinfold is installed
        page.commands(); // and its server runs
        page.writeFiles(project, this::withOurServer);
        return page;
    }

    private String withOurServer(String file) {
        assertFalse(
                file.replace(DOCUMENTED_SERVER, "").matches("(?s).*(2181|localhost|127\\.0\\.0\\.1).*"),
                "This could reach a server of somebody else:\n" + file);
        return file.replace(DOCUMENTED_SERVER, server);
    }

    private static long token(String output) throws IOException {
        String words = new Page(GETTING_STARTED).find("It prints `(.*?)` and a number");
        return Pattern.compile(Pattern.quote(words) + " (\\d+)")
                .matcher(output)
                .results()
                .map(match -> Long.parseLong(match.group(1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No " + words + " in:\n" + output));
    }
}
