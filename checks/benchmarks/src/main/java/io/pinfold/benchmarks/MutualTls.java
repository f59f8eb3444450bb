package io.pinfold.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.client.ClientBuilder;
import io.pinfold.client.PinfoldClient;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** Certificates with RSA keys of 2,048 bits, and the settings with which servers and clients use them. Immutable. */
record MutualTls(Path authority, Path server, Path client) {
    private static final String SIGNED =
            " -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:false -addext subjectAltName=IP:127.0.0.1,DNS:localhost";

    /** Creates new certificates in the build directory, with the command {@code openssl}. */
    static MutualTls create() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(Checkout.root().resolve("checks/benchmarks/target"), "tls-");
        request(directory, "-subj /CN=ca -keyout ca.key -out ca.pem");
        request(directory, "-subj /CN=server -keyout server.pem -out server.pem" + SIGNED);
        request(directory, "-subj /CN=client -keyout client.pem -out client.pem" + SIGNED);
        return new MutualTls(
                directory.resolve("ca.pem"), directory.resolve("server.pem"), directory.resolve("client.pem"));
    }

    private static void request(Path directory, String options) throws IOException, InterruptedException {
        Process openssl = new ProcessBuilder(("openssl req -x509 -nodes -newkey rsa:2048 " + options).split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
        if (openssl.waitFor() != 0) {
            throw new IOException("openssl cannot create a certificate: " + output);
        }
    }

    /** {@return the lines of a member's zoo.cfg} ZooKeeper is tuned with BoringSSL and a limit on handshakes. */
    List<String> settings(Product product, int port) {
        List<String> lines = new ArrayList<>(
                List.of("secureClientPort=" + port, "secureClientPortAddress=127.0.0.1", "sslQuorum=true"));
        for (String prefix : List.of("ssl", "ssl.quorum")) {
            lines.add(prefix + ".keyStore.location=" + server);
            lines.add(prefix + ".trustStore.location=" + authority);
        }
        switch (product) {
            case PINFOLD, PINFOLD_NATIVE -> lines.add("pinfold.nativeCrypto=" + (product == Product.PINFOLD_NATIVE));
            case ZOOKEEPER ->
                lines.addAll(List.of(
                        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                        "ssl.sslProvider=OPENSSL",
                        "netty.server.outstandingHandshake.limit=250"));
            case ETCD, REDIS -> throw new IllegalArgumentException(product.title + " is not measured with TLS");
        }
        return lines;
    }

    /** {@return a builder of Pinfold's client, for plaintext if {@code tls} is null} */
    static ClientBuilder pinfoldClient(String servers, @Nullable MutualTls tls) {
        ClientBuilder builder = PinfoldClient.builder(servers);
        return tls == null
                ? builder
                : builder.tls(TlsConfig.defaults().withTrust(tls.authority).withIdentity(tls.client, tls.client));
    }

    /** {@return the settings of ZooKeeper's client, for plaintext if {@code tls} is null} */
    static ZKClientConfig zooKeeperClient(@Nullable MutualTls tls) {
        ZKClientConfig config = new ZKClientConfig();
        if (tls != null) {
            config.setProperty("zookeeper.client.secure", "true");
            config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
            config.setProperty("zookeeper.ssl.sslProvider", "OPENSSL");
            config.setProperty("zookeeper.ssl.keyStore.location", tls.client.toString());
            config.setProperty("zookeeper.ssl.trustStore.location", tls.authority.toString());
        }
        return config;
    }
}
