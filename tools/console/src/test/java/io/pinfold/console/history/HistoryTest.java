package io.pinfold.console.history;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.console.history.Event.Kind;
import io.pinfold.console.history.Event.Lane;
import io.pinfold.console.history.History.Span;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the file keeps, and what its faults cost. */
@Tag("slow")
class HistoryTest {
    /** The beginning of a step of all spans. */
    private static final long NOON = 1_800_000_000_000L;

    private static final long STEP = Span.HOUR.stepMillis();
    private static final long HOUR = 360 * STEP;
    private static final Event FAILURE = new Event(NOON, Kind.FAILURE, 2, 7, 120, "member 1 was silent");

    @TempDir
    private Path dir;

    private History open() {
        return new History(dir, Runnable::run);
    }

    private Path file() {
        return dir.resolve(History.FILE);
    }

    private static Point sessions(int count) {
        return new Point().add(Measure.SESSIONS, count);
    }

    /** {@return the known values of a span, the oldest first} */
    private static List<Double> known(History history, Span span, Measure measure, long now) {
        return history.points(span, now).stream()
                .flatMapToDouble(point -> point.get(measure).stream())
                .boxed()
                .toList();
    }

    private void saveAnHour() {
        History history = open();
        for (int i = 0; i < 360; i++) {
            history.add(NOON + i * STEP, sessions(i));
        }
        history.add(FAILURE);
        history.save().join();
    }

    @Test
    void pointsAndEventsSurviveARestart() {
        saveAnHour();
        History second = open();
        second.add(NOON + HOUR, sessions(1_000));
        second.save().join();

        History third = open();

        List<Double> hour = known(third, Span.HOUR, Measure.SESSIONS, NOON + HOUR);
        assertEquals(List.of(1.0, 359.0, 1_000.0), List.of(hour.get(0), hour.get(358), hour.get(359)));
        assertEquals(List.of(179.0, 359.0, 1_000.0), known(third, Span.WEEK, Measure.SESSIONS, NOON + HOUR));
        assertEquals(List.of(FAILURE), third.events(Lane.LEADER));
    }

