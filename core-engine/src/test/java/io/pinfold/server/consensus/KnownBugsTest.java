package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Measures the checkers on {@link KnownBug}s. The search and the model checker get no script that was written for a bug. */
class KnownBugsTest {
    private static final int HISTORIES = Integer.getInteger("bugs.histories", 30_000);

    @Test
    void editsMatchTheCurrentSources() {
        KnownBug.all().forEach(bug -> assertFalse(bug.sources().isEmpty(), bug.name()));
    }

    @Test
    @Tag("slow")
    void modelCheckerPrintsAScriptThatFailsOnlyWithTheBug() {
        KnownBug bug = KnownBug.all().stream()
                .filter(one -> one.name().equals("LONGER_LOG_WINS"))
                .findFirst()
                .orElseThrow();
        Supplier<SmallCluster> faulty = SmallCluster.silent(ReplicaBuilds.compile(bug.sources()));
        Bounds bounds = Bounds.of("3 voters", Bounds.THREE, "write restart timeout", "");

        Counterexample found = ModelChecker.check(faulty, bounds).counterexample();

        assertNotNull(found);
        Counterexample shortest = found.shrink(faulty);
        assertThrows(Violation.class, () -> new Script(faulty.get()).run(shortest.script()));
        assertNull(Counterexample.play(new SmallCluster(), shortest.commands()));
    }

    @Test
    @Tag("slow")
    void scriptsNoticeTheDelaysThatTheyWereWrittenFor() throws IOException {
        List<KnownBug> delays =
                KnownBug.all().stream().filter(KnownBug::hasScript).toList();
        assertFalse(delays.isEmpty());
        for (KnownBug bug : delays) {
            String recorded = Files.readString(ScriptTest.SCRIPTS.resolve(bug.name() + ".script"));
            SmallCluster faulty = new SmallCluster(ReplicaBuilds.compile(bug.sources()), ReplicaBuilds::released, true);

            assertEquals(recorded, new Script(new SmallCluster()).run(recorded), bug.name());
            assertNotEquals(recorded, new Script(faulty).run(recorded), bug.name());
        }
    }

    /** {@link ModelCheckerTest} shows that the code without the edits passes these bounds. */
    @Test
    @Tag("slow")
    void modelCheckerNeedsEachConditionForFollowingTheFiles() {
        List<KnownBug> bugs = KnownBug.all().stream()
                .filter(bug -> bug.name().startsWith("files-"))
                .toList();
        assertFalse(bugs.isEmpty());
        for (KnownBug bug : bugs) {
            Supplier<SmallCluster> faulty = SmallCluster.silent(ReplicaBuilds.compile(bug.sources()));

            assertTrue(
                    Bounds.IGNORED_FILES.stream()
                            .anyMatch(
                                    bounds -> ModelChecker.check(faulty, bounds).counterexample() != null),
                    bug.name());
        }
    }

    /** {@code -Dbugs=all} runs the benchmark; {@code -Dbugs=NAME,NAME} runs a part of it. */
    @Test
    @EnabledIfSystemProperty(named = "bugs", matches = ".+")
    void checkersFindNineInTen() {
        List<String> names = List.of(System.getProperty("bugs").split(",", -1));
        List<KnownBug> bugs = KnownBug.all().stream()
                .filter(bug -> !bug.hasScript())
                .filter(bug -> names.contains("all") || names.contains(bug.name()))
                .toList();
        assertFalse(bugs.isEmpty(), () -> "known-bugs.txt has none of " + names);
        List<String> missed = new ArrayList<>();
        for (KnownBug bug : bugs) {
            String finding = find(bug);
            System.out.println(bug.name() + ": " + (finding == null ? "missed" : finding));
            if (finding == null) {
                missed.add(bug.name());
            }
        }
        assertTrue(
                missed.size() * 10 <= bugs.size(), () -> "Of " + bugs.size() + " bugs, these were missed: " + missed);
    }

    /** {@return how the bug was found, or null} A counterexample counts only if the code without the edits passes it. */
    private static @Nullable String find(KnownBug bug) {
        Supplier<SmallCluster> faulty = SmallCluster.silent(ReplicaBuilds.compile(bug.sources()));
        Supplier<SmallCluster> control = SmallCluster.silent(ReplicaVersion.current());
        NoveltySearch search = new NoveltySearch(faulty, false, 1);
        while (search.histories() < HISTORIES) {
            Counterexample found = search.run(100);
            if (found != null && Counterexample.play(control.get(), found.commands()) == null) {
                return found.violation().property + " in history " + search.histories();
            }
        }
        for (Bounds bounds : Bounds.all()) {
            Counterexample found = ModelChecker.check(faulty, bounds).counterexample();
            if (found != null && Counterexample.play(control.get(), found.commands()) == null) {
                return found.violation().property + " within " + bounds.name();
            }
        }
        return null;
    }
}
