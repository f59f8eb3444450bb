package io.pinfold.runner;

import io.pinfold.client.ClientBuilder;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.TransportSecurity;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Servers with a TLS port, and their clients. */
final class SecureServers {
    private static final Path FILES = Path.of("../interop/src/test/resources/tls");

    private SecureServers() {}

    static TlsConfig identity(String name) {
        Path file = FILES.resolve(name + ".pem");
        return TlsConfig.defaults().withTrust(FILES.resolve("ca.pem")).withIdentity(file, file);
    }

    static PinfoldServer start(String identity) throws IOException {
        return PinfoldServer.start(ServerConfig.standalone()
                .withSecurity(TransportSecurity.defaults().withSecureClients(identity(identity), 0)));
    }

    static ClientBuilder clientOf(PinfoldServer server, TlsConfig tls) {
        return PinfoldClient.builder("127.0.0.1:" + server.secureClientPort())
                .tls(tls)
                .operationTimeout(Duration.ofMinutes(1));
    }
}
