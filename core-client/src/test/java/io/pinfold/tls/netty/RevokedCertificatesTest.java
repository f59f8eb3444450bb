package io.pinfold.tls.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import io.pinfold.tls.TlsConfig;
import java.io.FileInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A certificate that says where its authority publishes a list, and what the file of the operator says. */
@Tag("long") // makes its own certificates
class RevokedCertificatesTest {
    @TempDir
    private Path directory;

    @Test
    void certificateIsRefusedWhenTheListIsOutOfDateAndNobodyIsAsked() throws Exception {
        keytool("-genkeypair -alias ca -dname CN=ca -keyalg EC -ext bc:c -ext ku=keyCertSign,cRLSign");
        keytool("-gencrl -alias ca -id 1 -validity 5 -file " + directory.resolve("valid"));
        keytool("-gencrl -alias ca -id 1 -startdate -10d -validity 5 -file " + directory.resolve("old"));
        byte[] published = Files.readAllBytes(directory.resolve("valid"));
        AtomicInteger questions = new AtomicInteger();
        HttpServer authority = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        authority.createContext("/", exchange -> {
            questions.incrementAndGet();
            exchange.sendResponseHeaders(200, published.length);
            exchange.getResponseBody().write(published);
            exchange.close();
        });
        authority.start();
        try {
            keytool("-genkeypair -alias server -signer ca -dname CN=server -keyalg EC -ext crl=uri:http://127.0.0.1:"
                    + authority.getAddress().getPort() + "/list");

            X509Certificate[] chain = {certificate("server")};
            trust("valid").checkServerTrusted(chain, "ECDHE_ECDSA");
            assertThrows(CertificateException.class, () -> trust("old").checkServerTrusted(chain, "ECDHE_ECDSA"));
            assertEquals(0, questions.get());
        } finally {
            authority.stop(0);
        }
    }

    private X509TrustManager trust(String list) throws Exception {
        Path authority = Files.write(directory.resolve("ca"), certificate("ca").getEncoded());
        TlsConfig careful = TlsConfig.defaults().withTrust(authority).withRevoked(directory.resolve(list));
        return (X509TrustManager)
                TlsFiles.trusting(authority, careful, Instant.MIN).getTrustManagers()[0];
    }

    private X509Certificate certificate(String name) throws Exception {
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (FileInputStream in =
                new FileInputStream(directory.resolve("keys.p12").toFile())) {
            keys.load(in, "secret".toCharArray());
        }
        return (X509Certificate) keys.getCertificate(name);
    }

    private void keytool(String arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of(arguments.split(" ")));
        command.addAll(List.of("-storepass", "secret", "-keystore"));
        command.add(directory.resolve("keys.p12").toString());
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        assertEquals(0, process.waitFor(), Files.readString(directory.resolve("output")));
    }
}
