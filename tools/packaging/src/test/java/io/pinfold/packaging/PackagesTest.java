package io.pinfold.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.client.PinfoldClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Installs the packages below an empty directory, and runs what is in them without Maven. */
@Tag("long")
@Timeout(180)
class PackagesTest {
    @TempDir
    private Path dir;

    private final List<Process> processes = new ArrayList<>();

    /** Whoever calls Maven here finds a program that leaves a trace. */
    @BeforeEach
    void hideMaven() throws IOException {
        Path maven = Files.createDirectories(dir.resolve("path")).resolve("mvn");
        Files.writeString(maven, "#!/bin/sh\ntouch " + dir.resolve("maven-was-called") + "\nexit 1\n");
        Files.setPosixFilePermissions(maven, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.destroy();
        }
        for (Process process : processes) {
            assertTrue(process.waitFor(2, TimeUnit.MINUTES), "A server does not stop");
        }
        assertFalse(Files.exists(dir.resolve("maven-was-called")), "The package needs Maven");
    }

    @Test
    @Timeout(1200)
    void archiveRunsWhereItIsUnpacked() throws Exception {
        run("tar", "xzf", built(".tar.gz").toString(), "-C", dir.toString());
        Path home;
        try (Stream<Path> found = Files.list(dir)) {
            home = found.filter(path -> path.getFileName().toString().startsWith("pinfold-"))
                    .findFirst()
                    .orElseThrow();
        }

        String servers =
                serve(home.resolve("bin/pinfold").toString(), "server", "--port", "0", "--data", dir + "/data");

        assertKeepsAValue(servers, servers);
        assertHealthCheckOfTheImageNeedsOnly(servers);
        // The launcher builds the archive in the background at a low priority, so it gets little CPU time in CI.
        await().atMost(Duration.ofMinutes(15)).until(() -> hasClasses(home.resolve("lib")));
        assertTrue(Files.exists(home.resolve("README.txt")));
        run(home.resolve("bin/pinfold").toString(), "--help");
        assertFalse(Files.readString(dir.resolve("output")).contains("  sim "));
        assertTrue(Files.exists(home.resolve("licenses/README.txt")));
        assertTrue(Files.exists(home.resolve("lib/native/AmazonCorrettoCryptoProvider-linux-x86_64.jar")));
        assertTrue(Files.exists(home.resolve("lib/native/AmazonCorrettoCryptoProvider-linux-aarch_64.jar")));
        assertTrue(Files.readString(home.resolve("bin/pinfold.cmd")).startsWith("@echo off\r\n"));
        run(home.resolve("bin/pinfold").toString(), "sample", "fenced-table"); // needs h2.jar
    }

    @Test
    void debianPackageFollowsThePolicy() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/lintian")), "There is no lintian here");

        run("lintian", "--fail-on", "error", built(".deb").toString());

