package io.pinfold.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SampleTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final StringWriter told = new StringWriter();
    private final Narrator say = new Narrator(new PrintWriter(told), false);

    static List<String> names() {
        return Sample.all().stream().map(Sample::name).toList();
    }

    @ParameterizedTest
    @MethodSource("names")
    @Tag("slow")
    void sampleSucceedsOnAnEmbeddedServer(String name) {
        String checked = assertTimeoutPreemptively(PATIENCE, () -> {
            try (SampleEnvironment environment = SampleEnvironment.embedded()) {
                return sample(name).run(environment, say);
            }
        });

        assertFalse(checked.isBlank());
        assertTrue(told.toString().contains("fault"), told.toString());
    }

    @ParameterizedTest
    @MethodSource("names")
    @Tag("long")
    void sampleSucceedsTwiceOnExternalServers(String name) {
        assertTimeoutPreemptively(PATIENCE, () -> {
            try (SampleEnvironment host = SampleEnvironment.embedded();
                    SampleEnvironment guest = SampleEnvironment.at(host.servers())) {
                sample(name).run(guest, say);
                sample(name).run(guest, say);
            }
        });
    }

    @Test
    @Tag("slow")
    void tourRunsEverySampleAndMeasuresLatencies() {
        assertTimeoutPreemptively(Duration.ofSeconds(60), () -> {
            try (SampleEnvironment environment = SampleEnvironment.embedded()) {
                new Tour(environment, say, 20).run();
            }
        });

        String story = told.toString();
        for (Sample sample : Sample.all()) {
            assertTrue(story.contains("\n" + sample.name() + "  " + sample.shows()), story);
        }
        assertTrue(story.contains("operation"), story);
        assertFalse(story.contains("\033["), "The output has no colours by default");
    }

    @Test
    @Tag("slow")
    void routerThatLearnsNothingKnowsNoWorkers() throws Exception {
        try (SampleEnvironment environment = SampleEnvironment.embedded()) {
            assertThrows(AssertionError.class, () -> GroupSample.run(environment.servers(), worker -> {}, say::tell));
        }
    }

    @Test
    void violatedGuaranteeIsNamed() {
        SampleFailure e = assertThrows(SampleFailure.class, () -> SampleFailure.unless(false, "locks lock"));

        assertEquals("Violated guarantee: locks lock", e.getMessage());
    }

    private static Sample sample(String name) {
        return Sample.named(name).orElseThrow();
    }
}
