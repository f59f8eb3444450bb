package io.pinfold.election;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Stat;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.scene.Servers;
import io.pinfold.testing.scene.TwoClients;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The end of a term for a {@link LeadershipListener}, with real threads and processes. */
class LeadershipListenerTest extends TwoClients {
    private static final String STOPPED = "The work has stopped";

    @Override
    protected Servers.Kind kind() {
        return Servers.Kind.PINFOLD;
    }

    private static CompletableFuture<Leadership> start(LeaderElection election, Consumer<TermEnd> revoked) {
        CompletableFuture<Leadership> elected = new CompletableFuture<>();
        election.start(new LeadershipListener() {
            @Override
            public void elected(Leadership leadership) {
                elected.complete(leadership);
            }

            @Override
            public void revoked(TermEnd end) {
                revoked.accept(end);
            }
        });
        return elected;
    }

    @Test
    void codeThatDependsOnTheEndOfTheTermMayWaitForTheListener() throws Exception {
        CompletableFuture<TermEnd> revoked = new CompletableFuture<>();
        LeaderElection election = open(LeaderElection.at(client, path));
        Leadership leadership = get(start(election, revoked::complete));
        client.sync(path); // lets the call of the listener return
        CompletableFuture<TermEnd> told = leadership.ended().thenApply(end -> revoked.join());

        election.close();

        assertEquals(TermEnd.Reason.ELECTION_CLOSED, get(told).reason());
    }

    /** Exits while it leads. */
    static final class ExitingLeader {
        public static void main(String[] arguments) {
            PinfoldClient client = PinfoldClient.connect(arguments[0]);
            LeaderElection election = LeaderElection.builder(client, arguments[1])
                    .closeAtShutdown()
                    .build();
            start(election, end -> {
                        client.sync("/"); // to stop takes a while
                        System.out.println(STOPPED);
                    })
                    .join();
            System.exit(0);
        }
    }

    /** Exits while its task leads. */
    static final class ExitingTask {
        public static void main(String[] arguments) {
            PinfoldClient client = PinfoldClient.connect(arguments[0]);
            LeaderElection election = LeaderElection.builder(client, arguments[1])
                    .closeAtShutdown()
                    .build();
            CompletableFuture<Void> leads = new CompletableFuture<>();
            election.runAsync(leadership -> {
                leads.complete(null);
                return leadership
                        .ended()
                        .thenRunAsync(
                                () -> System.out.println(STOPPED),
                                CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS));
            });
            leads.join();
            System.exit(0);
        }
    }

    @Test
    @Tag("long")
    void shutdownWaitsForTheListenerAndFreesThePlace() throws Exception {
        assertStopsAndResigns(ExitingLeader.class);
    }

    @Test
    @Tag("long")
    void shutdownWaitsForTheTaskAndFreesThePlace() throws Exception {
        assertStopsAndResigns(ExitingTask.class);
    }

    private void assertStopsAndResigns(Class<?> program) throws Exception {
        Process leader = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        program.getName(),
                        "127.0.0.1:" + port,
                        path)
                .redirectErrorStream(true)
                .start();

        String output = new String(leader.getInputStream().readAllBytes(), UTF_8);

        assertEquals(0, leader.waitFor(), output);
        assertTrue(output.contains(STOPPED), output);
        assertEquals(0, client.exists(path).map(Stat::numChildren).orElse(0));
    }
}
