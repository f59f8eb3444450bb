package io.pinfold.rules;

import static io.pinfold.rules.Repository.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/** The list of files that Error Prone and NullAway skip can only shrink. */
class UncheckedSourcesTest {
    private static final int MAX_FILES = 1619;

    /** A pattern would exempt new files, and so would the name of a deleted file when it is used again. */
    @Test
    void everyEntryIsAnExistingFile() throws IOException {
        assertEquals(
                List.of(),
                entries().stream()
                        .filter(entry -> !Files.isRegularFile(ROOT.resolve(entry)))
                        .toList(),
                "Remove these from .mvn/unchecked-sources.properties");
    }

    @Test
    void listDoesNotGrow() throws IOException {
        assertTrue(entries().size() <= MAX_FILES, "New files have to pass Error Prone and NullAway");
    }

    private static List<String> entries() throws IOException {
        Properties file = new Properties();
        file.load(new StringReader(Repository.read(ROOT.resolve(".mvn/unchecked-sources.properties"))));
        return List.of(file.getProperty("unchecked.sources").split("\\|", -1));
    }
}
