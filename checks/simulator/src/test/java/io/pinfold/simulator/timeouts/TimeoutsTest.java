package io.pinfold.simulator.timeouts;

import static io.pinfold.simulator.timeouts.Scene.OPERATION_TIMEOUT;
import static io.pinfold.simulator.timeouts.TimedCalls.TIMEOUT;
import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.pinfold.ConnectionLostException;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.locks.DistributedLock;
import io.pinfold.simulator.timeouts.TimedCalls.Row;
import io.pinfold.simulator.timeouts.TimedCalls.Rule;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** A timeout means the same in the client and in every recipe. {@link TimedCalls} has the table. */
@Tag("slow")
class TimeoutsTest {
    private static final Duration ANSWER_ALLOWANCE = Duration.ofSeconds(1);
    private static final Duration TOLERANCE = Duration.ofMillis(100);

    /** A line of {@code api.txt}, without packages and type arguments. Constructors have no return type. */
    private static final Pattern METHOD = Pattern.compile("(\\S+): public .*?(\\S+) (\\w+)\\((.*)\\).*");

    /** Methods whose duration does not limit a wait for the server or for other processes, besides builders' options. */
    private static final Set<String> NO_TIMEOUT = Set.of(
            "Blocking.toNanos",
            "ClientRuntime.schedule",
            "CreateOptions.withTtl",
            "Delivery.extend",
            "Delivery.nack",
            "Delivery.postpone",
            "DistributedRateLimiter.at",
            "Freshness.isWithin",
            "Freshness.stale",
            "Group.onSettled",
            "KeyItems.purge",
            "NodeLease.limit",
            "PutOptions.withDelay",
            "RetryPolicy.exponential",
            "RetryPolicy.within",
            "SharedFuture.completeOnTimeout",
            "SharedFuture.get",
            "SharedFuture.orTimeout",
            "WorkQueue.purge");

    private enum Server {
        SILENT,
        ABSENT,
        SLOW
    }

    @TestFactory
    Stream<DynamicTest> everyCallKeepsItsRule() {
        return TimedCalls.all().stream()
                .flatMap(row -> Stream.of(Server.values())
                        .map(server -> dynamicTest(
                                row.method() + ", " + server, () -> Scene.run(scene -> check(scene, row, server)))));
    }

    private static <R> void check(Scene scene, Row<R> row, Server server) throws Exception {
        PinfoldClient client = scene.connectedClient();
        R recipe = row.setup().with(client);
        scene.advance(Duration.ofMillis(100));
        switch (server) {
            case SILENT -> scene.pauseServer(Duration.ofHours(1));
            case ABSENT -> scene.killServer(client);
            case SLOW -> {
                scene.setFsync(Duration.ofMillis(1200));
                scene.pauseServer(Duration.ofSeconds(3));
            }
        }

        Duration start = scene.now();
        Object outcome;
        try {
            outcome = row.call().on(recipe);
        } catch (PinfoldException e) {
            outcome = e;
        }
        Duration took = scene.now().minus(start);

        String report = row.method() + ", " + server + ": " + outcome + " after " + took.toMillis() + " ms";
        assertTrue(took.compareTo(limit(row.rule(), server).plus(TOLERANCE)) <= 0, report);
        boolean hasTimedOut = Boolean.FALSE.equals(outcome) || Optional.empty().equals(outcome);
        if ((row.rule() == Rule.WAIT || row.rule() == Rule.OBSERVE) && server == Server.SLOW) {
            assertTrue(!(outcome instanceof PinfoldException) && !hasTimedOut, report);
        } else if (row.rule() == Rule.OBSERVE) {
            assertTrue(hasTimedOut && took.compareTo(TIMEOUT) >= 0, report);
        } else if (row.rule() != Rule.DEADLINE) {
            Class<? extends PinfoldException> expected =
                    row.rule() == Rule.WAIT ? ConnectionLostException.class : PinfoldException.class;
            assertInstanceOf(expected, outcome, report);
            assertTrue(took.compareTo(TIMEOUT) >= 0, report);
        }
    }

