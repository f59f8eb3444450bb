package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.Message;
import io.pinfold.server.consensus.MessageCodec;
import io.pinfold.server.consensus.PeerHello;
import io.pinfold.wire.JuteWriter;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whoever reaches the port for peers may greet with any number, and say anything. */
class StrangePeerTest {
    private static final int STRANGER = 9;

    private final EngineTeam team = new EngineTeam(3);
    private final Engine engine = team.member(2).engine;
    private String closedBecause = "";

    private final PeerLink link = new PeerLink() {
        @Override
        public void send(byte[] bytes, int length) {}

        @Override
        public void close(String reason) {
            closedBecause = reason;
        }
    };

    @BeforeEach
    void greet() {
        PeerHello hello = new PeerHello(new UUID(1, 1), 5, true, true);
        team.member(2).turn(() -> engine.onPeerUp(STRANGER, hello, new byte[32], link));
    }

    private void say(Message message) {
        JuteWriter out = new JuteWriter();
        MessageCodec.write(out, message);
        team.member(2).turn(() -> engine.onPeerFrame(STRANGER, link, out.array(), 0, out.size()));
    }

    private void assertServes() {
        assertEquals(1, engine.status().leader());
        EngineClient client = team.member(2).session();
        client.create("/served");
        team.settleSubmitted(2);
        assertEquals(List.of("1 0"), client.received());
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MAX_VALUE, -1, 1L << 32, Integer.MAX_VALUE - 1})
    void implausibleEpochClosesTheLink(long epoch) {
        say(new Message.Append(epoch, 0, 0, List.of(), 0, 1));

        assertTrue(closedBecause.contains("epoch"), closedBecause);
        assertServes();
    }

    @Test
    void strangerDoesNotReplaceALiveLeader() {
        long next = engine.status().epoch() + 1;
        say(new Message.Append(next, 0, 0, List.of(), 0, 1));
        say(new Message.Committed(next, 0));
        say(new Message.VoteRequest(next, next << 32, false, true, 0));
        say(new Message.AppendReply(next, true, 0, 0, 0));
        say(new Message.TimeoutNow(next));

        assertServes();
    }
}
