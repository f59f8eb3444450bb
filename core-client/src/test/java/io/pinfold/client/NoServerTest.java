package io.pinfold.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A first program that waits for a server that does not run, and has no logger. */
@Tag("slow")
class NoServerTest {
    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    /** The program, with the address of the server. */
    static final class Program {
        public static void main(String[] arguments) throws InterruptedException {
            PinfoldClient.connect(arguments[0]);
            Thread.currentThread().join();
        }
    }

    @Test
    @Timeout(60)
    void programLearnsThatNoServerAnswers() throws IOException {
        String address;
        try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + closed.getLocalPort();
        }
        String withoutLogger = Arrays.stream(CLASS_PATH.split(File.pathSeparator))
                .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("logback"))
                .collect(Collectors.joining(File.pathSeparator));
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        withoutLogger,
                        Program.class.getName(),
                        address)
                .redirectErrorStream(true)
                .start();
        try (BufferedReader said = program.inputReader(StandardCharsets.UTF_8)) {
            String line = said.readLine();
            while (line != null && !line.startsWith("Pinfold: ")) {
                assertTrue(line.startsWith("SLF4J"), line);
                line = said.readLine();
            }
            assertEquals(
                    "Pinfold: no server has answered since the client began to connect: " + address
                            + " (Connection refused). The client keeps trying.",
                    line);
        } finally {
            program.destroyForcibly();
        }
    }
}
