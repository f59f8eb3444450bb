package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Security;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.KeyAgreement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the native provider does, and what stays with the JDK. {@link ServerCommandTest} checks how the command selects it. */
@Tag("slow")
@Isolated
@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64", "aarch64"})
class NativeCryptoTest {
    private static final String NATIVE = "AmazonCorrettoCryptoProvider";
    private static final Path TLS = Path.of("../../checks/interop/src/test/resources/tls");

    @TempDir
    private Path directory;

    @AfterEach
    void uninstall() {
        Security.removeProvider("PinfoldNativeCrypto");
    }

    @Test
    void providerSignsAndExchangesKeysButTheJdkVerifies() throws Exception {
        NativeCrypto.install();
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        KeyAgreement exchange = KeyAgreement.getInstance("ECDH");
        exchange.init(keys.getPrivate());
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(keys.getPrivate());
        Signature verifier = Signature.getInstance("SHA256withECDSA");
        verifier.initVerify(keys.getPublic());

        assertTrue(verifier.verify(signer.sign()));
        assertEquals(NATIVE, generator.getProvider().getName());
        assertEquals(NATIVE, exchange.getProvider().getName());
        assertEquals(NATIVE, signer.getProvider().getName());
        assertEquals("SunEC", verifier.getProvider().getName());
    }

    @ParameterizedTest
    @CsvSource({
        "RSA, SHA256withRSA",
        "RSA, RSASSA-PSS",
        "EC, SHA384withECDSA",
        "RSASSA-PSS, RSASSA-PSS",
        "Ed25519, Ed25519"
    })
    void everyKindOfKeySignsAgainAndAgain(String kind, String algorithm) throws Exception {
        KeyPair keys = generateWithTheJdk(kind);
        NativeCrypto.install();
        for (byte message = 0; message < 3; message++) {
            Signature signer = Signature.getInstance(algorithm);
            signer.initSign(keys.getPrivate());
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(keys.getPublic());
            for (Signature each : List.of(signer, verifier)) {
                if (algorithm.equals("RSASSA-PSS")) {
                    each.setParameter(new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
                }
                each.update(message);
            }

            assertTrue(verifier.verify(signer.sign()));
        }
    }

    @ParameterizedTest
    @CsvSource({"RSA, SHA256withRSA", "EC, SHA256withECDSA"})
    void keyIsConvertedOnlyOnce(String kind, String algorithm) throws Exception {
        PrivateKey key = generateWithTheJdk(kind).getPrivate();
        AtomicInteger reads = new AtomicInteger();
        PrivateKey counted = (PrivateKey) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PrivateKey.class}, (proxy, method, arguments) -> {
                    reads.addAndGet(method.getName().equals("getEncoded") ? 1 : 0);
                    return method.invoke(key, arguments);
                });
        NativeCrypto.install();
        Signature.getInstance(algorithm).initSign(counted);
        assertTrue(reads.getAndSet(0) > 0);

        Signature second = Signature.getInstance(algorithm);
        second.initSign(counted);

        assertEquals(NATIVE, second.getProvider().getName());
        assertEquals(0, reads.get());
    }

    private static KeyPair generateWithTheJdk(String kind) throws NoSuchAlgorithmException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(kind);
        if (kind.startsWith("RSA")) {
            generator.initialize(1024);
        }
        return generator.generateKeyPair();
    }

    @Test
    void signatureOnACurveThatOnlyTheProviderSupportsIsStillRefused() throws Exception {
        NativeCrypto.install();
        try (InputStream file = Files.newInputStream(Path.of("src/test/resources/p224-ca.pem"))) {
            Certificate selfSigned = CertificateFactory.getInstance("X.509").generateCertificate(file);

            assertThrows(SignatureException.class, () -> selfSigned.verify(selfSigned.getPublicKey()));
        }
    }

    @Test
    void clientsOfBothProtocolsAreServed() throws IOException {
        NativeCrypto.install();
        Path alice = TLS.resolve("alice.pem");
        TlsConfig tls = TlsConfig.defaults().withTrust(TLS.resolve("ca.pem")).withIdentity(alice, alice);
        try (PinfoldServer server = start()) {
            for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
                try (PinfoldClient client = PinfoldClient.builder("127.0.0.1:" + server.secureClientPort())
                        .tls(tls.withProtocols(List.of(protocol)))
                        .build()) {
                    assertTrue(client.whoAmI().toString().contains("CN=alice"));
                }
            }
        }
    }

    @Test
    void serverInsideAnApplicationLeavesTheProvidersAlone() throws IOException {
        List<Provider> before = List.of(Security.getProviders());
        try (PinfoldServer server = start()) {
            assertEquals(before, List.of(Security.getProviders()));
        }
    }

    private PinfoldServer start() throws IOException {
        List<String> lines = List.of(
                "dataDir=" + directory.resolve("data"),
                "secureClientPort=0",
                "secureClientPortAddress=127.0.0.1",
                "ssl.keyStore.location=" + TLS.resolve("server.pem"),
                "ssl.trustStore.location=" + TLS.resolve("ca.pem"),
                "pinfold.jmx=false",
                "pinfold.nativeCrypto=true");
        return PinfoldServer.start(ServerConfig.load(Files.write(directory.resolve("zoo.cfg"), lines)));
    }
}
