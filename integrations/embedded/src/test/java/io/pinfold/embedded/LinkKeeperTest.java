package io.pinfold.embedded;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The shared directory names a, b and c, and is lost. */
@Tag("slow")
@Timeout(120)
class LinkKeeperTest {
    private static final List<InstanceAddress> MEMBERS = addresses("a", "b", "c");

    private final List<LinkKeeper> keepers = new ArrayList<>();

    @TempDir
    private Path directory;

    private Path shared;

    @BeforeEach
    void link() throws IOException {
        shared = directory.resolve("shared");
        new SharedDirectory(shared, MEMBERS.get(0)).restore(MEMBERS);
    }

    @AfterEach
    void stop() {
        keepers.forEach(LinkKeeper::close);
    }

    @Test
    void runningMemberRestoresAllLinksBeforeANewInstanceRegisters() throws Exception {
        run("b");

        lose();

        assertEquals(new Places(MEMBERS, 0), keeper("new").find(3));
    }

    @Test
    void runningClientRestoresAllLinks() throws Exception {
        run("client");

        lose();

        awaitLinks(MEMBERS);
    }

    @Test
    void restartedClientFindsTheMembersWhileNoInstanceRuns() throws Exception {
        run("client").close();

        lose();

        assertEquals(new Places(MEMBERS, 0), keeper("client").find(3));
    }

    @Test
    void restartedClientRestoresTheOtherLinksAfterANewInstanceHasRegistered() throws Exception {
        run("client").close();
        lose();
        Files.createDirectories(shared);
        new SharedDirectory(shared, InstanceAddress.parse("new")).restore(addresses("new"));

        assertEquals(new Places(addresses("new", "b", "c"), 0), keeper("client").find(3));
    }

    @Test
    void restartedMemberKeepsItsServerIdWhileNoInstanceRuns() throws Exception {
        run("c").close();

        lose();

        assertEquals(new Places(MEMBERS, 3), keeper("c").find(3));
    }

    @Test
    void deletedLinkOfAStoppedMemberGoesToItsReplacement() throws Exception {
        run("a");
        run("client").close();
        Files.delete(shared.resolve("member-2"));

        List<InstanceAddress> replaced = addresses("a", "client", "c");
        assertEquals(new Places(replaced, 2), keeper("client").find(3));

        await().atMost(Instances.TIMEOUT)
                .until(() -> Files.readString(directory.resolve("a/embedded-members"))
                        .contains("client"));
        lose();
        awaitLinks(replaced);
    }

    @Test
    void damagedCopyIsNotTakenForANewEnsemble() throws Exception {
        run("client").close();
        Files.writeString(directory.resolve("client/embedded-members"), "a:x\n");

        lose();

        String message =
                assertThrows(IOException.class, () -> keeper("client").find(3)).getMessage();
        assertTrue(message.contains("embedded-members is damaged"), message);
    }

    @Test
    void instanceThatStartsAfterTheLossFoundsNoSecondEnsemble() throws Exception {
        lose();
        try (EmbeddedEnsemble member = start("member")) {
            Files.move(shared, directory.resolve("lost-again"));

            try (EmbeddedEnsemble next = start("next")) {
                assertEquals(0, next.memberId());
                assertEquals(member.connectString(), next.connectString());
            }
        }
    }

    private EmbeddedEnsemble start(String name) throws Exception {
        return EmbeddedEnsemble.builder()
                .members(1)
                .sharedDirectory(shared)
                .self("127.0.0.1:" + ServerProcess.freePort() + ":" + ServerProcess.freePort())
                .dataDir(directory.resolve(name))
                .start();
    }

    private LinkKeeper keeper(String host) {
        LinkKeeper keeper = new LinkKeeper(shared, InstanceAddress.parse(host), directory.resolve(host));
        keepers.add(keeper);
        return keeper;
    }

    private LinkKeeper run(String host) throws Exception {
        LinkKeeper keeper = keeper(host);
        keeper.maintain(keeper.find(3));
        return keeper;
    }

    private void lose() throws IOException {
        Files.move(shared, directory.resolve("lost"));
    }

    private void awaitLinks(List<InstanceAddress> expected) {
        SharedDirectory links = new SharedDirectory(shared, MEMBERS.get(0));
        await().atMost(Instances.TIMEOUT)
                .untilAsserted(() ->
                        assertEquals(expected, List.copyOf(links.members(3).values())));
    }

    private static List<InstanceAddress> addresses(String... hosts) {
        return Stream.of(hosts).map(InstanceAddress::parse).toList();
    }
}
