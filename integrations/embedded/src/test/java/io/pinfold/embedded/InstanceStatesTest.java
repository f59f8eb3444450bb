package io.pinfold.embedded;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goes through the rows of the table in {@code docs/embedded.md} with real processes. */
@Tag("long")
@Timeout(600)
class InstanceStatesTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final List<String> addresses = IntStream.range(0, 5)
            .mapToObj(number -> "127.0.0.1:" + ServerProcess.freePort() + ":" + ServerProcess.freePort())
            .toList();
    private final String list = String.join(",", addresses.subList(0, 3));
    private final List<ServerProcess> running = new ArrayList<>();

    static List<String> states() throws IOException {
        String manual = Files.readString(Path.of("../../docs/embedded.md"));
        List<String> states = manual.substring(manual.indexOf("| State of the instance |"))
                .lines()
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.split(" *\\| *", -1)[1])
                .toList();
        assertEquals(6, states.size(), "states of the manual");
        return states;
    }

    @AfterEach
    void stop() {
        running.forEach(ServerProcess::close);
    }

    @ParameterizedTest
    @MethodSource("states")
    @ValueSource(
            strings = {
                "It is a member, and another member is down",
                "It is not a member, and a member is down",
                "An instance is listed twice",
                "Several members are on its machine, and `self` is not set"
            })
    void instanceDoesWhatTheManualSays(String state) throws Exception {
        String shared = directory.resolve("shared").toString();
        switch (state) {
            case "It is a member" -> assertSays(startMembers(list).get(2), "member 3");
            case "It is a member, and another member is down" -> memberIsNotReadyWhileAnotherOneIsMissing();
            case "It is not a member" -> {
                startMembers(list);
                ServerProcess client = start(list, addresses.get(3));
                assertSays(client, "member 0");
                assertSays(client, "\nready");
            }
            case "It is not a member, and a member is down" -> clientIsNotReadyWhileAMemberIsMissing();
            case "No instance finds itself in the list" -> {
                ServerProcess one = start(list, addresses.get(3));
                ServerProcess another = start(list, addresses.get(4));
                assertSays(one, "not ready: this instance is not a member, and the members [" + addresses.get(0));
                assertSays(another, "not ready: this instance is not a member, and the members [" + addresses.get(0));
            }
            case "An instance is listed twice" ->
                assertSays(
                        start(addresses.get(0) + "," + list, addresses.get(0)), "refused: An instance is listed twice");
            case "Several members are on its machine, and `self` is not set" ->
                assertSays(start(list, ""), "refused: Several of ");
            case "It has a new address and an empty disk, and the shared directory has the old address" -> {
                startMembers(shared).get(0).stop();
                assertSays(start(shared, addresses.get(3)), "not ready: this instance is not a member");
            }
            case "It has a new address and its data, and the shared directory has the old address" -> {
                startMembers(shared).get(0).stop();
                Files.move(dataDir(addresses.get(0)), dataDir(addresses.get(3)));
                assertSays(start(shared, addresses.get(3)), "refused: " + dataDir(addresses.get(3)));
            }
            case "It receives SIGTERM while it waits for other instances" -> {
                ServerProcess waiting = start(shared, addresses.get(0));
                Path link = Path.of(shared, "member-1");
                await().atMost(SOON).until(() -> Files.exists(link, LinkOption.NOFOLLOW_LINKS));
                waiting.stop();
                assertFalse(Files.exists(link, LinkOption.NOFOLLOW_LINKS));
            }
            default -> throw new AssertionError("The manual has a new state: " + state);
        }
    }

    private void memberIsNotReadyWhileAnotherOneIsMissing() {
        List<ServerProcess> members = startMembers(list);
        members.get(1).stop();
        members.get(0).restart();
        assertSays(members.get(0), "not ready: ");
        members.get(1).restart();
        assertSays(members.get(0), "\nready");
    }

    private void clientIsNotReadyWhileAMemberIsMissing() {
        List<ServerProcess> members = startMembers(list);
        members.get(1).stop();
        ServerProcess client = start(list, addresses.get(3));
        assertSays(
                client, "not ready: this instance is not a member, and the members [" + addresses.get(1) + "] do not");
        members.get(1).restart();
        assertSays(client, "\nready");
    }

    private List<ServerProcess> startMembers(String instances) {
        List<ServerProcess> members = addresses.subList(0, 3).stream()
                .map(self -> start(instances, self))
                .toList();
        members.forEach(member -> assertSays(member, "\nready"));
        return members;
    }

    private ServerProcess start(String instances, String self) {
        ServerProcess started = ServerProcess.start(
                ReadinessMain.class.getName(),
                addresses.get(0),
                instances,
                self,
                dataDir(self).toString());
        running.add(started);
        return started;
    }

    private Path dataDir(String self) {
        return directory.resolve("data-" + self.replace(':', '-'));
    }

    private static void assertSays(ServerProcess instance, String words) {
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertTrue(instance.output().contains(words), () -> words + " is not in " + instance.output()));
    }
}
