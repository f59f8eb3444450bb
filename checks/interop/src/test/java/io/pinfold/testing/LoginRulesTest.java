package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lines of a {@code zoo.cfg} that say who must prove what: both servers treat ZooKeeper's client the same. */
@Tag("long")
class LoginRulesTest {
    private static final String PROVIDERS = "org.apache.zookeeper.server.auth.";

    @TempDir
    private Path directory;

    /** What a client does; gives what it saw. */
    private interface Visit {
        Object of(ZooKeeper client) throws Exception;
    }

    @Test
    void digestsHaveTheConfiguredHashAndTheSuperUserHasItToo() throws Exception {
        Map<String, String> rules = Map.of(
                "DigestAuthenticationProvider.digestAlg", "SHA-256",
                "DigestAuthenticationProvider.superDigest", "super:WTA5ucCHTdJq645xIMibj8HviTPeB5mMuJ4/+v1dIEw=");
        assertSame(rules, servers -> {
            List<Object> seen = new ArrayList<>();
            seen.add(visit(servers, "digest", "bob:pw", client -> {
                client.create("/bobs", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
                return client.getACL("/bobs", null);
            }));
            seen.add(visit(servers, "digest", "bob:guess", client -> client.getData("/bobs", false, null)));
            seen.add(visit(servers, "digest", "super:secret", client -> client.exists("/bobs", false) != null));
            seen.add(visit(servers, "digest", "super:secret", client -> client.getData("/bobs", false, null)));
            return seen;
        });
    }

    @Test
    void nobodyUsesDigestsThatAreSwitchedOff() throws Exception {
        List<ACL> bobs = Collections.singletonList(
                new ACL(ZooDefs.Perms.ALL, new Id("digest", "bob:ikIaKsbtGweaHnb/jKn7OHqbunM=")));
        assertSame(
                Map.of("DigestAuthenticationProvider.enabled", "false"),
                servers -> List.of(
                        visit(servers, "digest", "bob:pw", client -> client.exists("/", false) != null),
                        visit(servers, "", "", client -> client.create("/bobs", null, bobs, CreateMode.PERSISTENT))));
    }

    @Test
    void clientsWithoutTheRequiredSchemeAreRefused() throws Exception {
        assertSame(
                Map.of("enforce.auth.enabled", "true", "enforce.auth.schemes", "digest"),
                servers -> List.of(
                        visit(servers, "", "", client -> client.exists("/", false) != null),
                        visit(servers, "digest", "bob:pw", client -> client.exists("/", false) != null)));
    }

    @Test
    void clientsThatWantAnotherEnsembleAreNotServed() throws Exception {
        assertSame(
                Map.of(
                        "ensembleAuthName",
                        "blue, green",
                        "authProvider.1",
                        PROVIDERS + "EnsembleAuthenticationProvider"),
                servers -> List.of(
                        visit(servers, "ensemble", "green", client -> client.exists("/", false) != null),
                        visit(servers, "ensemble", "", client -> client.exists("/", false) != null),
                        visit(servers, "ensemble", "red", client -> client.exists("/", false) != null)));
    }

    @Test
    void ensembleWithoutANameAcceptsEveryNameIfItHasTheProvider() throws Exception {
        assertSame(
                Map.of("authProvider.1", PROVIDERS + "EnsembleAuthenticationProvider"),
                servers -> List.of(visit(servers, "ensemble", "red", client -> client.exists("/", false) != null)));
    }

    private interface Scenario {
        List<Object> run(String servers) throws Exception;
    }

    private void assertSame(Map<String, String> rules, Scenario scenario) throws Exception {
        ApacheZooKeeper.Builder builder = ApacheZooKeeper.builder();
        StringBuilder lines = new StringBuilder("clientPort=0\ndataDir=" + directory.resolve("data") + "\n");
        new TreeMap<>(rules).forEach((key, value) -> {
            builder.setting(key, value);
            lines.append(key).append('=').append(value).append('\n');
        });
        Path file = Files.writeString(directory.resolve("zoo.cfg"), lines);
        List<Object> expected;
        try (ApacheZooKeeper released = builder.start()) {
            expected = scenario.run(released.connectString());
        }
        try (PinfoldServer ours = PinfoldServer.start(ServerConfig.load(file))) {
            assertEquals(expected, scenario.run(ours.connectString()));
        }
    }

    private static Object visit(String servers, String scheme, String proof, Visit visit) throws Exception {
        try (ZooKeeper client = new ZooKeeper(servers, 10_000, event -> {})) {
            if (!scheme.isEmpty()) {
                client.addAuthInfo(scheme, proof.getBytes(UTF_8));
            }
            return String.valueOf(visit.of(client));
        } catch (KeeperException e) {
            return e.code();
        }
    }
}
