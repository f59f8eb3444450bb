package io.pinfold.watchdog;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Sessions of ten minutes, which end at once. See also {@link WatchdogStatesTest}. */
@EnabledOnOs(OS.LINUX)
class WatchdogTest {
    @TempDir
    private Path dir;

    private Machine machine;

    @BeforeEach
    void start() throws IOException {
        machine = new Machine(dir);
    }

    @AfterEach
    void stop() throws Exception {
        machine.close();
    }

    @Test
    @Tag("slow")
    void sessionOfAKilledProcessEndsAtOnce() throws Exception {
        machine.watch();
        Process process = machine.launch("/application");

        process.destroyForcibly();

        machine.awaitEnd("/application");
        await().atMost(Machine.SOON).until(() -> machine.files().isEmpty());
    }

    /** It may read and copy all files, and watch itself. */
    @Test
    @Tag("slow")
    void sessionOfALivingProcessStays() throws Exception {
        try (PinfoldClient registered = machine.settings().build()) {
            registered.awaitConnected(Machine.SOON);
            machine.watch();
            Watchdog.register(registered, machine.sessions);
            registered.create("/own", null, CreateMode.EPHEMERAL);
            for (Path file : machine.files()) {
                Files.copy(file, machine.sessions.resolve("copy.session"));
            }

            machine.awaitChecks();

            assertTrue(machine.has("/own"));
        }
    }

    @Test
    @Tag("long")
    void sessionOfAProcessThatTookOverTheFileOfAnotherOneStays() throws Exception {
        machine.watch();
        Process former = machine.launch("/former", "shop.session");
        machine.awaitChecks();
        machine.launch("/next", "shop.session");

        former.destroyForcibly().waitFor();
        machine.awaitChecks();

        assertTrue(machine.has("/next"));
    }

    @Test
    @Tag("long")
    void filesOfOtherSystemsAndOtherFilesAreLeftAlone() throws Exception {
        machine.launch("/application", "other.session").destroyForcibly().waitFor();
        Path file = machine.sessions.resolve("other.session");
        Files.writeString(file, Files.readString(file).replaceFirst("\\S+\\s*$", "other-system/pid:[1]\n"));
        Path noText = Files.write(machine.sessions.resolve("bytes.session"), new byte[] {(byte) 0xff, 'x'});

        machine.watch();
        machine.launch("/second").destroyForcibly();
        machine.awaitEnd("/second");

        machine.awaitProblem(file + " alone: its process belongs to another system or container");
        machine.awaitProblem(noText + " alone: its content is malformed");
        await().atMost(Machine.SOON).until(() -> machine.files().size() == 2);
        assertTrue(machine.has("/application"));
    }

    @Test
    @Tag("slow")
    void watchdogWatchesOnWhenItsProblemsCannotBeTold() throws Exception {
        Path other = Files.createFile(machine.sessions.resolve("other.session"));
        CompletableFuture<String> told = new CompletableFuture<>();
        try (Watchdog watchdog = Watchdog.start(machine.sessions, machine::settings, problem -> {
            told.complete(problem);
            throw new IllegalStateException("the output is closed");
        })) {
            assertTrue(told.join().contains(other.toString()));

            machine.launch("/application").destroyForcibly();

            machine.awaitEnd("/application");
        }
    }

    /** The first version ends the sessions of living processes that it cannot see, and reads only lines of this form. */
    @Test
    @Tag("slow")
    void firstVersionIgnoresFilesWithALock() throws Exception {
        machine.launch("/application");

        String line = Files.readString(machine.files().get(0));

        assertFalse(
                line.matches("([0-9a-f]{1,16}) ([0-9a-f]{32}) ([0-9]{1,10}) ([0-9]{1,10}) ([0-9]{1,18}) (\\S+)\\s*"),
                line);
    }

    /** Written by the first version, with another password. */
    @Test
    void fileOfTheFirstVersionIsRead() {
        String line = "1d4e4085bed6bb8 00112233445566778899aabbccddeeff 40000 23156 46110"
                + " 9f3c1c9e-6a4b-4a55-8c59-0f7c2b1f9f10/pid:[4026531836]\n";

        SessionRecord session = SessionRecord.read(line);

        assertEquals(line, session == null ? "" : session.toLine());
        assertEquals(session, SessionRecord.read("\uFEFF" + line.replace("\n", " \r\n")));
    }

    @Test
    void closedClientLeavesNoFiles() throws IOException {
        try (PinfoldClient registered = machine.settings().build()) {
            Watchdog.register(registered, machine.sessions);
            registered.awaitConnected(Machine.SOON);
            machine.awaitRegistration();
            assertEquals(1, machine.files().size());
        }

        await().atMost(Machine.SOON).until(() -> machine.files().isEmpty());
    }

    /** No user can create files in this one, not even root. */
    @Test
    void applicationLearnsThatItCannotRegister() {
        try (PinfoldClient client = machine.settings().build()) {
            assertThrows(IOException.class, () -> Watchdog.register(client, Path.of("/proc/self")));
        }
    }

    @Test
    void directoryToWhichAllMayWriteIsRefused() throws IOException {
        Files.setPosixFilePermissions(machine.sessions, PosixFilePermissions.fromString("rwxrwxrwx"));

        IOException refused = assertThrows(IOException.class, machine::watch);

        assertTrue(refused.getMessage().contains(machine.sessions.toString()), refused.getMessage());
    }
}
