package io.pinfold.server.tls;

import io.pinfold.tls.TlsConfig;
import io.pinfold.tls.netty.ReloadingSslContext;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;

/** The certificates of the interoperability tests. */
public final class TestCertificates {
    public static final Path FILES = Path.of("../checks/interop/src/test/resources/tls");

    private TestCertificates() {}

    public static TlsConfig of(String name) {
        Path identity = FILES.resolve(name + ".pem");
        return TlsConfig.defaults().withTrust(FILES.resolve("ca.pem")).withIdentity(identity, identity);
    }

    public static SSLContext clientContext(String name) throws IOException {
        try (ReloadingSslContext keys = ReloadingSslContext.forClient(of(name))) {
            return keys.javaContext();
        }
    }
}
