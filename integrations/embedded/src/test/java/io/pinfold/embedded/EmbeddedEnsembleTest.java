package io.pinfold.embedded;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.ShopInstance;
import io.pinfold.client.net.ConnectString;
import io.pinfold.client.net.FourLetterClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.ConfigException;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class EmbeddedEnsembleTest {
    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void firstThreeInstancesAreMembersAndALeaseSurvivesTheirRollingRestart() throws Exception {
        try (Instances instances = new Instances(directory, 4)) {
            instances.startAll();
            assertEquals(
                    List.of(1, 2, 3, 0),
                    IntStream.rangeClosed(1, 4)
                            .mapToObj(number -> instances.get(number).memberId())
                            .toList());
            Lease lease = lock(instances.get(4)).acquire();

            for (int number = 1; number <= 3; number++) {
                instances.stop(number);
                Instances.awaitReady(instances.start(number));
            }

            assertEquals(LeaseState.HELD, lease.state());
            long token = lease.fencingToken();
            lease.close();
            assertTrue(lock(instances.get(1)).acquire().fencingToken() > token);
        }
    }

    @Test
    @Tag("slow")
    void memberIsNotReadyWhileItIsMissedByTheOthersOrMissesThem() throws Exception {
        try (Instances instances = new Instances(directory, 3)) {
            instances.startAll();
            instances.stop(1);
            instances.stop(2);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !instances.get(3).ready()); // it notices the loss of the others after a moment

            EmbeddedEnsemble first = instances.start(1);
            assertFalse(first.awaitReady(Duration.ofSeconds(1)), "nobody may stop another member now");
            Instances.awaitReady(instances.start(2));
            Instances.awaitReady(first);
        }
    }

    @Test
    @Tag("slow")
    void memberChecksItsAlarmsWithoutAFurtherDependency() throws Exception {
        try (Instances instances = new Instances(directory, 1)) {
            EmbeddedEnsemble member = instances.start(1, builder -> builder.members(1));
            Instances.awaitReady(member);
            InetSocketAddress address = ConnectString.resolve(member.connectString());

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> FourLetterClient.say("load", address, 30_000).contains("Tree checked: true"));
        }
    }

    @Test
    @Tag("slow")
    void closedInstanceThatWasNoMemberIsNotReady() throws Exception {
        try (Instances instances = new Instances(directory, 2)) {
            instances.start(1, builder -> builder.members(1));
            EmbeddedEnsemble client = instances.start(2, builder -> builder.members(1));
            assertEquals(0, client.memberId());
            Instances.awaitReady(client);

            client.close();

            assertEquals("the embedded ensemble is closed", client.notReadyReason());
            assertFalse(client.awaitReady(Duration.ZERO));
        }
    }

    @Test
    @Tag("slow")
    void fencingTokensGrowWhenAllDisksAreReplaced() throws Exception {
        long before;
        try (Instances instances = new Instances(directory, 3)) {
            instances.startAll();
            try (Lease lease = lock(instances.get(1)).acquire()) {
                before = lease.fencingToken();
            }
            for (int number = 1; number <= 3; number++) {
                instances.stop(number);
            }
            for (int number = 1; number <= 3; number++) {
                delete(instances.dataDir(number));
            }

            instances.startAll();

            assertTrue(lock(instances.get(1)).acquire().fencingToken() > before);
        }
    }

    @Test
    @Tag("slow")
    void newInstanceTakesThePlaceOfOneThatWasReplacedInTheList() throws Exception {
        try (Instances instances = new Instances(directory, 4)) {
            instances.startAll();
            instances.get(1).client().create("/kept", new byte[] {7});
            String[] list = {instances.address(1), instances.address(4), instances.address(3)};
            instances.stop(4);
            instances.stop(2);

            EmbeddedEnsemble replacement = instances.start(4, builder -> builder.instances(list));
            Instances.awaitReady(replacement);
            assertEquals(2, replacement.memberId());
            for (int number : new int[] {1, 3}) {
                instances.stop(number);
                Instances.awaitReady(instances.start(number, builder -> builder.instances(list)));
            }

            assertEquals(7, instances.get(1).client().get("/kept").data()[0]);
            Instances.awaitReady(instances.start(2, builder -> builder.instances(list))); // now only a client
        }
    }

    @Test
    @Tag("slow")
    void memberRefusesTheDataOfAnotherOne() throws Exception {
        try (Instances instances = new Instances(directory, 3)) {
            instances.startAll();
            instances.stop(2);
            String[] reordered = {instances.address(2), instances.address(1), instances.address(3)};

            IOException refused =
                    assertThrows(IOException.class, () -> instances.start(2, builder -> builder.instances(reordered)));

            assertTrue(refused.getMessage().contains("belongs to member 2"), refused.getMessage());
        }
    }

    @Test
    @Tag("slow")
    void programOfTheManualShipsOrdersInEachInstance() throws Exception {
        Instances instances = new Instances(directory, 3);
        String all = instances.address(1) + "," + instances.address(2) + "," + instances.address(3);
        BlockingQueue<String> printed = new LinkedBlockingQueue<>();
        PrintStream console = System.out;
        ExecutorService threads = Executors.newCachedThreadPool();
        System.setOut(new PrintStream(console, true, StandardCharsets.UTF_8) {
            @Override
            public void println(String line) {
                printed.add(line);
            }
        });
        try {
            for (int number = 1; number <= 3; number++) {
                String[] arguments = {
                    instances.address(number), all, instances.dataDir(number).toString()
                };
                threads.execute(() -> runUntilInterrupted(arguments));
            }
            assertTrue(printed.take().matches("127.* ships orders with fencing token \\d+"));
        } finally {
            threads.shutdownNow();
            assertTrue(threads.awaitTermination(1, TimeUnit.MINUTES));
            System.setOut(console);
        }
    }

    private static void runUntilInterrupted(String[] arguments) {
        try {
            ShopInstance.main(arguments);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void optionsThatDoNotFitTogetherAreRefused() {
        EmbeddedEnsemble.Builder nowhere = EmbeddedEnsemble.builder().dataDir(directory);
        assertThrows(ConfigException.class, nowhere::start);
        assertThrows(
                ConfigException.class,
                () -> EmbeddedEnsemble.builder().instances("a", "b", "c").start());
        assertThrows(ConfigException.class, () -> EmbeddedEnsemble.builder().members(2));
        EmbeddedEnsemble.Builder ambiguous = EmbeddedEnsemble.builder()
                .instances("127.0.0.1:1:2", "127.0.0.1:3:4", "127.0.0.1:5:6")
                .dataDir(directory);
        assertTrue(assertThrows(ConfigException.class, ambiguous::start)
                .getMessage()
                .contains("call self(address)"));
    }

    private static DistributedLock lock(EmbeddedEnsemble instance) {
        return DistributedLock.at(instance.client(), "/locks/orders");
    }

    private static void delete(Path path) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
