package io.pinfold.rules;

import static io.pinfold.rules.Repository.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a copy of {@code .ci/run} in an empty directory, with stubs for the commands of its parts. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class CiScriptTest {
    @TempDir
    private Path checkout;

    @Test
    void partWithoutTestsFails() throws Exception {
        stub("bin/mvn", "echo BUILD SUCCESS");

        assertRun("slow", 1, "The part slow ran no test");
    }

    @Test
    void partWithAReportPasses() throws Exception {
        // The date makes the report newer than the start of the part, however coarse the file system's clock is.
        stub("bin/mvn", "echo '<testcase name=\"a\" classname=\"B\"/>' >TEST-B.xml; touch -d tomorrow TEST-B.xml");

        assertRun("slow", 0, "1 test runs, 0 of them skipped");
    }

    @Test
    void summaryShowsWhereAKilledTestWaited() throws Exception {
        stub("bin/mvn", """
                case "$*" in *-Dsurefire.timeout=*) ;; *) exit 0 ;; esac
                mkdir -p shop/target/surefire-reports && cd shop/target/surefire-reports
                echo 'Killing self fork JVM. Received SHUTDOWN command from Maven shutdown hook.' >1.dump
                echo '        at app//shop.CartTest.waits(CartTest.java:7)' >>1.dump
                touch -d tomorrow 1.dump
                exit 1""");

        assertRun("slow", 1, "shop/target/surefire-reports/1.dump: shop.CartTest.waits(CartTest.java:7)");
    }

    private void stub(String name, String commands) throws IOException {
        Path file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, "#!/bin/sh\n" + commands + "\n")
                .toFile()
                .setExecutable(true));
    }

    private void assertRun(String part, int exitCode, String text) throws IOException, InterruptedException {
        Path script = Files.createDirectory(checkout.resolve(".ci")).resolve("run");
        Files.copy(ROOT.resolve(".ci/run"), script);
        ProcessBuilder builder = new ProcessBuilder("bash", script.toString(), part).redirectErrorStream(true);
        builder.environment().put("PATH", checkout.resolve("bin") + ":" + System.getenv("PATH"));
        Process process = builder.start();

        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertEquals(exitCode, process.waitFor(), output);
        assertTrue(output.contains(text), output);
    }
}
