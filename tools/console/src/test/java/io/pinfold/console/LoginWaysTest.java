package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.ServicePolicy;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Everybody whom the server knows can log in to the console, and a person who cannot learns why. */
@Timeout(120)
@Tag("slow")
class LoginWaysTest {
    private static final Path TLS = Path.of("../../checks/interop/src/test/resources/tls");

    @TempDir
    Path dir;

    private Path secret(String name, String text) throws IOException {
        Path file = Files.writeString(dir.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private ServerConfig withUsersFile(ServerConfig config) throws IOException {
        return config.withSecurity(config.security().withSaslUsersFile(secret("users", "ada:secret\n")));
    }

    private static Person person(PinfoldServer server) throws IOException {
        return Person.at(server.adminAddress(), "127.0.0.1");
    }

    @Test
    void usersOfTheFileLogInWithoutDigest() throws Exception {
        ServerConfig config = withUsersFile(LoginTest.config())
                .withPolicy(ServicePolicy.defaults().withoutDigestLogins());
        try (PinfoldServer server = LoginTest.start(config)) {
            assertEquals(400, person(server).tryLogin("ada", "guess").status());
            assertEquals(400, person(server).tryLogin("eve", "secret").status());
            try (PinfoldClient client = PinfoldClient.connect(server.connectString())) {
                List<Acl> onlyAda = List.of(new Acl(Acl.ALL, "sasl", "ada"));
                client.create("/adas", new byte[0], CreateOptions.PERSISTENT.withAcl(onlyAda));
            }

            assertEquals(400, person(server).get("znode?path=/adas").status());
            assertEquals(
                    200, person(server).login("ada").get("znode?path=/adas").status());
        }
    }

    @Test
    void superUserLogsInBesideAUsersFile() throws Exception {
        ServerConfig config = withUsersFile(LoginTest.config())
                .withPolicy(ServicePolicy.defaults().withSuperPasswordFile(secret("super", "secret\n")));
        try (PinfoldServer server = LoginTest.start(config)) {
            assertEquals(400, person(server).tryLogin("super", "guess").status());
            Person boss = person(server).login("super");

            assertEquals(200, boss.get("znode?path=/zookeeper/config").status());
        }
    }

    @Test
    void whereNobodyHasAPasswordTheConsoleSaysSo() throws Exception {
        ServerConfig config =
                LoginTest.config().withPolicy(ServicePolicy.defaults().withoutDigestLogins());
        try (PinfoldServer server = LoginTest.start(config)) {
            String refusal = person(server).tryLogin("ada", "secret").body();

            assertTrue(refusal.contains("you cannot log in: this server accepts no passwords"), refusal);
            assertTrue(refusal.contains("set pinfold.saslUsersFile"), refusal);
            assertTrue(person(server).get("me").body().contains("\"passwords\":false"));
        }
    }

    @Test
    void whereClientsNeedACertificateAPasswordIsNotEnough() throws Exception {
        try (PinfoldServer server = LoginTest.start(needingCertificates(LoginTest.config()))) {
            String refusal = person(server).tryLogin("ada", "secret").body();

            assertTrue(refusal.contains("admin.forceHttps=true and admin.needClientAuth=true"), refusal);
            assertEquals(400, person(server).get("locks").status(), "the server serves no such client either");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whereTheOnlyPortNeedsACertificateAnInventedPasswordIsNotEnough(boolean requiresDigest) throws Exception {
        ServicePolicy policy =
                ServicePolicy.defaults().withRequiredSchemes(requiresDigest ? Set.of("digest") : Set.of());
        try (PinfoldServer server =
                PinfoldServer.start(onlyWithTls(LoginTest.config()).withPolicy(policy))) {
            String refusal = person(server).tryLogin("ada", "secret").body();

            assertTrue(refusal.contains("set pinfold.saslUsersFile"), refusal);
            assertEquals(400, person(server).get("locks").status());
        }
    }

    @Test
    void whereTheOnlyPortNeedsACertificateTheSuperUserLogsIn() throws Exception {
        ServerConfig config = onlyWithTls(LoginTest.config())
                .withPolicy(ServicePolicy.defaults().withSuperPasswordFile(secret("super", "secret\n")));
        try (PinfoldServer server = PinfoldServer.start(config)) {
            assertEquals(400, person(server).tryLogin("ada", "secret").status());
            assertEquals(400, person(server).tryLogin("super", "guess").status());

            assertEquals(200, person(server).login("super").get("znode?path=/").status());
        }
    }

    @Test
    void whereTheOnlyPortNeedsACertificateTheUsersOfTheFileLogIn() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(withUsersFile(onlyWithTls(LoginTest.config())))) {
            assertEquals(400, person(server).get("locks").status());

            assertEquals(200, person(server).login("ada").get("znode?path=/").status());
        }
    }

    private static ServerConfig onlyWithTls(ServerConfig config) {
        return config.withSecurity(needingCertificates(config).security().withPlainPort(false));
    }

    @Test
    void ownerOfACertificateLogsInWithIt() throws Exception {
        TlsConfig tls = TlsConfig.defaults()
                .withIdentity(TLS.resolve("server.pem"), TLS.resolve("server.pem"))
                .withTrust(TLS.resolve("ca.pem"));
        ServerConfig config = needingCertificates(LoginTest.config().withAdminTls(tls));
        try (PinfoldServer server = LoginTest.start(config)) {
            Person alice = new Person(RawHttp.encrypted(server.adminAddress().getPort(), TLS.resolve("alice.pem")));

            assertEquals(400, alice.get("locks").status(), "not before the login");
            assertEquals(200, alice.tryLogin("", "").status());
            assertTrue(
                    alice.get("me").body().contains("\"user\":\"CN=alice"),
                    alice.get("me").body());
            assertEquals(200, alice.get("why?path=/").status());
        }
    }

    private static ServerConfig needingCertificates(ServerConfig config) {
        TlsConfig tls = TlsConfig.defaults()
                .withIdentity(TLS.resolve("server.pem"), TLS.resolve("server.pem"))
                .withTrust(TLS.resolve("ca.pem"));
        return config.withSecurity(config.security().withSecureClients(tls, 0))
                .withPolicy(ServicePolicy.defaults().withRequiredSchemes(Set.of("x509")));
    }
}
