package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.samples.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The names that the command accepts. {@code SampleAppsTest} runs the applications themselves. */
@Tag("slow")
class AppCommandTest {
    private static final String APP = "pinfold app ([a-z]+)";

    @Test
    void listsOneApplicationForEachRecipeModule() {
        Invocation list = Invocation.of("app");

        assertEquals(0, list.exitCode());
        assertEquals(Set.of("locks", "election", "queue", "config", "groups"), names(APP, list.out()));
    }

    @Test
    void unknownNameIsAnsweredWithTheValidOnes() {
        Invocation wrong = Invocation.of("app lock");

        assertEquals(2, wrong.exitCode());
        assertTrue(wrong.err().contains("no application named lock; choose one of locks, election"), wrong.err());
    }

    @Test
    void readmeOfTheSamplesListsEveryApplication() throws IOException {
        String readme = Files.readString(Path.of("../../samples/README.md"));

        assertEquals(names(APP, Invocation.of("app").out()), names(APP, readme));
    }

    @Test
    void sampleCommandListsEveryDemo() {
        assertEquals(
                Sample.all().stream().map(Sample::name).collect(Collectors.toSet()),
                names("pinfold sample ([a-z-]+)", Invocation.of("sample").out()));
    }

    private static Set<String> names(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }
}