    @Test
    void onlyTheOwnerCanReadTheFileAlsoIfAnEarlierVersionCreatedIt() throws IOException {
        saveAnHour();
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file())));

        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));
        open().save().join();

        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file())));
        assertEquals(List.of(FAILURE), open().events(Lane.LEADER));
    }

    @Test
    void timeWithoutAReadingIsAGapAndNotZero() {
        History history = open();
        history.add(NOON, sessions(0));
        history.add(NOON + 2 * STEP, sessions(5));

        List<Point> last = history.points(Span.HOUR, NOON + 2 * STEP).subList(357, 360);

        assertEquals(
                List.of(OptionalDouble.of(0), OptionalDouble.empty(), OptionalDouble.of(5)),
                last.stream().map(point -> point.get(Measure.SESSIONS)).toList());
        assertEquals(OptionalDouble.empty(), last.get(0).get(Measure.WAITERS));
    }

    @Test
    void pointsOfAnotherRoundAreNotShownAfterALongStopOrWithAClockThatWasSetBack() {
        saveAnHour();

        assertEquals(List.of(), known(open(), Span.HOUR, Measure.SESSIONS, NOON + 3 * HOUR));
        assertEquals(List.of(), known(open(), Span.HOUR, Measure.SESSIONS, NOON - STEP));
    }

    @Test
    void longerStepsHaveTheMeanOfRatesAndThePeakOfTheRest() {
        History history = open();
        for (int value : new int[] {10, 70, 10}) {
            history.add(
                    NOON + value * 1_000L,
                    new Point().add(Measure.WRITES, value).add(Measure.LATENCY, value));
        }
        history.add(NOON, new Point());

        assertEquals(List.of(30.0), known(history, Span.DAY, Measure.WRITES, NOON));
        assertEquals(List.of(70.0), known(history, Span.DAY, Measure.LATENCY, NOON));
    }

    @Test
    void fileKeepsItsSizeAndAFlappingMemberPushesOutNoLeader() throws IOException {
        saveAnHour();
        long size = Files.size(file());
        History history = open();
        for (int i = 0; i < 10_000; i++) {
            history.add(NOON + i * HOUR, sessions(i));
            history.add(Event.of(NOON + i, Kind.MEMBER_DOWN, 3, ""));
        }
        history.save().join();

        assertEquals(size, Files.size(file()));
        assertTrue(size < 480_000, () -> size + " bytes");
        assertEquals(history.events(Lane.MEMBERS), open().events(Lane.MEMBERS));
        assertEquals(NOON + 9_999, open().events(Lane.MEMBERS).get(0).atMillis());
        assertEquals(List.of(FAILURE), open().events(Lane.LEADER));
    }

    @Test
    void longDetailIsCutBetweenCharacters() {
        History history = open();
        history.add(Event.of(NOON, Kind.SETTINGS, 1, "€".repeat(1_000)));
        history.save().join();

        assertTrue(open().events(Lane.CONFIGURATION).get(0).detail().matches("€{50,100}"));
    }

    @Test
    void damagedBytesCostOnlyTheirPoints() throws IOException {
        saveAnHour();
        byte[] bytes = Files.readAllBytes(file());
        bytes[5] ^= 1; // the number of the format
        bytes[1_000] ^= 1;
        bytes[2_000] ^= 1;
        Files.write(file(), bytes);

        History history = open();

        assertEquals(
                358,
                known(history, Span.HOUR, Measure.SESSIONS, NOON + HOUR - 1).size());
        assertEquals(List.of(FAILURE), history.events(Lane.LEADER));
        assertEquals("", history.problem());
    }

    @Test
    void fileThatWasCutKeepsItsBeginningAndIsMadeWhole() throws IOException {
        saveAnHour();
        byte[] bytes = Files.readAllBytes(file());
        Files.write(file(), Arrays.copyOf(bytes, 10_000));

        open().save().join();

        assertEquals(bytes.length, Files.size(file()));
        assertEquals(
                93, known(open(), Span.HOUR, Measure.SESSIONS, NOON + HOUR - 1).size());
    }

    @Test
    void randomBytesAreAnEmptyHistory() throws IOException {
        byte[] noise = new byte[1 << 20];
        new Random(1).nextBytes(noise);
        Files.write(file(), noise);

        History history = open();
        history.add(FAILURE);
        history.save().join();

        assertEquals(List.of(), known(open(), Span.WEEK, Measure.SESSIONS, NOON));
        assertEquals(List.of(FAILURE), open().events(Lane.LEADER));
    }

    /** Version 0.2.0 wrote the file, with the content of {@link #saveAnHour} and a change of the settings. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fileOfFormat1IsConverted(boolean isHeaderDamaged) throws IOException {
        try (InputStream in = new GZIPInputStream(HistoryTest.class.getResourceAsStream("format-1.gz"))) {
            byte[] bytes = in.readAllBytes();
            bytes[5] = (byte) (isHeaderDamaged ? 1 : 0);
            Files.write(file(), bytes);
        }
        History converted = open();
        converted.add(NOON + HOUR - 1, new Point().add(Measure.HEAP, 42));
        converted.save().join();

        History history = open();

        assertEquals("", history.problem());
        assertEquals(
                360,
                known(history, Span.HOUR, Measure.UNREACHABLE, NOON + HOUR - 1).size());
        assertEquals(List.of(179.0, 359.0), known(history, Span.WEEK, Measure.SESSIONS, NOON + HOUR));
        assertEquals(List.of(42.0), known(history, Span.HOUR, Measure.HEAP, NOON + HOUR - 1));
        assertEquals(List.of(FAILURE), history.events(Lane.LEADER));
        assertEquals(
                "tickTime changed", history.events(Lane.CONFIGURATION).get(0).detail());
    }

    @Test
    void fileOfAnotherFormatIsLeftAlone() throws IOException {
        new SlotFile(file(), 3, 1_000, 0, Runnable::run).save().join();
        byte[] before = Files.readAllBytes(file());

        History history = open();
        history.add(FAILURE);
        history.save().join();

        assertArrayEquals(before, Files.readAllBytes(file()));
        assertTrue(history.problem().contains("format 3"), history.problem());
        assertEquals(List.of(FAILURE), history.events(Lane.LEADER));
    }

    @Test
    void historyThatCannotBeWrittenSaysSoAndIsSavedLater() throws IOException {
        History history = open();
        history.save().join();
        Files.delete(file());
        Files.createDirectory(file());

        history.add(FAILURE);
        history.save().join();
        history.save().join();
        assertTrue(history.problem().contains("cannot be written"), history.problem());

        Files.delete(file());
        history.save().join();
        history.save().join();
        assertEquals("", history.problem());
        assertEquals(List.of(FAILURE), open().events(Lane.LEADER));
    }

    @Test
    void diskThatHangsHoldsOneWriteAndLosesNothing() {
        List<Runnable> writes = new ArrayList<>();
        History history = new History(dir, writes::add);
        for (int i = 0; i < 100; i++) {
            history.add(NOON + i * STEP, sessions(i));
            assertTrue(!history.save().isDone());
        }
        assertEquals(1, writes.size());

        writes.get(0).run();
        var _ = history.save();
        writes.get(1).run();

        assertEquals(
                100, known(open(), Span.HOUR, Measure.SESSIONS, NOON + HOUR - 1).size());
    }
}
