package io.pinfold.server.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerAuthenticatorTest {
    private static final byte[] SECRET = "the secret of the cluster".getBytes(StandardCharsets.UTF_8);
    private static final byte[] OTHER = "the secret of others".getBytes(StandardCharsets.UTF_8);

    @Test
    void thoseWhoKnowTheSecretAgreeOnAKeyAndHearEachOther() {
        End dialled = new End(SECRET, true);
        End accepted = new End(SECRET, false);

        converse(dialled, accepted);

        assertEquals(List.of("active"), dialled.events);
        assertEquals(List.of("active"), accepted.events);
        byte[] sealed = accepted.agreed.seal(new byte[] {1, 2, 3});
        assertArrayEquals(new byte[] {1, 2, 3}, dialled.agreed.open(sealed));
        sealed[sealed.length - 1] ^= 1;
        assertEquals(0, dialled.agreed.open(sealed).length);
    }

    @Test
    void whoKnowsAnotherSecretIsRefusedByBoth() {
        End dialled = new End(SECRET, true);
        End accepted = new End(OTHER, false);

        converse(dialled, accepted);

        assertEquals(List.of("it has a different secret"), accepted.events.subList(0, 1));
        assertFalse(accepted.channel.isOpen());
        assertFalse(dialled.events.contains("active"));
    }

    /** See also {@code PeerPortTest}, {@code PeerSecurityTest}. */
    @Test
    void nothingIsReadOfWhoDoesNotShowTheSecret() {
        End accepted = new End(SECRET, false);

        accepted.channel.writeInbound(Unpooled.wrappedBuffer(new byte[200]));

        assertEquals(List.of("it has no secret, or is not a Pinfold server"), accepted.events);
        assertFalse(accepted.channel.isOpen());
    }

    @Test
    void whoEchoesWhatItHearsIsRefused() {
        End accepted = new End(SECRET, false);

        for (ByteBuf said = accepted.channel.readOutbound(); said != null; said = accepted.channel.readOutbound()) {
            accepted.channel.writeInbound(said);
        }

        assertEquals(List.of("it has a different secret"), accepted.events);
    }

    @Test
    void bytesThatComeOneByOneAreUnderstoodAndWhatFollowsIsPassedOn() {
        End dialled = new End(SECRET, true);
        End accepted = new End(SECRET, false);
        pass(accepted, dialled, 1);
        pass(dialled, accepted, 1);
        pass(accepted, dialled, 1);

        accepted.channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {7}));

        assertEquals(List.of("active", "1 bytes"), accepted.events);
        assertTrue(dialled.events.contains("active"));
    }

    @Test
    void endsAreLinkedExactlyIfTheyHaveASecretInCommon() {
        List<String> files = List.of("a", "b", "ab", "ba", "bc", "cb", "cd");
        for (String ofDialler : files) {
            for (String ofAcceptor : files) {
                End dialled = new End(ofDialler, true);
                End accepted = new End(ofAcceptor, false);
                for (int i = 0; i < 3; i++) {
                    pass(dialled, accepted, 1);
                    pass(accepted, dialled, 1);
                }

                String pair = ofDialler + " calls " + ofAcceptor;
                if (ofDialler.chars().anyMatch(letter -> ofAcceptor.indexOf(letter) >= 0)) {
                    assertEquals(List.of("active"), dialled.events, pair);
                    assertEquals(List.of("active"), accepted.events, pair);
                    assertArrayEquals(SECRET, dialled.agreed.open(accepted.agreed.seal(SECRET)), pair);
                } else {
                    assertFalse(dialled.events.contains("active") || accepted.events.contains("active"), pair);
                    assertFalse(dialled.channel.isOpen() && accepted.channel.isOpen(), pair);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"a, a", "a, ab", "ab, a", "ab, ba"})
    void recordedProofIsRefused(String ofDialler, String ofAcceptor) {
        End dialled = new End(ofDialler, true);
        End accepted = new End(ofAcceptor, false);
        End laterDialled = new End(ofDialler, true);
        End laterAccepted = new End(ofAcceptor, false);

        for (int i = 0; i < 3; i++) {
            byte[] request = dialled.sent();
            accepted.receive(request);
            laterAccepted.receive(request);
            byte[] response = accepted.sent();
            dialled.receive(response);
            laterDialled.receive(response);
        }

        assertEquals("active", accepted.events.get(0));
        assertEquals(List.of("it has a different secret"), laterAccepted.events);
        assertEquals(List.of("it has a different secret"), laterDialled.events);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void echoedProofsOfTwoSecretsAreRefused(boolean dialled) {
        End end = new End("ab", dialled);

        end.receive(end.sent());
        end.receive(end.sent());

        assertEquals(List.of("it has a different secret"), end.events);
    }

    /** The proofs cover both nonces, and the mark is a part of them. */
    @ParameterizedTest
    @CsvSource({
        "ab, ab, true",
        "ab, a, true",
        "a, ab, true",
        "a, a, true",
        "ab, ab, false",
        "ab, a, false",
        "a, ab, false"
    })
    void alteredMarkIsRefused(String ofAltered, String ofOther, boolean isDialled) {
        End altered = new End(ofAltered, isDialled);
        End other = new End(ofOther, !isDialled);
        byte[] greeting = altered.sent();
        byte[] mark = (ofAltered.length() == 2 ? "anything" : "PNFS-TWO").getBytes(StandardCharsets.UTF_8);
        System.arraycopy(mark, 0, greeting, 4, mark.length);

        other.receive(greeting);
        converse(altered, other);
        other.receive(new byte[64]); // An end that still waits for a proof gets one.
        altered.receive(new byte[64]);

        assertEquals(List.of("it has a different secret"), other.events);
        assertEquals(List.of("it has a different secret"), altered.events);
    }

    /** The previous release sends and reads exactly this. */
    @ParameterizedTest
    @CsvSource({"a, true", "a, false", "ba, true", "ba, false"})
    void endWithOneSecretGetsTheReleasedHandshake(String secrets, boolean dialled) {
        End end = new End(secrets, dialled);
        byte[] greeting = end.sent();
        byte[] theirs = Arrays.copyOfRange(greeting, 4, 36);
        byte[] ours = new byte[32];
        byte[] secret = "the secret number 97".getBytes(StandardCharsets.UTF_8);
        byte[] first = dialled ? theirs : ours;
        byte[] second = dialled ? ours : theirs;

        end.receive("PNFS".getBytes(StandardCharsets.UTF_8));
        end.receive(ours);
        end.receive(PeerLinkKeys.hmac(secret, new byte[] {(byte) (dialled ? 2 : 1)}, first, second));

        assertEquals(36, greeting.length);
        assertArrayEquals(PeerLinkKeys.hmac(secret, new byte[] {(byte) (dialled ? 1 : 2)}, first, second), end.sent());
        assertEquals(List.of("active"), end.events);
    }

    private static void converse(End one, End other) {
        for (int i = 0; i < 3; i++) {
            pass(one, other, 1000);
            pass(other, one, 1000);
        }
    }

    private static void pass(End from, End to, int step) {
        for (ByteBuf said = from.channel.readOutbound(); said != null; said = from.channel.readOutbound()) {
            while (said.isReadable() && to.channel.isOpen()) {
                to.channel.writeInbound(said.readBytes(Math.min(step, said.readableBytes())));
            }
            said.release();
        }
    }

    private static final class End {
        final List<String> events = new ArrayList<>();
        final EmbeddedChannel channel;
        PeerLinkKeys agreed;

        End(byte[] secret, boolean dialled) {
            this(List.of(secret), dialled);
        }

        /** Each letter stands for a secret. */
        End(String secrets, boolean dialled) {
            this(
                    secrets.chars()
                            .mapToObj(letter -> ("the secret number " + letter).getBytes(StandardCharsets.UTF_8))
                            .toList(),
                    dialled);
        }

        /** {@return what this end has sent since the last call} */
        byte[] sent() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (ByteBuf said = channel.readOutbound(); said != null; said = channel.readOutbound()) {
                bytes.writeBytes(ByteBufUtil.getBytes(said));
                said.release();
            }
            return bytes.toByteArray();
        }

        void receive(byte[] bytes) {
            if (channel.isOpen()) {
                channel.writeInbound(Unpooled.wrappedBuffer(bytes));
            }
        }

        private End(List<byte[]> secrets, boolean dialled) {
            channel = new EmbeddedChannel(
                    new PeerAuthenticator(secrets, dialled, events::add, keys -> agreed = keys),
                    new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelActive(ChannelHandlerContext ctx) {
                            events.add("active");
                        }

                        @Override
                        public void channelRead(ChannelHandlerContext ctx, Object message) {
                            ByteBuf in = (ByteBuf) message;
                            events.add(in.readableBytes() + " bytes");
                            in.release();
                        }
                    });
        }
    }
}
