package io.pinfold.kerberos;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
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

    /** The JDK takes the mark for a part of the first section's name, or for a syntax error if a comment follows it. */
    @ParameterizedTest
    @CsvSource({"UTF-8, ''", "UTF-8, /* users */", "UTF-16LE, ''", "UTF-16BE, ''"})
    void byteOrderMarkIsNamed(String encoding, String comment) throws IOException {
        String text =
                "\uFEFF" + comment + "Server { \r\n a.DigestLoginModule required user_bob=\"sch\u00f6n\"; \r\n}; \r\n";
        String file = Files.writeString(directory.resolve("jaas.conf"), text, Charset.forName(encoding))
                .toString();
        System.setProperty(JaasSection.FILE, file);
        Configuration.setConfiguration(null);

        String message = assertThrows(IOException.class, () -> JaasSection.find("Server"))
                .getMessage();
        assertTrue(message.contains("byte-order mark"), message);
    }
}
