package io.pinfold.server.learner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RejoinDelayTest {
    @TempDir
    private Path dir;

    /** {@return how long a new process waits, which then joins and dies} */
    private long secondsOfTheNextProcess() throws IOException {
        RejoinDelay delay = new RejoinDelay(dir);
        long seconds = delay.afterStart();
        delay.joining();
        return seconds;
    }

    @Test
    void processesThatDieAgainAndAgainJoinRarely() throws IOException {
        assertEquals(0, secondsOfTheNextProcess());
        assertEquals(1, secondsOfTheNextProcess());
        assertEquals(60, secondsOfTheNextProcess());
        assertEquals(120, secondsOfTheNextProcess());
    }

    @Test
    void processThatFollowedForLongIsNotDelayed() throws IOException {
        secondsOfTheNextProcess();
        RejoinDelay delay = new RejoinDelay(dir);
        delay.afterStart();
        delay.joining();
        delay.followed(TimeUnit.HOURS.toNanos(2));

        assertEquals(0, secondsOfTheNextProcess());
    }

    /** Then the file can have zeros in place of what was written. */
    @Test
    void serverFollowsAgainAfterAPowerFailure() throws IOException {
        Files.write(dir.resolve("zookeeper-joined"), new byte[1]);

        assertEquals(1, secondsOfTheNextProcess());
    }

    @Test
    void stoppedProcessIsNotDelayed() throws IOException {
        RejoinDelay delay = new RejoinDelay(dir);
        delay.joining();
        delay.forget();

        assertEquals(0, secondsOfTheNextProcess());
    }
}
