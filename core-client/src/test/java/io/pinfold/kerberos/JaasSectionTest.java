package io.pinfold.kerberos;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated // a JVM has one JAAS configuration
@Tag("slow")
class JaasSectionTest {
    @TempDir
    private Path directory;

    @AfterEach
    void reset() {
        System.clearProperty(JaasSection.FILE);
        Configuration.setConfiguration(null);
    }

    @Test
    void fileWithByteOrderMarkAndTrailingSpacesIsRead() throws IOException {
        String file = use("UTF-8", "");

        Map<String, String> users = Map.of("bob", "sch\u00f6n");
        assertEquals(users, requireNonNull(JaasSection.find(file, "Server")).users());
        assertEquals(users, requireNonNull(JaasSection.find("Server")).users());
        assertNull(JaasSection.find("Client"));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, /* users */", "UTF-16LE, ''", "UTF-16BE, ''"})
    void byteOrderMarkThatTheJdkCannotParseIsNamed(String encoding, String comment) throws IOException {
        use(encoding, comment);

        String message = assertThrows(IOException.class, () -> JaasSection.find("Server"))
                .getMessage();
        assertTrue(message.endsWith("line 1 has a byte-order mark, so save it as UTF-8 without one"), message);
    }

    private String use(String encoding, String comment) throws IOException {
        String text =
                "\uFEFF" + comment + "Server { \r\n a.DigestLoginModule required user_bob=\"sch\u00f6n\"; \r\n}; \r\n";
        String file = Files.writeString(directory.resolve("jaas.conf"), text, Charset.forName(encoding))
                .toString();
        System.setProperty(JaasSection.FILE, file);
        Configuration.setConfiguration(null);
        return file;
    }
}
