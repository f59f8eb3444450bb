package io.pinfold.benchmarks;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.testing.FaultProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.RetryForever;
import org.awaitility.Awaitility;

/**
 * The time until the next candidate leads, compared with Curator's latch, on both servers.
 */
final class ElectionTrials {
    static final Duration SESSION = Duration.ofSeconds(2);
    private static final int ELECTIONS = 10;
    private static final int KILLED = 3;

    /** A candidate. */
    private interface Runner extends AutoCloseable {
        /** {@return a future of the time at which it starts to lead} */
        CompletableFuture<Long> leads();

        @Override
        void close() throws IOException;
    }

    /** A client. */
    private interface Client extends AutoCloseable {
        Runner enter(String path) throws Exception;

        @Override
        void close();
    }

    private interface Connect {
        Client to(String servers);
    }

    private ElectionTrials() {}

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        comparison.row(
                "election: takeover after a close",
                Map.of(
                        Library.PINFOLD,
                        (servers, path) -> new Succession(Pinfold::new, servers, path),
                        Library.CURATOR,
                        (servers, path) -> new Succession(Curator::new, servers, path)));
        comparison.row(
                "election: takeover after a kill, sessions of " + SESSION.toSeconds() + " s",
                Map.of(
                        Library.PINFOLD,
                        (servers, path) -> new Kill(Library.PINFOLD, Pinfold::new, servers, path),
                        Library.CURATOR,
                        (servers, path) -> new Kill(Library.CURATOR, Curator::new, servers, path)));
        comparison.row(
                "election: takeover after silence, sessions of " + SESSION.toSeconds() + " s",
                Map.of(
                        Library.PINFOLD,
                        (servers, path) -> new Silence(Pinfold::new, servers, path),
                        Library.CURATOR,
                        (servers, path) -> new Silence(Curator::new, servers, path)));
    }

    /** Processes that lead are killed; measures the time until another candidate leads. */
    private static final class Kill implements Trial {
        private final Library library;
        private final String servers;
        private final String path;
        private final Client other;
        private final Stands stands;
        private final Path sessions;
        private final List<Process> processes = new ArrayList<>();

        Kill(Library library, Connect connect, String servers, String path) throws IOException {
            this.library = library;
            this.servers = servers;
            this.path = path;
            this.other = connect.to(servers);
            this.stands = new Stands(servers);
            this.sessions = Files.createTempDirectory("watchdog-");
            if (library == Library.PINFOLD) {
                String script = Checkout.root().resolve("pinfold").toString();
                processes.add(new ProcessBuilder(script, "watchdog", sessions.toString(), "--connect", servers)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start());
            }
        }

        @Override
        public void run(Round round) throws Exception {
            for (int i = 0; i < KILLED; i++) {
                String election = path + "/" + i;
                Process leader = LeaderProcess.start(library, servers, election, sessions);
                processes.add(leader);
                stands.await(election, 1);
                Runner next = other.enter(election);
                stands.await(election, 2);
                long start = System.nanoTime();
                leader.destroyForcibly();
                round.record(next.leads().get(30, TimeUnit.SECONDS) - start);
            }
        }

        @Override
        public void close() {
            processes.forEach(Process::destroyForcibly);
            other.close();
            stands.close();
        }
    }

    /** Two candidates take turns; measures the time from a resignation until the other one leads. */
    private static final class Succession implements Trial {
        private final Stands stands;
        private final List<Client> clients;
        private final String path;

        Succession(Connect connect, String servers, String path) {
            this.stands = new Stands(servers);
            this.clients = List.of(connect.to(servers), connect.to(servers));
            this.path = path;
        }

        @Override
        public void run(Round round) throws Exception {
            Runner leader = clients.get(0).enter(path);
            leader.leads().get(20, TimeUnit.SECONDS);
            for (int i = 1; i <= 200; i++) {
                Runner next = clients.get(i % 2).enter(path);
                stands.await(path, 2);
                long start = System.nanoTime();
                leader.close();
                round.record(next.leads().get(20, TimeUnit.SECONDS) - start);
                leader = next;
            }
            leader.close();
        }

        @Override
        public void close() {
            ConcurrentClose.all(clients, Client::close);
            stands.close();
        }
    }

    /** Leaders whose network fails silently; measures the time until another candidate leads. */
    private static final class Silence implements Trial {
        private final List<FaultProxy> networks = new ArrayList<>();
        private final List<Client> leaders = new ArrayList<>();
        private final Client other;
        private final Stands stands;
        private final String path;

        Silence(Connect connect, String servers, String path) {
            this.stands = new Stands(servers);
            this.path = path;
            this.other = connect.to(servers);
            for (int i = 0; i < ELECTIONS; i++) {
                FaultProxy network = FaultProxy.to(Integer.parseInt(servers.substring(servers.indexOf(':') + 1)));
                networks.add(network);
                leaders.add(connect.to(network.connectString()));
            }
        }

        @Override
        public void run(Round round) throws Exception {
            List<Runner> seconds = new ArrayList<>();
            for (int i = 0; i < ELECTIONS; i++) {
                leaders.get(i).enter(path + "/" + i).leads().get(20, TimeUnit.SECONDS);
                seconds.add(other.enter(path + "/" + i));
                stands.await(path + "/" + i, 2);
            }
            List<CompletableFuture<Void>> done = new ArrayList<>();
            for (int i = 0; i < ELECTIONS; i++) {
                networks.get(i).stall();
                long start = System.nanoTime();
                done.add(seconds.get(i).leads().thenAccept(moment -> round.record(moment - start)));
            }
            CompletableFuture.allOf(done.toArray(new CompletableFuture<?>[0])).get(30, TimeUnit.SECONDS);
        }

        @Override
        public void close() {
            networks.forEach(FaultProxy::close);
            leaders.forEach(Client::close);
            other.close();
            stands.close();
        }
    }

    /** Counts the candidates. */
    private static final class Stands implements AutoCloseable {
        private final PinfoldClient client;

        Stands(String servers) {
            client = Connected.pinfold(servers);
        }

        void await(String path, int count) {
            Awaitility.await()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> client.exists(path).isPresent()
                            && client.children(path).size() == count);
        }

        @Override
        public void close() {
            client.close();
        }
    }

    private static final class Pinfold implements Client {
        private final PinfoldClient client;

        Pinfold(String servers) {
            client = Connected.pinfold(
                    PinfoldClient.builder(servers).sessionTimeout(SESSION).build());
        }

        @Override
        public Runner enter(String path) {
            LeaderElection election = LeaderElection.at(client, path);
            CompletableFuture<Leadership> leadership = election.campaignAsync();
            CompletableFuture<Long> leads = leadership.thenApply(now -> System.nanoTime());
            return new Runner() {
                @Override
                public CompletableFuture<Long> leads() {
                    return leads;
                }

                @Override
                public void close() {
                    leadership.join().close();
                }
            };
        }

        @Override
        public void close() {
            client.close();
        }
    }

    private static final class Curator implements Client {
        private final CuratorFramework client;

        Curator(String servers) {
            int millis = (int) SESSION.toMillis();
            client =
                    Connected.curator(CuratorFrameworkFactory.newClient(servers, millis, millis, new RetryForever(50)));
        }

        @Override
        public Runner enter(String path) throws Exception {
            CompletableFuture<Long> leads = new CompletableFuture<>();
            LeaderLatch latch = new LeaderLatch(client, path);
            latch.addListener(new LeaderLatchListener() {
                @Override
                public void isLeader() {
                    leads.complete(System.nanoTime());
                }

                @Override
                public void notLeader() {}
            });
            latch.start();
            return new Runner() {
                @Override
                public CompletableFuture<Long> leads() {
                    return leads;
                }

                @Override
                public void close() throws IOException {
                    latch.close();
                }
            };
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
