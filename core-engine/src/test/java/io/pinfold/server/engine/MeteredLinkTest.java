package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.engine.stats.FsyncTimer;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class MeteredLinkTest {
    private static final long MILLI = 1_000_000;
    private static final int WINDOW = 4_000;

    private static final class Wire implements PeerLink {
        final ArrayDeque<byte[]> frames = new ArrayDeque<>();
        private final boolean hasFlowControl;

        Wire(boolean hasFlowControl) {
            this.hasFlowControl = hasFlowControl;
        }

        @Override
        public void send(byte[] bytes, int length) {
            frames.add(Arrays.copyOf(bytes, length));
        }

        @Override
        public boolean hasFlowControl() {
            return hasFlowControl;
        }

        @Override
        public void close(String reason) {
            throw new AssertionError(reason);
        }
    }

    private final Wire there = new Wire(true);
    private final Wire back = new Wire(true);
    private final FsyncTimer peerDisk = new FsyncTimer();
    private final MeteredLink link = new MeteredLink(there, WINDOW, new FsyncTimer(), 0);
    private final MeteredLink peer = new MeteredLink(back, WINDOW, peerDisk, 0);

    /** The peer answers all probes, and the answers arrive at this time. */
    private void answerAt(long nanos) throws MalformedFrameException {
        peer.advance(nanos);
        link.advance(nanos);
        back.frames.clear();
        there.frames.stream().filter(frame -> frame[0] == ForwardingCodec.PROBE).forEach(probe -> peer.onProbe());
        there.frames.clear();
        for (byte[] answer : back.frames) {
            link.onAnswer(new JuteReader().reset(answer, 1, answer.length));
        }
    }

    private int fill() {
        int sent = 0;
        for (; link.hasRoom(); sent += 1_000) {
            link.send(new byte[1_000], 1_000);
        }
        return sent;
    }

    @Test
    void peerOfAnEarlierVersionGetsNoProbes() {
        Wire old = new Wire(false);
        MeteredLink plain = new MeteredLink(old, WINDOW, new FsyncTimer(), 0);

        plain.send(new byte[2 * WINDOW], 2 * WINDOW);
        plain.advance(10_000 * MILLI);

        assertEquals(1, old.frames.size());
        assertTrue(plain.hasRoom());
    }

    @Test
    void windowGrowsWithTheDeliveriesAndShrinksWithoutThem() throws MalformedFrameException {
        assertEquals(WINDOW, fill());
        answerAt(MILLI);
        assertEquals(2 * WINDOW, fill());
        answerAt(2 * MILLI);

        link.advance(1_000 * MILLI);

        assertEquals(WINDOW, fill());
    }

    @Test
    void queuesDoNotCountAsDistance() throws MalformedFrameException {
        answerAt(30 * MILLI);
        fill();
        answerAt(230 * MILLI);

        assertEquals(30 * MILLI, link.distanceNanos());
        assertEquals(200 * MILLI, link.reportedNanos());
    }

    @Test
    void idleRoundTripIgnoresTheQueueOfThePeerAndFollowsTheRoute() throws MalformedFrameException {
        answerAt(30 * MILLI);
        for (int second = 1; second <= 6; second++) {
            link.advance(second * 1_000L * MILLI);
            link.onFrame(second <= 3 ? 50_000 : 100);
            answerAt((second * 1_000L + 400) * MILLI);

            assertEquals((second < 6 ? 30 : 400) * MILLI, link.idleRoundTripNanos());
        }
    }

    @Test
    void answerTellsOfADiskThatHangs() throws MalformedFrameException {
        peerDisk.onCommand(new DiskCommand.SaveVote(1, 1), 0);
        peerDisk.onResult(new DiskResult.VoteSaved(1), 20 * MILLI);
        peerDisk.onCommand(new DiskCommand.SaveVote(2, 1), 1_000 * MILLI);

        answerAt(9_000 * MILLI);

        assertEquals(10 * MILLI, link.peerFsyncNanos());
        assertEquals(8_000 * MILLI, link.peerReportedFsyncNanos());
    }

    @Test
    void answerWithoutAProbeIsMalformed() throws MalformedFrameException {
        answerAt(MILLI);
        byte[] answer = back.frames.remove();

        assertThrows(
                MalformedFrameException.class, () -> link.onAnswer(new JuteReader().reset(answer, 1, answer.length)));
    }
}
