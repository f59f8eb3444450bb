package io.pinfold.rules;

import static io.pinfold.rules.Repository.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A part that is added to {@code .ci/run} must not be missing from the hosted checks. */
class WorkflowsTest {
    @Test
    void workflowHasAJobForEachPart() throws IOException {
        List<String> parts = lists(".ci/run", "parts=\\(([a-z -]+)\\)");

        assertFalse(parts.isEmpty());
        assertEquals(parts, lists(".github/workflows/checks.yml", "part: \\[(.+)]"));
    }

    private static List<String> lists(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .map(list -> list.group(1).replace(",", ""))
                .toList();
    }
}
