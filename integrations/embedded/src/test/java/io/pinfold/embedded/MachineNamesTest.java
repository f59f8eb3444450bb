package io.pinfold.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Instances on a machine whose only source of names is a file, which JVMs read instead of asking the DNS. */
@Timeout(180)
class MachineNamesTest {
    @TempDir
    Path directory;

    /** Prints the number of the member that it is; or, with a shared directory as argument, why it does not start. */
    static final class Instance {
        public static void main(String[] arguments) throws Exception {
            if (arguments.length == 0) {
                List<InstanceAddress> instances = List.of(
                        InstanceAddress.parse("orders-a"),
                        InstanceAddress.parse("orders-b"),
                        InstanceAddress.parse("orders-c"));
                System.out.println(
                        "member " + new ListedInstances(instances, null).find(3).own());
                return;
            }
            Thread.currentThread().interrupt(); // it does not wait for others
            try {
                EmbeddedEnsemble.builder()
                        .sharedDirectory(Path.of(arguments[0]))
                        .dataDir(Path.of(arguments[0], "data"))
                        .start();
            } catch (Exception e) {
                System.out.println(e);
            }
        }
    }

    @Test
    @Tag("slow")
    void memberWaitsForTheNamesOfTheListInsteadOfBeingAClient() throws Exception {
        Path names = Files.createFile(directory.resolve("hosts"));
        Process instance = start(names);
        try (BufferedReader output = instance.inputReader()) {
            String waiting = output.readLine();
            assertTrue(waiting.contains("hosts-unknown"), waiting);
            Files.writeString(names, "127.0.0.1 orders-b\n");
            assertEquals("member 2", output.readLine());
        } finally {
            instance.destroyForcibly();
        }
    }

    @Test
    @Tag("slow")
    void instanceDoesNotRegisterAsLocalhostInASharedDirectory() throws Exception {
        Path shared = Files.createDirectory(directory.resolve("shared"));
        Process instance = start(Files.createFile(directory.resolve("hosts")), shared.toString());
        try (BufferedReader output = instance.inputReader()) {
            String refusal = output.readLine();
            assertTrue(refusal.contains("call self(address)"), refusal);
        } finally {
            instance.destroyForcibly();
        }
    }

    private static Process start(Path names, String... arguments) throws IOException {
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + names,
                "-Dsun.net.inetaddr.negative.ttl=0",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                Instance.class.getName());
        java.command().addAll(List.of(arguments));
        java.environment().remove("HOSTNAME");
        return java.redirectErrorStream(true).start();
    }
}