        run("dpkg-deb", "--field", built(".deb").toString());
        assertFalse(Files.readString(dir.resolve("output")).contains("${"), "A placeholder was not replaced");
    }

    @Test
    void jarHasOnlyTheLibrariesThatItsLicenceFileLists() throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of("../cli/target/pinfold.jar"));
                Stream<Path> files = Files.walk(jar.getPath("/"))) {
            Path licences = jar.getPath("/META-INF/licenses");
            String index = Files.readString(licences.resolve("README.txt"));
            List<String> listed = Pattern.compile("\\(([\\w.]+)\\), https")
                    .matcher(index)
                    .results()
                    .map(library -> '/' + library.group(1).replace('.', '/') + '/')
                    .filter(prefix -> !prefix.equals("/org/h2/")) // it has a jar of its own
                    .toList();

            assertEquals(
                    List.of(),
                    files.map(Path::toString)
                            .filter(name -> name.endsWith(".class") && !name.startsWith("/io/pinfold/"))
                            .filter(name -> !name.startsWith("/com/example/apps/")) // our sample applications
                            .filter(name ->
                                    name.contains("telnet") || listed.stream().noneMatch(name::contains))
                            .toList());
            Pattern.compile("\\S+\\.txt")
                    .matcher(index)
                    .results()
                    .forEach(text -> assertTrue(Files.exists(licences.resolve(text.group())), text.group()));
        }
    }

    @Test
    void debianPackageRunsAnEnsemble() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg")), "There is no dpkg here");
        assumeTrue(System.getProperty("user.name").equals("root"), "Only root can install a package");
        Path root = install();
        String unit = Files.readString(root.resolve("usr/lib/systemd/system/pinfold.service"));
        String command = unit.replaceAll("(?s).*\nExecStart=(\\S+) server /etc/pinfold/zoo.cfg\n.*", "$1");
        assertTrue(Files.isExecutable(root.resolve(command.substring(1))), command);
        assertTrue(Files.readString(root.resolve("etc/passwd")).contains("\npinfold:"));
        assertTrue(hasClasses(root.resolve("usr/share/pinfold/lib")));

        List<Process> started = new ArrayList<>();
        for (int member = 1; member <= 3; member++) {
            started.add(start(
                    root.resolve("usr/bin/pinfold").toString(),
                    "server",
                    configuration(root, member).toString()));
        }
        List<String> servers = new ArrayList<>();
        for (Process process : started) {
            servers.add(address(process));
        }

        assertKeepsAValue(servers.get(0), servers.get(2));
    }

    @Test
    void removedPackageLeavesTheData() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg")), "There is no dpkg here");
        assumeTrue(System.getProperty("user.name").equals("root"), "Only root can install a package");
        Path root = install();
        Path data = Files.writeString(root.resolve("var/lib/pinfold/myid"), "1");

        dpkg(root, "--purge", "pinfold");

        assertFalse(Files.exists(root.resolve("usr/share/pinfold")));
        assertFalse(Files.exists(root.resolve("etc/pinfold/zoo.cfg")));
        assertEquals("1", Files.readString(data));
    }

    /** {@return a directory that holds what an installation changes in the root directory} */
    private Path install() throws Exception {
        Path root = dir.resolve("root");
        for (String needed : List.of("etc", "var/lib/dpkg/info", "var/lib/dpkg/updates", "var/lib/dpkg/triggers")) {
            Files.createDirectories(root.resolve(needed));
        }
        for (String empty : List.of("etc/group", "etc/shadow", "etc/gshadow", "var/lib/dpkg/status")) {
            Files.createFile(root.resolve(empty));
        }
        Files.writeString(root.resolve("etc/passwd"), "root:x:0:0::/root:/bin/sh\n");
        dpkg(root, "--install", built(".deb").toString());
        return root;
    }

    private void dpkg(Path root, String... arguments) throws Exception {
        run(Stream.concat(
                        Stream.of("dpkg", "--root=" + root, "--force-script-chrootless", "--force-depends"),
                        Stream.of(arguments))
                .toArray(String[]::new));
    }

    /** {@return the installed configuration for one of three members on this machine} */
    private Path configuration(Path root, int member) throws IOException {
        Path data = Files.createDirectories(dir.resolve("member" + member));
        Files.writeString(data.resolve("myid"), member + "\n");
        String text = Files.readString(root.resolve("etc/pinfold/zoo.cfg"))
                .replace("\n#pinfold", "\npinfold")
                .replace("\n#server", "\nserver")
                .replace("/var/lib/pinfold", data.toString())
                .replace("clientPort=2181", "clientPort=0")
                .replace("serverPort=8080", "serverPort=0")
                .replace("one.example", "127.0.1.1") // each has a loopback address of its own, so all use the same port
                .replace("two.example", "127.0.1.2")
                .replace("three.example", "127.0.1.3");
        return Files.writeString(dir.resolve("member" + member + ".cfg"), text);
    }

    /** Java keeps the classes as it needs them in memory, so that the next start is fast. */
    private static boolean hasClasses(Path lib) throws IOException {
        try (Stream<Path> files = Files.list(lib)) {
            return files.anyMatch(file -> file.getFileName().toString().matches("pinfold-.*\\.jsa")
                    && file.toFile().length() > 1 << 20);
        }
    }

    private void assertHealthCheckOfTheImageNeedsOnly(String clientAddress) throws Exception {
        ImageRoot image = new ImageRoot(dir.resolve("image"));
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            int closed = notListening.getLocalPort();
            String ports = "admin.serverPort=" + closed + " clientPort=";

            image.set("ZOO_CFG_EXTRA", ports + clientAddress.substring(clientAddress.indexOf(':') + 1))
                    .start();
            await().until(() -> image.run("healthcheck").exitCode() == 0);
            image.set("ZOO_CFG_EXTRA", ports + closed).start();
            assertEquals(1, image.run("healthcheck").exitCode());
        }
    }

    private static void assertKeepsAValue(String writeTo, String readFrom) {
        try (PinfoldClient writer = PinfoldClient.connect(writeTo);
                PinfoldClient reader = PinfoldClient.connect(readFrom)) {
            writer.create("/packaged", "yes".getBytes(UTF_8));
            reader.sync("/");
            assertArrayEquals("yes".getBytes(UTF_8), reader.get("/packaged").data());
        }
    }

    private static Path built(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("No " + suffix + " in target: build with -P packages"))
                    .toAbsolutePath();
        }
    }

    private String serve(String... command) throws IOException {
        return address(start(command));
    }

    private Process start(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().merge("PATH", dir.resolve("path").toString(), (path, first) -> first + ":" + path);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    /** {@return where a server serves, which it says first} */
    private static String address(Process server) throws IOException {
        BufferedReader output = new BufferedReader(new InputStreamReader(server.getInputStream(), UTF_8));
        String line = output.readLine();
        assertTrue(line != null && line.startsWith("pinfold: serving clients on "), "The server said " + line);
        return line.substring(line.lastIndexOf(' ') + 1);
    }

    private void run(String... command) throws Exception {
        Path output = dir.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertTrue(process.waitFor(2, TimeUnit.MINUTES), String.join(" ", command));
        assertEquals(0, process.exitValue(), () -> {
            try {
                return Files.readString(output);
            } catch (IOException e) {
                return e.toString();
            }
        });
    }
}
