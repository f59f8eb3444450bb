package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SimCommandTest {
    @Test
    void successfulSeedIsReported() {
        Run run = Run.of("sim --seed 3");

        assertEquals(0, run.exitCode(), run.out() + run.err());
        assertTrue(run.out().startsWith("seed 3: all guarantees hold"), run.out());
    }

    @Test
    void manySeedsAreSummedUpWithTheirRareStates() {
        Run run = Run.of("sim --without-recipes --seed 5 --seeds 3");

        assertEquals(0, run.exitCode(), run.out() + run.err());
        assertTrue(run.out().startsWith("3 seeds from 5 on: all guarantees hold"), run.out());
        assertTrue(run.out().contains("rarest states: "), run.out());
    }

    @Test
    void failureIsReportedWithItsPlanAndTheCommandToRepeatIt() {
        Run run = Run.of("sim --without-recipes --break VOTE_LOST --seeds 2");

        assertEquals(1, run.exitCode());
        String again = run.out()
                .lines()
                .filter(line -> line.startsWith("again: ./pinfold "))
                .findFirst()
                .orElseThrow(() -> new AssertionError(run.out()));
        Run second = Run.of(again.substring("again: ./pinfold ".length()));
        assertEquals(1, second.exitCode());
        assertEquals(run.out().lines().findFirst(), second.out().lines().findFirst());
    }

    @Test
    void engineWithoutARuleIsFoundOut() {
        Run run = Run.of("sim --without-recipes --break LONGER_LOG_WINS --seeds 100");

        assertEquals(1, run.exitCode(), run.out() + run.err());
        assertTrue(run.out().contains("--break LONGER_LOG_WINS --seed "), run.out());
    }

    @Test
    void seedsAfterAFailureRunWithKeepGoing() {
        Run run = Run.of("sim --without-recipes --break VOTE_LOST --seeds 2 --threads 1 --keep-going");

        assertEquals(1, run.exitCode(), run.out() + run.err());
        assertTrue(run.out().contains("0 seeds from 1 on: "), run.out());
        String list = run.out().substring(run.out().indexOf("2 more seeds failed:"));
        assertTrue(list.contains("seed 1: ") && list.contains("seed 2: "), list);
    }

    @Test
    void daysOfAnApplicationNeedNoFaultsOfServers() {
        Run refused = Run.of("sim --days 1 --break VOTE_LOST");

        assertEquals(2, refused.exitCode(), refused.out() + refused.err());
        assertTrue(refused.err().contains("--days must be at least 1"), refused.err());
    }

    @Test
    void planRunsFromItsFile(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(
                dir.resolve("some.plan"), FaultPlanner.of(4).with(List.of()).text());

        Run run = Run.of("sim --plan " + file + " --story");

        assertEquals(0, run.exitCode(), run.out() + run.err());
        assertTrue(run.out().contains("is the first to commit"), run.out());
        assertTrue(run.out().contains("plan " + file + ": all guarantees hold"), run.out());
    }

    @Test
    void unknownBugIsRefused() {
        Run run = Run.of("sim --break NOTHING");

        assertEquals(2, run.exitCode());
        for (String known : List.of("VOTE_LOST", "TWO_LEADERS", "ONE_VOTE")) {
            assertTrue(
                    run.err()
                            .matches("pinfold: --break NOTHING is unknown; valid values are .*\\b" + known + "\\b.*\n"),
                    run.err());
        }
    }

    /** Otherwise all guarantees would hold, because nothing was broken. */
    @Test
    void bugOfAFollowedEnsembleIsRefusedWithoutFollow() {
        Run run = Run.of("sim --break ZOOKEEPER_CHANGE_LOST --seeds 1");

        assertEquals(2, run.exitCode(), run.out());
        assertTrue(run.err().contains("--break ZOOKEEPER_CHANGE_LOST needs --follow"), run.err());
    }

    /** The commands in the manual are valid; {@code DocsTest} checks those without {@code sim}. */
    @Test
    void commandsInTheManualAreValid() throws IOException {
        List<String> commands = Pattern.compile("(?m)^\\./pinfold (sim\\b[^#\\n]*)")
                .matcher(Files.readString(Path.of("README.md")))
                .results()
                .map(command -> command.group(1).trim())
                .toList();

        assertTrue(commands.size() > 5, commands::toString);
        for (String command : commands) {
            assertDoesNotThrow(() -> SimCommand.commandLine().parseArgs(command.split(" +")), command);
        }
    }

    /** A call of the command in the test's process. */
    private record Run(int exitCode, String out, String err) {
        static Run of(String args) {
            StringWriter out = new StringWriter();
            StringWriter err = new StringWriter();
            int exitCode = SimCommand.run(new PrintWriter(out), new PrintWriter(err), args.split(" +"));
            return new Run(exitCode, out.toString(), err.toString());
        }
    }
}
