package io.pinfold.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.wire.JuteWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbeHandlerTest {
    private final CompletableFuture<String> error = new CompletableFuture<>();
    private final EmbeddedChannel channel = new EmbeddedChannel();

    /** Without a link, the expected process is not known. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            7 | 3  | 7 | ''
            0 | 3  | 0 | ''
            0 | 3  | 7 | ''
            0 | 33 | 0 | member 33 answers there
            7 | 3  | 8 | another server with the same server ID answers there, perhaps one of another ensemble
            7 | 3  | 0 | another server with the same server ID answers there, perhaps one of another ensemble
            """)
    void onlyTheLinkedMemberPasses(long linkedProcess, int id, long process, String expected) {
        connect(linkedProcess);
        JuteWriter out = new JuteWriter(64);
        new PeerHandshakeFrame.Refusal("it looks for member 0, but this is member " + id, false, false, process)
                .write(out);

        channel.writeInbound(Unpooled.copyInt(Integer.BYTES + out.size(), 0));
        channel.writeInbound(Unpooled.wrappedBuffer(out.toByteArray()));

        assertEnded(expected);
    }

    @Test
    void anotherProgramFails() {
        connect(0);
        channel.writeInbound(Unpooled.copiedBuffer("HTTP/1.1 400 Bad Request", UTF_8));

        assertEnded("what answers there is not the peer port of a running member");
    }

    @Test
    void silenceFails() {
        connect(0);
        channel.advanceTimeBy(5, TimeUnit.SECONDS);
        channel.runPendingTasks();

        assertEnded("there is no answer within 5 s");
    }

    @Test
    void closedConnectionFails() {
        connect(0);
        channel.finishAndReleaseAll();

        assertEnded("the connection ended without an answer");
    }

    private void connect(long linkedProcess) {
        ClusterMember third = new ClusterMember(3, 0, false, "three", 2888, 3888, "");
        PeerSecurity none = new PeerSecurity(null, null, false, List.of(), null);
        channel.freezeTime();
        channel.pipeline()
                .addLast(new ProbeHandler(third, linkedProcess, none, error))
                .fireChannelActive();
        channel.releaseOutbound();
    }

    private void assertEnded(String expected) {
        assertEquals(expected, error.getNow("no result"));
        assertFalse(channel.isOpen());
    }
}
