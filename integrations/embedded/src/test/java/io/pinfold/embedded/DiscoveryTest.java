package io.pinfold.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ConfigException;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.ServerProcess;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class DiscoveryTest {
    @Test
    void addressHasUsualPortsUnlessItNamesOthers() {
        assertEquals(new InstanceAddress("app-1", 2181, 2888), InstanceAddress.parse("app-1"));
        assertEquals(new InstanceAddress("::1", 21, 28), InstanceAddress.parse("[::1]:21:28"));
        assertEquals("[::1]:21:28", InstanceAddress.parse("[::1]:21:28").toString());
        for (String wrong : List.of("", "a b", "app:x", "app:1:2:3", "::1", "app:70000", "http://app", "app:0")) {
            assertThrows(ConfigException.class, () -> InstanceAddress.parse(wrong), wrong);
        }
    }

    @Test
    void instanceThatIsNotAmongTheFirstIsNoMember() throws Exception {
        List<InstanceAddress> list =
                Stream.of("a", "b", "c", "d").map(InstanceAddress::parse).toList();

        assertEquals(2, new ListedInstances(list, list.get(1)).find(3).own());
        assertEquals(0, new ListedInstances(list, list.get(3)).find(3).own());
        assertEquals(
                1, new ListedInstances(list, InstanceAddress.parse("A")).find(3).own());
        assertThrows(ConfigException.class, () -> new ListedInstances(list, list.get(0)).find(5));
    }

    @Test
    void hostsWithTheLowestNumbersAreMembers() {
        Places third = new NumberedHosts("shop.prod.svc", InstanceAddress.parse("shop-2")).find(3);
        assertEquals(3, third.own());
        assertEquals(
                "shop-0.shop.prod.svc:2181,shop-1.shop.prod.svc:2181,shop-2.shop.prod.svc:2181", third.connectString());
        assertEquals(
                0,
                new NumberedHosts("shop.prod.svc", InstanceAddress.parse("shop-10.shop.prod.svc"))
                        .find(3)
                        .own());
        assertThrows(ConfigException.class, () -> new NumberedHosts("shop", InstanceAddress.parse("shop")).find(3));
    }

    @Test
    void instancesThatComeFirstRemainTheMembersOfASharedDirectory(@TempDir Path directory) throws Exception {
        List<InstanceAddress> instances = IntStream.range(0, 8)
                .mapToObj(number -> InstanceAddress.parse("app-" + number))
                .toList();

        List<Places> found = findAll(directory, instances);

        List<InstanceAddress> members = found.get(0).members();
        assertEquals(3, members.stream().distinct().count());
        for (int i = 0; i < 8; i++) {
            assertEquals(members, found.get(i).members());
            assertEquals(members.indexOf(instances.get(i)) + 1, found.get(i).own());
        }
        assertEquals(found, findAll(directory, instances), "after a restart");

        Files.delete(directory.resolve("member-2"));
        InstanceAddress next = InstanceAddress.parse("app-9");
        assertEquals(2, new SharedDirectory(directory, next).find(3).own());
        assertEquals(0, new SharedDirectory(directory, members.get(1)).find(3).own());
    }

    @Test
    @Tag("slow")
    void instanceThatDoesNotStartLeavesItsPlaceInASharedDirectory(@TempDir Path directory) throws Exception {
        Path shared = directory.resolve("shared");
        EmbeddedEnsemble.Builder first = EmbeddedEnsemble.builder()
                .sharedDirectory(shared)
                .self("127.0.0.1:" + ServerProcess.freePort() + ":" + ServerProcess.freePort())
                .dataDir(Files.createFile(directory.resolve("file")));
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, first::start, "while it waits for others");
        assertEquals(List.of(), links(shared));

        assertThrows(IOException.class, first.members(1)::start, "its data directory is a file");
        assertEquals(List.of(), links(shared));
        first.dataDir(directory.resolve("data")).peerSecretFile(directory.resolve("missing"));
        assertThrows(ConfigException.class, first::start, "its secret is missing");
        assertEquals(List.of(), links(shared));

        Places next = new SharedDirectory(shared, InstanceAddress.parse("app-2")).find(1);
        assertEquals(1, next.own());
        assertEquals(
                0,
                new SharedDirectory(shared, InstanceAddress.parse("app-3"))
                        .find(1)
                        .own());
    }

    /** The data belong to a number. With another one the next start would be refused. */
    @Test
    @Tag("slow")
    void instanceWhoseStartFailsWithDataKeepsItsPlaceInASharedDirectory(@TempDir Path directory) throws Exception {
        Path shared = directory.resolve("shared");
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            EmbeddedEnsemble.Builder member = EmbeddedEnsemble.builder()
                    .members(1)
                    .sharedDirectory(shared)
                    .self("127.0.0.1:" + other.getLocalPort() + ":" + ServerProcess.freePort())
                    .dataDir(directory.resolve("data"));
            assertThrows(IOException.class, member::start, "another program uses its port");
        }
        assertEquals(List.of(shared.resolve("member-1")), links(shared));
    }

    /** As a client it would be ready, and a rolling deployment would go on until there is no member left. */
    @Test
    @Tag("slow")
    void memberWhoseAddressChangedDoesNotBecomeAClient(@TempDir Path directory) throws Exception {
        Path shared = directory.resolve("shared");
        String former = "127.0.0.1:" + ServerProcess.freePort() + ":" + ServerProcess.freePort();
        String current = "127.0.0.1:" + ServerProcess.freePort() + ":" + ServerProcess.freePort();
        EmbeddedEnsemble.Builder member =
                EmbeddedEnsemble.builder().members(1).sharedDirectory(shared).dataDir(directory.resolve("data"));
        member.self(former).start().close();

        String refusal =
                assertThrows(ConfigException.class, member.self(current)::start).getMessage();
        assertTrue(refusal.contains("link its member to the new one"), refusal);

        Files.delete(shared.resolve("member-1"));
        Files.createSymbolicLink(shared.resolve("member-1"), Path.of(current));
        try (EmbeddedEnsemble moved = member.start()) {
            assertEquals(1, moved.memberId());
        }
    }

    @Test
    void moreMembersOfASharedDirectoryAreLinkedByHand(@TempDir Path directory) throws Exception {
        InstanceAddress first = InstanceAddress.parse("app-1");
        for (int number = 1; number <= 3; number++) {
            Files.createSymbolicLink(directory.resolve("member-" + number), Path.of("app-" + number));
        }
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, () -> new SharedDirectory(directory, first).find(5), "it waits");

        Files.createSymbolicLink(directory.resolve("member-4"), Path.of("app-4"));
        Files.createSymbolicLink(directory.resolve("member-5"), Path.of("app-5"));
        assertEquals(1, new SharedDirectory(directory, first).find(5).own());
    }

    private static List<Path> links(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static List<Places> findAll(Path directory, List<InstanceAddress> instances) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Callable<Places>> searches = new ArrayList<>();
            instances.forEach(self -> searches.add(() -> new SharedDirectory(directory, self).find(3)));
            List<Places> found = new ArrayList<>();
            for (Future<Places> each : threads.invokeAll(searches)) {
                found.add(each.get());
            }
            return found;
        } finally {
            threads.shutdownNow();
        }
    }

    /** The address is one for documentation. Nothing connects to it or listens there. */
    @Test
    void memberIsNotReachableFromOtherMachinesWithoutTlsOrASecret(@TempDir Path directory) throws Exception {
        Places places = new Places(List.of(InstanceAddress.parse("192.0.2.1")), 1);
        MemberOptions options = new MemberOptions();
        options.dataDir = directory;
        assertTrue(refusal(options, places).contains("call tls(config), or allowPlaintext(true) and peerSecretFile"));

        options.plaintext = true;
        assertTrue(refusal(options, places).contains("could impersonate a member"));

        options.peerSecretFile = Files.writeString(directory.resolve("secret"), "sixteen characters");
        Files.setPosixFilePermissions(
                options.peerSecretFile, java.nio.file.attribute.PosixFilePermissions.fromString("rw-------"));
        assertEquals("/192.0.2.1", options.config(places).clientAddress().toString());
    }

    /** Debian writes the name of the machine with 127.0.1.1 into {@code /etc/hosts}. The other address is one for documentation. */
    @Test
    void memberWhoseOwnNameIsALoopbackAddressListensToOtherMachines(@TempDir Path directory) throws Exception {
        Places places = new Places(List.of(InstanceAddress.parse("127.0.1.1"), InstanceAddress.parse("192.0.2.1")), 1);
        MemberOptions options = new MemberOptions();
        options.dataDir = directory;
        assertTrue(refusal(options, places).contains("Other hosts could eavesdrop"));

        options.tls = TlsConfig.defaults().withIdentity(directory.resolve("cert.pem"), directory.resolve("key.pem"));
        ServerConfig config = options.config(places);
        assertTrue(config.clientAddress().isAnyLocalAddress());
        assertTrue(config.peersOnAllAddresses());
    }

    private static String refusal(MemberOptions options, Places places) {
        return assertThrows(ConfigException.class, () -> options.config(places)).getMessage();
    }
}
