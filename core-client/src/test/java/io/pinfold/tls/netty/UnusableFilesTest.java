package io.pinfold.tls.netty;

import static io.pinfold.tls.netty.OwnCertificateTest.FILES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that Java reads without complaint but that cannot work, and those that OpenSSL 3 and keytool write by default. */
@Tag("slow")
class UnusableFilesTest {
    private static final Path RSA = FILES.resolve("pkcs8.pem");
    private static final TlsConfig SERVER = TlsConfig.defaults().withIdentity(RSA, RSA);
    /** Written by {@code openssl pkcs12 -export -nokeys}. */
    private static final Path OPENSSL_TRUST = FILES.resolve("openssl-trust.p12");

    private static final Path AUTHORITY = FILES.resolve("revoking-ca.pem");
    private static final Path REVOKED = FILES.resolve("revoking-list.pem");

    @TempDir
    private Path directory;

    @Test
    void trustStoreFromKeytoolNeedsItsPassword() throws Exception {
        Path trust = keytoolTrustStore();

        accept(SERVER.withTrust(trust, "secret"));
        assertRejected(SERVER.withTrust(trust), "password", "openssl pkcs12 -nodes -in " + trust);
        assertThrows(
                IOException.class,
                () -> ReloadingSslContext.forClient(TlsConfig.defaults().withTrust(trust)));
    }

    @Test
    void trustStoreFromOpenSslIsRejectedWithTheCommandThatConvertsIt() {
        assertRejected(
                SERVER.withTrust(OPENSSL_TRUST, "secret"),
                "no certificate",
                "openssl pkcs12 -nodes -in " + OPENSSL_TRUST);
    }

    @Test
    void serverThatRequestsNoCertificatesNeedsNoAuthorities() throws IOException {
        accept(SERVER.withTrust(OPENSSL_TRUST, "secret").withClients(TlsConfig.PeerCertificate.NOT_ASKED));
    }

    @Test
    void trustStoreWithoutAuthoritiesDoesNotReplaceAGoodOne() throws Exception {
        Path trust = keytoolTrustStore();
        try (ReloadingSslContext context = ReloadingSslContext.forServer(SERVER.withTrust(trust, "secret"))) {
            SSLContext good = context.javaContext();
            Files.copy(OPENSSL_TRUST, trust, REPLACE_EXISTING);
            context.refresh();
            assertSame(good, context.javaContext());

            keytoolTrustStore();
            context.refresh();
            assertNotSame(good, context.javaContext());
        }
    }

    @Test
    void keyStoresFromOpenSslWorkWithAndWithoutAPassword() throws IOException {
        accept(identity("openssl.p12", "secret"));
        accept(identity("empty-password.p12", ""));
        assertRejected(identity("openssl.p12", ""), "openssl.p12", "password");
    }

    @Test
    void keyFromOpenSslReqIsRejectedWithTheCommandThatConvertsIt() {
        assertRejected(
                identity("des3.pem", "secret"),
                "openssl pkcs8 -topk8 -v2 aes-256-cbc -in " + FILES.resolve("des3.pem"));
    }

    @Test
    void keyInBinaryFormIsRead() throws Exception {
        Path key = Files.write(
                directory.resolve("key.der"), PemFile.read(RSA).key("").getEncoded());

        accept(TlsConfig.defaults().withIdentity(RSA, key));
    }

    @Test
    void authoritiesInPkcs7FormAreRead() throws Exception {
        byte[] bundle = CertificateFactory.getInstance("X.509")
                .generateCertPath(PemFile.read(AUTHORITY).certificates())
                .getEncoded("PKCS7");
        String text =
                "-----BEGIN PKCS7-----\n" + Base64.getMimeEncoder().encodeToString(bundle) + "\n-----END PKCS7-----\n";

        accept(SERVER.withTrust(Files.writeString(directory.resolve("ca.p7b"), text)));
    }

    @Test
    void certificateForClientsDoesNotServe() throws IOException {
        assertRejected(identity("client-only.pem", ""), "client-only.pem", "serverAuth");
        ReloadingSslContext.forClient(identity("client-only.pem", "")).close();
    }

    @Test
    void keyMustFitOneOfTheCipherSuites() throws IOException {
        List<String> suites = List.of("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");

        accept(identity("sec1.pem", "").withCiphers(suites));
        assertRejected(SERVER.withCiphers(suites), RSA.toString(), "cipher suites");
    }

    @Test
    void revocationListMustComeFromATrustedAuthority() throws IOException {
        Path marked = Files.writeString(directory.resolve("lists.pem"), "\uFEFF" + Files.readString(REVOKED));

        accept(SERVER.withTrust(AUTHORITY).withRevoked(marked));
        assertRejected(SERVER.withTrust(RSA).withRevoked(REVOKED), REVOKED.toString(), "trusted authority");
    }

    @Test
    void expiredRevocationListIsNotReloaded() throws IOException {
        Path lists = Files.copy(REVOKED, directory.resolve("lists.pem"));
        Clock afterExpiry = Clock.fixed(Instant.parse("2126-11-01T00:00:00Z"), ZoneOffset.UTC);
        try (ReloadingSslContext context =
                new ReloadingSslContext(SERVER.withTrust(AUTHORITY).withRevoked(lists), true, afterExpiry)) {
            SSLContext first = context.javaContext();
            Files.writeString(lists, Files.readString(REVOKED) + "\n");
            context.refresh();

            assertSame(first, context.javaContext());
        }
    }

    /** Writes what {@code keytool -importcert} writes. */
    private Path keytoolTrustStore() throws Exception {
        Path file = directory.resolve("trust.p12");
        KeyStore store = TlsFiles.authorities(AUTHORITY, TlsConfig.defaults());
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "secret".toCharArray());
        }
        return file;
    }

    private static TlsConfig identity(String name, String password) {
        return TlsConfig.defaults().withIdentity(FILES.resolve(name), FILES.resolve(name), password);
    }

    private static void accept(TlsConfig config) throws IOException {
        ReloadingSslContext.forServer(config).close();
    }

    private static void assertRejected(TlsConfig config, String... expected) {
        String message = assertThrows(IOException.class, () -> accept(config)).getMessage();
        for (String part : expected) {
            assertTrue(message.contains(part), message);
        }
    }
}
