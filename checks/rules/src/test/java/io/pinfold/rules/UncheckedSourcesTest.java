package io.pinfold.rules;

import static io.pinfold.rules.Repository.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The list of files that Error Prone and NullAway skip can only shrink. */
class UncheckedSourcesTest {
    /** An upper bound would let each removed file make room for a new one. */
    private static final int FILES = 1557;

    /** A pattern would exempt new files, and so would the name of a deleted file when it is used again. */
    @Test
    void everyEntryIsAnExistingFile() throws IOException {
        assertEquals(
                List.of(),
                Repository.uncheckedSources().stream()
                        .filter(entry -> !Files.isRegularFile(ROOT.resolve(entry)))
                        .toList(),
                "Remove these from .mvn/unchecked-sources.properties");
    }

    @Test
    void listDoesNotGrow() throws IOException {
        assertEquals(
                FILES,
                Repository.uncheckedSources().size(),
                "New files have to pass Error Prone and NullAway. If you have removed a file, lower FILES");
    }
}
