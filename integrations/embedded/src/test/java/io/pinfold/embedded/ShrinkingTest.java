package io.pinfold.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.Acl;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.net.ConnectString;
import io.pinfold.client.net.FourLetterClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.locks.DistributedLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Changes five members to three on six instances, one instance at a time, while a client holds a lock and writes. */
@Tag("long")
@Timeout(300)
class ShrinkingTest {
    private static final String MEMBERSHIP = "/zookeeper/config";

    private final AtomicInteger writes = new AtomicInteger();
    private volatile boolean isWriting = true;

    private boolean isReconfigEnabled;
    private Instances instances;
    private Path password;
    private PinfoldClient client;
    private Lease lease;
    private CompletableFuture<Void> writer;

    static Stream<List<Integer>> orders() {
        return Stream.of(List.of(6, 5, 4, 3, 2, 1), List.of(1, 2, 3, 4, 5, 6), List.of(4, 1, 6, 5, 2, 3));
    }

    @BeforeEach
    void startFiveMembersAndAWriter(@TempDir Path directory, TestInfo test) throws Exception {
        isReconfigEnabled = !test.getTestMethod().orElseThrow().getName().startsWith("withoutReconfig");
        password = Files.writeString(directory.resolve("password"), "0123456789abcdef");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("r--------"));
        instances = new Instances(directory, 6);
        for (int number = 1; number <= 6; number++) {
            deploy(number, 5);
        }
        for (int number = 1; number <= 6; number++) {
            Instances.awaitReady(instances.get(number));
        }
        client = PinfoldClient.builder(instances.get(1).connectString())
                .operationTimeout(Instances.TIMEOUT)
                .build();
        client.addAuth("digest", "super:0123456789abcdef".getBytes(UTF_8));
        client.create("/written", null);
        lease = DistributedLock.at(client, "/lock").acquire();
        writer = CompletableFuture.runAsync(this::write, task -> new Thread(task).start());
    }

    @AfterEach
    void writerAndLockHaveSurvived() {
        try {
            awaitWrite();
            isWriting = false;
            writer.join();
            assertEquals(writes.get(), client.exists("/written").orElseThrow().version());
            assertEquals(LeaseState.HELD, lease.state());
        } finally {
            client.close();
            instances.close();
        }
    }

    @ParameterizedTest
    @MethodSource("orders")
    @Tag("safety")
    void deploymentStopsAtTheFirstVoterThatNoLongerRunsItsMember(List<Integer> order) throws Exception {
        int voter = order.stream()
                .filter(number -> number == 4 || number == 5)
                .findFirst()
                .orElseThrow();
        deployInTurn(order.subList(0, order.indexOf(voter)));

        assertUnready(deploy(voter, 3), "reconfig -remove " + voter);
        awaitWrite();
        for (String member : instances.get(voter).connectString().split(",", -1)) {
            String watched = FourLetterClient.say("wchp", ConnectString.resolve(member), 30_000);
            assertFalse(watched.contains(MEMBERSHIP), watched);
        }

        client.reconfigure(null, "4,5", null, -1);
        Instances.awaitReady(instances.get(voter));
        deployInTurn(order.subList(order.indexOf(voter) + 1, order.size()));
    }

    @ParameterizedTest
    @MethodSource("orders")
    void deploymentCompletesAfterTheVotersAreRemoved(List<Integer> order) throws Exception {
        client.reconfigure(null, "4,5", null, -1);

        deployInTurn(order);

        assertEquals(
                List.of(1, 2, 3, 0, 0, 0),
                IntStream.rangeClosed(1, 6)
                        .mapToObj(number -> instances.get(number).memberId())
                        .toList());
    }

    @Test
    void withoutReconfigDeploymentStopsUntilTheFirstThreeAreDeployed() throws Exception {
        deployInTurn(List.of(6));
        assertUnready(deploy(5, 3), "counts this instance as voting member 5");
        awaitWrite();

        deployInTurn(List.of(1, 2, 3));
        Instances.awaitReady(instances.get(5));
        deployInTurn(List.of(4));

        assertFalse(new String(client.get(MEMBERSHIP).data(), UTF_8).contains("server.4"));
        instances.stop(1); // two of five would not be a majority
    }

    @Test
    void otherInstanceCountsTheStoredVoters() throws Exception {
        instances.stop(5);
        Instances.awaitReady(deploy(6, 3));

        instances.stop(4);
        assertUnready(deploy(6, 3), "[" + instances.address(4) + ", " + instances.address(5) + "] do not serve it");

        deploy(4, 5);
        Instances.awaitReady(instances.get(6));
    }

    @Test
    void instanceThatMayNotReadTheMembershipCountsTheConfiguredMembers() throws Exception {
        client.setAcl(MEMBERSHIP, Acl.CREATOR_ALL);
        instances.stop(4);
        instances.stop(5);
        assertUnready(deploy(6, 5), "[" + instances.address(4) + ", " + instances.address(5) + "] do not serve it");

        deploy(4, 5);
        Instances.awaitReady(instances.get(6));
    }

    private void deployInTurn(List<Integer> numbers) throws Exception {
        for (int number : numbers) {
            Instances.awaitReady(deploy(number, 3));
            awaitWrite();
        }
    }

    private EmbeddedEnsemble deploy(int number, int members) throws Exception {
        instances.stop(number);
        return instances.start(
                number,
                builder -> builder.members(members)
                        .config(config -> config.withPolicy(config.policy()
                                        .withReconfigEnabled(isReconfigEnabled)
                                        .withSuperPasswordFile(password))
                                .withFourLetterWords(Set.of("wchp"))));
    }

    private static void assertUnready(EmbeddedEnsemble instance, String reason) {
        await().until(instance::notReadyReason, given -> given.isEmpty() || given.contains(reason));
        assertFalse(instance.ready());
    }

    /** The version makes it safe to repeat a write whose reply was lost. */
    private void write() {
        while (isWriting) {
            try {
                writes.set(client.set("/written", null, writes.get()).version());
            } catch (OutcomeUnknownException e) {
                client.sync("/written");
                writes.set(client.exists("/written").orElseThrow().version());
            }
        }
    }

    private void awaitWrite() {
        int before = writes.get();
        await().until(() -> writer.isDone() || writes.get() > before);
        assertFalse(writer.isDone(), writer::toString);
    }
}
