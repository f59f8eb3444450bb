package io.pinfold.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.CreateMode;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.ServerProcess;
import io.pinfold.testing.scene.LockQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the compatibility policy with server processes of the previous release. */
@Tag("extended")
@Timeout(3600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UpgradeTest {
    private static final String CURRENT = "HEAD";
    private static final String PREVIOUS = "f4f30dfc";

    private static final int SNAP_COUNT = 100;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private record Member(Path directory, String address, String line) {}

    private final Map<Member, Command> running = new HashMap<>();
    private Workstation workstation;
    private Path home;

    @BeforeAll
    void createWorkstation(@TempDir Path directory) throws IOException {
        home = directory;
        workstation = new Workstation(home);
    }

    @AfterEach
    void killServers() {
        running.values().forEach(Command::close);
        running.clear();
    }

    @AfterAll
    void closeWorkstation() throws IOException {
        if (workstation != null) {
            workstation.close();
        }
    }

    /** There are no peers that could replace what the new server fails to read. */
    @Test
    void serverOpensTheDataOfThePreviousReleaseAfterAKill() throws Exception {
        Path current = jarOf(CURRENT);
        Member server = configure(1).get(0);
        start(server, jarOf(PREVIOUS));
        try (PinfoldClient owner = connect(List.of(server))) {
            owner.create("/data", new byte[0]);
            owner.create("/data/ephemeral", new byte[0], CreateMode.EPHEMERAL);
            Map<String, String> written = write(server);
            Awaitility.await().until(() -> hasSnapshot(server));

            running.get(server).close();
            start(server, current);

            assertEquals(written, read(server));
            assertOwnsEphemeral(owner);
        }
    }

    /** While the second member is down, an old and a new member form the majority. */
    @Test
    void ensembleServesWritesThroughoutARollingUpgrade() throws Exception {
        Path current = jarOf(CURRENT);
        List<Member> members = startEnsemble(3, PREVIOUS);
        try (PinfoldClient owner = connect(members);
                PinfoldClient rival = connect(members)) {
            new LockQueue("/before", List.of(owner, rival)).assertServedInOrder();
            LockQueue waiters = new LockQueue("/during", List.of(owner, rival));
            owner.create("/data", new byte[0]);
            owner.create("/data/ephemeral", new byte[0], CreateMode.EPHEMERAL);
            assertAllHave(write(members.get(0)), members);

            for (int i = 0; i < members.size(); i++) {
                stop(members.get(i));
                Map<String, String> written = write(members.get((i + 1) % members.size()));
                start(members.get(i), current);
                assertAllHave(written, members);
            }

            waiters.assertServedInOrder();
            assertOwnsEphemeral(owner);
        }
    }

    /** The fourth member is removed by the files, so the previous release has to read a membership that this one wrote. */
    @Test
    void ensembleRollsBackInPlace() throws Exception {
        List<Member> four = startEnsemble(4, PREVIOUS);
        List<Member> three = four.subList(0, 3);
        try (PinfoldClient owner = connect(three)) {
            owner.create("/data", new byte[0]);
            restartInTurn(four, CURRENT);
            owner.create("/data/ephemeral", new byte[0], CreateMode.EPHEMERAL);
            list(three, three);
            restartInTurn(three, CURRENT);
            awaitVoters(owner, three);
            stop(four.get(3));

            for (int i = 0; i < three.size(); i++) {
                stop(three.get(i));
                Map<String, String> written = write(three.get((i + 1) % three.size()));
                start(three.get(i), jarOf(PREVIOUS));
                assertAllHave(written, three);
            }

            awaitVoters(owner, three);
            assertOwnsEphemeral(owner);
        }
    }

    @Test
    void recipesOfBothReleasesWorkThroughAnUpgradeAndARollback() throws Exception {
        jarOf(CURRENT);
        List<Member> members = startEnsemble(3, PREVIOUS);
        try (MixedTraffic traffic =
                        new MixedTraffic(connect(members), addresses(members), workstation, home, jarOf(PREVIOUS));
                PinfoldClient owner = connect(members)) {
            owner.create("/data", new byte[0]);
            traffic.awaitProgress();

            for (String release : List.of(CURRENT, PREVIOUS)) {
                for (Member member : members) {
                    restartInTurn(List.of(member), release);
                    traffic.awaitProgress();
                }
            }

            traffic.assertNothingLostOrGrantedTwice();
        }
    }

    /** Whichever member leads, the two releases agree on valid new names. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void membersAreRenamedHalfwayThroughAnUpgrade(int upgraded) throws Exception {
        List<Member> members = startEnsemble(3, PREVIOUS);
        List<Member> renamed = members.stream()
                .map(old ->
                        new Member(old.directory(), old.address(), old.line().replace("127.0.0.1", "localhost")))
                .toList();
        try (PinfoldClient client = connect(members)) {
            client.create("/data", new byte[0]);
            list(members, renamed);

            restartInTurn(members.subList(0, upgraded), CURRENT);
            restartInTurn(members.subList(upgraded, 3), PREVIOUS);

            awaitVoters(client, renamed);
        }
    }

    @Test
    void killedServerRollsBackInPlace() throws Exception {
        Member server = configure(1).get(0);
        start(server, jarOf(CURRENT));
        try (PinfoldClient owner = connect(List.of(server))) {
            owner.create("/data", new byte[0]);
            Map<String, String> written = write(server);
            Awaitility.await().until(() -> hasSnapshot(server));

            running.get(server).close();
            start(server, jarOf(PREVIOUS));

            assertEquals(written, read(server));
        }
    }

    /** Replaces the {@code server.N} lines in the files of some members. */
    private static void list(List<Member> edited, List<Member> listed) throws IOException {
        for (Member member : edited) {
            Path file = member.directory().resolve("zoo.cfg");
            Stream<String> others = Files.readAllLines(file).stream().filter(line -> !line.startsWith("server."));
            Files.write(
                    file,
                    Stream.concat(others, listed.stream().map(Member::line)).toList());
        }
    }

    private List<Member> startEnsemble(int size, String commit) throws IOException, InterruptedException {
        List<Member> members = configure(size);
        for (Member member : members) {
            start(member, jarOf(commit));
        }
        return members;
    }

    private void restartInTurn(List<Member> members, String commit) throws IOException, InterruptedException {
        Path jar = jarOf(commit);
        for (Member member : members) {
            stop(member);
            start(member, jar);
            read(member);
        }
    }

    private void stop(Member member) throws InterruptedException {
        Process process = running.get(member).shell();
        process.destroy();
        process.waitFor();
    }

    private static void awaitVoters(PinfoldClient client, List<Member> voters) {
        Awaitility.await()
                .atMost(PATIENCE)
                .until(
                        () -> new String(client.get("/zookeeper/config").data(), UTF_8)
                                .lines()
                                .filter(line -> line.startsWith("server."))
                                .toList(),
                        voters.stream()
                                .map(voter -> voter.line() + ":participant")
                                .toList()::equals);
    }

    private Path jarOf(String commit) throws IOException, InterruptedException {
        Path jar = home.resolve(commit + ".jar");
        if (!Files.exists(jar)) {
            workstation.run(workstation.emptyDirectory(commit), """
                    git clone -q %s .
                    git checkout -q %s
                    mvn -q -Dmaven.test.skip=true package -pl :pinfold-cli -am
                    cp "$(find . -path '*cli/target/pinfold.jar')" '%s'
                    """.formatted(Workstation.GIT_URL, commit, jar));
        }
        return jar;
    }

    private List<Member> configure(int size) throws IOException {
        List<Member> members = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            Path directory = Files.createTempDirectory(home, "member");
            int port = ServerProcess.freePort();
            Files.writeString(directory.resolve("myid"), id + "\n");
            Files.writeString(
                    directory.resolve("zoo.cfg"), """
                    dataDir=%s
                    clientPort=%s
                    snapCount=%s
                    maxSessionTimeout=%s
                    """.formatted(directory, port, SNAP_COUNT, PATIENCE.toMillis()));
            String line = "server.%s=127.0.0.1:%s:%s".formatted(id, ServerProcess.freePort(), ServerProcess.freePort());
            members.add(new Member(directory, "127.0.0.1:" + port, line));
        }
        if (size > 1) {
            list(members, members);
        }
        return members;
    }

    private void start(Member member, Path jar) throws IOException {
        String command = "exec \"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -jar '" + jar + "' server zoo.cfg";
        running.put(member, workstation.start(member.directory(), command));
    }

    private static boolean hasSnapshot(Member member) throws IOException {
        try (Stream<Path> files = Files.list(member.directory())) {
            return files.anyMatch(file -> file.getFileName().toString().matches("snapshot-\\p{XDigit}+"));
        }
    }

    private static String addresses(List<Member> members) {
        return members.stream().map(Member::address).collect(Collectors.joining(","));
    }

    private static PinfoldClient connect(List<Member> members) {
        return PinfoldClient.builder(addresses(members))
                .sessionTimeout(PATIENCE)
                .operationTimeout(PATIENCE)
                .build();
    }

    /** {@return all znodes, after enough writes for a snapshot and a part of the log} */
    private static Map<String, String> write(Member member) {
        try (PinfoldClient client = connect(List.of(member))) {
            client.sync("/");
            int before = client.children("/data").size();
            for (int i = 0; i < SNAP_COUNT * 5 / 2; i++) {
                client.create("/data/item-", ("value " + i).getBytes(UTF_8), CreateMode.PERSISTENT_SEQUENTIAL);
            }
            Map<String, String> all = read(member);
            assertEquals(before + SNAP_COUNT * 5 / 2, all.size());
            return all;
        }
    }

    /** {@return the data and the metadata of each znode} */
    private static Map<String, String> read(Member member) {
        try (PinfoldClient client = connect(List.of(member))) {
            client.sync("/");
            Map<String, String> znodes = new TreeMap<>();
            for (String name : client.children("/data")) {
                Node node = client.get("/data/" + name);
                znodes.put(name, new String(node.data(), UTF_8) + " " + node.stat());
            }
            return znodes;
        }
    }

    private static void assertAllHave(Map<String, String> written, List<Member> members) {
        members.forEach(member -> assertEquals(written, read(member), member::toString));
    }

    private static void assertOwnsEphemeral(PinfoldClient owner) {
        assertEquals(
                owner.get("/data/ephemeral").stat().ephemeralOwner(),
                owner.session().id());
    }
}
