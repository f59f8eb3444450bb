package io.pinfold.packaging;

import static io.pinfold.packaging.Sandbox.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster of the tests does no harm on a machine where it cannot start. */
@Tag("extended")
@Tag("containers")
class ClusterTest {
    @TempDir
    private Path dir;

    @Test
    void skippingItDoesNotFailThePart() throws Exception {
        String failingReasons = Files.readString(Sandbox.PROJECT.resolve(".ci/run"))
                .replaceFirst("(?s).*print \\(/(.*?)/ \\? \"unable .*", "$1");
        Predicate<String> failsThePart = Pattern.compile(failingReasons).asPredicate();

        assertTrue(failsThePart.test("There is no kubelet"));
        assertFalse(failsThePart.test(Cluster.UNSUITABLE_MACHINE));
    }

    @Test
    void failedStartIsReportedAndRemoved() throws Exception {
        Cluster.assumeSuitableMachine();
        Path broken = Files.writeString(dir.resolve("containerd"), "#!/bin/sh\necho out of order\n");
        assertTrue(broken.toFile().setExecutable(true));
        ProcessBuilder builder =
                new ProcessBuilder("src/test/cluster/run", Cluster.state(dir).toString());
        builder.environment().put("PATH", dir + ":" + System.getenv("PATH"));
        Process script = builder.redirectErrorStream(true).start();

        String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(1, script.waitFor(), output);
        assertContains("containerd has ended", output);
        assertContains("out of order", output);
        Cluster.assertRemoved(dir, output);
    }
}
