package io.pinfold.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** The build hides what tests log, except for the tests that fail. */
@Tag("slow")
class FailedTestLogTest {
    private static final String IN_CHILD = "pinfold.test.child";

    @Test
    void consoleShowsTheEndOfAFailedTestsLogAndNothingOfAPassedOne() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        Process child = new ProcessBuilder(java, "-D" + IN_CHILD + "=true", "-cp", classPath, Examples.class.getName())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();

        String console = new String(child.getErrorStream().readAllBytes(), UTF_8);

        assertEquals(0, child.waitFor(), console);
        assertTrue(console.contains("[method:fails()]"), console);
        assertTrue(console.contains("last line"), console);
        assertFalse(console.contains("first line"), "the log is cut at its beginning");
        assertFalse(console.contains("all is well"), console);
    }

    @EnabledIfSystemProperty(named = IN_CHILD, matches = "true")
    static class Examples {
        public static void main(String[] args) {
            LauncherFactory.create()
                    .execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(selectClass(Examples.class))
                            .build());
        }

        @Test
        void passes() {
            System.out.println("all is well");
        }

        @Test
        void fails() {
            System.out.println("first line\n" + "a line in between\n".repeat(5_000) + "last line");
            fail("on purpose");
        }
    }
}