    private static Duration limit(Rule rule, Server server) {
        return switch (rule) {
            case WAIT, OBSERVE -> server == Server.ABSENT ? TIMEOUT : OPERATION_TIMEOUT;
            case WRITE -> TIMEOUT.plus(ANSWER_ALLOWANCE);
            case DEADLINE -> TIMEOUT;
        };
    }

    @Test
    void newClientWaitsWhileASlowServerOpensItsSession() throws Exception {
        Scene.run(scene -> {
            scene.setFsync(Duration.ofSeconds(3));

            assertTrue(DistributedBarrier.at(scene.newClient(), "/barrier").awaitRaised(TIMEOUT));
        });
    }

    @Test
    void newClientWaitsAtABarrierWhileItsFirstAttemptToConnectIsUnderWay() throws Exception {
        Scene.run(scene -> {
            scene.pauseServer(Duration.ofSeconds(3));

            assertTrue(DistributedBarrier.at(scene.newClient(), "/barrier").awaitRaised(TIMEOUT));
        });
    }

    /** The first attempt to open the session times out, and some of these timeouts fall into the pause after it. */
    @Test
    void newClientWaitsAtABarrierBetweenItsAttemptsToOpenASession() throws Exception {
        for (int millis = 1300; millis < 1400; millis += 5) {
            Duration timeout = Duration.ofMillis(millis);
            Scene.run(scene -> {
                scene.setFsync(Duration.ofMillis(3500));
                PinfoldClient client = scene.newClient(builder -> builder.sessionTimeout(Duration.ofSeconds(10)));

                assertTrue(DistributedBarrier.at(client, "/barrier").awaitRaised(timeout));
            });
        }
    }

    @Test
    void lockOfANewClientKeepsItsTimeoutIfTheServerOpensNoSession() throws Exception {
        Scene.run(scene -> {
            scene.setFsync(Duration.ofHours(1));
            DistributedLock lock = DistributedLock.at(scene.newClient(), "/lock");
            Duration start = scene.now();

            assertThrows(ConnectionLostException.class, () -> lock.tryAcquire(TIMEOUT));

            assertEquals(TIMEOUT.toSeconds(), scene.now().minus(start).toSeconds());
        });
    }

    @Test
    void newClientKeepsItsTimeoutWithoutAServer() throws Exception {
        Scene.run(scene -> {
            scene.killServer(scene.connectedClient());
            DistributedBarrier barrier = DistributedBarrier.at(scene.newClient(), "/barrier");
            Duration start = scene.now();

            assertThrows(ConnectionLostException.class, () -> barrier.awaitRaised(TIMEOUT));

            assertEquals(TIMEOUT.toSeconds(), scene.now().minus(start).toSeconds());
        });
    }

    /** {@code ApiTest} ensures that {@code api.txt} lists every public method. */
    @Test
    void tableHasEveryPublicMethodWithATimeout() throws IOException {
        Set<String> timed = new TreeSet<>();
        try (DirectoryStream<Path> modules = Files.newDirectoryStream(Path.of("../.."), "{core-client,recipes-*}")) {
            for (Path module : modules) {
                Files.readAllLines(module.resolve("api.txt"))
                        .forEach(line -> timedMethod(line).ifPresent(timed::add));
            }
        }

        assertEquals(timed, TimedCalls.all().stream().map(Row::method).collect(toCollection(TreeSet::new)));
    }

    private static Optional<String> timedMethod(String line) {
        String plain = line.replaceAll("\\b([a-z]+\\.)+(?=[A-Z])", "");
        while (plain.contains("<")) {
            plain = plain.replaceAll("<[^<>]*>", "");
        }
        Matcher method = METHOD.matcher(plain);
        if (!method.matches()) {
            return Optional.empty();
        }
        String name = method.group(1) + "." + method.group(3);
        String parameters = method.group(4).replaceAll("\\w+\\$", "");
        boolean isOption = method.group(2).endsWith("Builder");
        boolean hasTime = parameters.contains("Duration") || parameters.contains("TimeUnit");
        return hasTime && !isOption && !NO_TIMEOUT.contains(name)
                ? Optional.of(name + "(" + parameters + ")")
                : Optional.empty();
    }
}
