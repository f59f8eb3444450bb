package io.pinfold.mistakes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.UserCode;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What a program without a logger writes to standard error. */
class MistakeLogTest {
    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    private static final int BYTES_OF_A_PIPE = 65_536;

    /** Has a listener that keeps failing. */
    static final class Program {
        public static void main(String[] arguments) {
            for (int i = 0; i < 2000; i++) {
                UserCode.run(() -> {
                    throw new IllegalStateException("The listener fails");
                });
            }
        }
    }

    @Test
    void warningsDoNotFillAPipeThatNobodyReads() throws Exception {
        String withoutLogger = Arrays.stream(CLASS_PATH.split(File.pathSeparator))
                .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("logback"))
                .collect(Collectors.joining(File.pathSeparator));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process program = new ProcessBuilder(java, "-cp", withoutLogger, Program.class.getName()).start();

        byte[] output = program.getErrorStream().readAllBytes();

        assertTrue(output.length < BYTES_OF_A_PIPE, output.length + " bytes");
        List<String> lines = new String(output, UTF_8).lines().toList();
        assertEquals(
                "Pinfold: further warnings are suppressed. Add an SLF4J provider to see all of them",
                lines.get(lines.size() - 1));
    }
}
