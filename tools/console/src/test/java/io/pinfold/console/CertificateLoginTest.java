package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.PinfoldServer;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whom the port for operators lets in by certificate: those whom the port for clients would let in. */
@Timeout(120)
@Tag("slow")
class CertificateLoginTest {
    private static final Path TLS = Path.of("../../checks/interop/src/test/resources/tls");
    private static final Path OWN = TLS.resolve("server.pem");

    @Test
    void certificateWithoutTheAddressOfItsOwnerIsRefusedAndAudited() throws Exception {
        TlsConfig careful = TlsConfig.defaults()
                .withIdentity(OWN, OWN)
                .withTrust(TLS.resolve("ca.pem"))
                .withClientAddressesCompared(true);
        try (PinfoldServer server = PinfoldServer.start(LoginTest.config().withAdminTls(careful));
                AuditLines audit = new AuditLines()) {
            int port = server.adminAddress().getPort();
            assertEquals(200, RawHttp.encrypted(port, OWN).get("/livez").status());

            RawHttp alice = RawHttp.encrypted(port, TLS.resolve("alice.pem"));
            assertThrows(IOException.class, () -> alice.get("/livez"));
            List<String> lines = audit.with("does not contain its address 127.0.0.1");
            assertEquals(1, lines.size());
            assertTrue(lines.get(0).startsWith("ip=127.0.0.1\toperation=authenticate\tscheme=tls\t"), lines::toString);
        }
    }
}
