package io.pinfold.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.PinfoldServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.spi.LoginModule;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Three members have their own principals, and a client has tickets for all of them before it needs them. */
@Isolated
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs three loopback addresses")
public class KerberosFailoverTest {
    private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
    private static final String CANONICALIZE = "zookeeper.sasl.client.canonicalize.hostname";
    /** The subjects of the client's logins. */
    private static final List<Subject> LOGINS = new CopyOnWriteArrayList<>();

    private final List<PinfoldServer> members = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        members.forEach(PinfoldServer::close);
        System.clearProperty(CANONICALIZE);
        LOGINS.clear();
    }

    @Test
    void clientKeepsItsLockWhenItsMemberFailsTogetherWithTheKdc() throws Exception {
        try (KerberosRealm realm = startEnsemble(Duration.ofHours(1));
                PinfoldClient client = connect();
                Lease lease = DistributedLock.at(client, "/lock").acquire()) {
            long session = client.session().id();
            await().until(() -> hostsWithTickets(0).size() == HOSTS.size());

            realm.reachable(false);
            members.stream()
                    .filter(member -> member.dropConnection(session))
                    .findFirst()
                    .orElseThrow()
                    .close();

            await().ignoreExceptions().until(() -> client.exists(lease.path()).isPresent());
            assertEquals(session, client.session().id());
            assertFalse(lease.isOver());
        }
    }

    /** A renewal that failed would be repeated after two seconds. */
    @Test
    @Tag("long")
    void renewalFetchesTheSpareTicketsAgainAndIgnoresARetiredPrincipal() throws Exception {
        try (KerberosRealm realm = startEnsemble(Duration.ofSeconds(15));
                PinfoldClient client = connect()) {
            await().until(() -> hostsWithTickets(0).size() == HOSTS.size());
            // The client has never used the retired member. The question itself counts as a connection.
            int retired = FourLetterWord.ask(members.get(0).clientPort(), "srvr", Duration.ofMinutes(1))
                            .contains("Connections: 2")
                    ? 1
                    : 0;
            realm.delete(principalOf(HOSTS.get(retired)));

            await().until(() -> LOGINS.size() >= 3);

            assertEquals(HOSTS.size() - 1, hostsWithTickets(1).size());
            Duration pause = Duration.between(startOf(LOGINS.get(1)), startOf(LOGINS.get(2)));
            assertTrue(pause.toSeconds() >= 8, pause::toString);
        }
    }

    private KerberosRealm startEnsemble(Duration ticketLife) throws Exception {
        KerberosRealm realm = new KerberosRealm(Files.createDirectory(directory.resolve("realm")), ticketLife);
        int[] ports = {FreePort.pick(), FreePort.pick()};
        String third = "server.3=127.0.0.1:" + FreePort.pick() + ":1";
        for (String host : HOSTS) {
            String lines = String.join(
                    "\n",
                    third,
                    "clientPortAddress=" + host,
                    "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
                    KerberosRealm.JAAS + "=" + realm.jaas("Server", principalOf(host)));
            members.add(PinfoldServer.start(realm.member(members.size() + 1, ports, null, "127.0.0.1", lines)));
        }
        await().until(() -> members.stream().allMatch(PinfoldServer::isServing));
        realm.configureClients(
                "alice", new AppConfigurationEntry(Spy.class.getName(), LoginModuleControlFlag.OPTIONAL, Map.of()));
        return realm;
    }

    private PinfoldClient connect() {
        System.setProperty(CANONICALIZE, "false");
        String servers = members.stream()
                .map(member -> HOSTS.get(members.indexOf(member)) + ":" + member.clientPort())
                .collect(Collectors.joining(","));
        PinfoldClient client = PinfoldClient.builder(servers).sasl().build();
        client.awaitConnected(Duration.ofMinutes(1));
        return client;
    }

    private static String principalOf(String host) {
        return "zookeeper/" + host + "@" + KerberosRealm.NAME;
    }

    private static Set<String> hostsWithTickets(int login) {
        Set<String> services = LOGINS.get(login).getPrivateCredentials(KerberosTicket.class).stream()
                .map(ticket -> ticket.getServer().getName())
                .collect(Collectors.toSet());
        return HOSTS.stream()
                .filter(host -> services.contains(principalOf(host)))
                .collect(Collectors.toSet());
    }

    private static Instant startOf(Subject login) {
        await().until(() -> !login.getPrivateCredentials(KerberosTicket.class).isEmpty());
        return login.getPrivateCredentials(KerberosTicket.class)
                .iterator()
                .next()
                .getAuthTime()
                .toInstant();
    }

    /** Shows the test the subject in which the client keeps its tickets. */
    public static final class Spy implements LoginModule {
        @Override
        public void initialize(Subject subject, CallbackHandler handler, Map<String, ?> state, Map<String, ?> options) {
            LOGINS.add(subject);
        }

        @Override
        public boolean login() {
            return false;
        }

        @Override
        public boolean commit() {
            return false;
        }

        @Override
        public boolean abort() {
            return false;
        }

        @Override
        public boolean logout() {
            return false;
        }
    }
}
