package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServicePolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whoever copies the data of a server leaves a trace. */
@Timeout(120)
@Tag("slow")
class CopiedFilesTest {
    @Test
    void eachCopiedFileIsInTheAuditLog(@TempDir Path dir) throws Exception {
        Path password = Files.writeString(dir.resolve("super"), "secret\n");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        String login = "Authorization: Basic " + Base64.getEncoder().encodeToString("super:secret".getBytes(UTF_8));
        try (PinfoldServer server = LoginTest.start(LoginTest.config()
                        .withDataDir(dir.resolve("data"))
                        .withPolicy(ServicePolicy.defaults().withSuperPasswordFile(password)));
                AuditLines audit = new AuditLines()) {
            RawHttp http = new RawHttp(server.adminAddress());
            String first = http.get("/files", login).body().replaceFirst("(?s) .*", "");

            assertEquals(200, http.get("/files/" + first, login).status());

            List<String> lines = audit.with("operation=readFile");
            assertEquals(1, lines.size(), lines::toString);
            assertTrue(lines.get(0).startsWith("user=super\tip=127.0.0.1\t"), lines::toString);
            assertTrue(lines.get(0).endsWith("file=" + first + "\tresult=success"), lines::toString);
        }
    }
}
