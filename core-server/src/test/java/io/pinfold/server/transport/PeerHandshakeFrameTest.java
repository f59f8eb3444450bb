package io.pinfold.server.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.ClientAddresses;
import io.pinfold.server.consensus.ConfiguredMembers;
import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.engine.members.PeerAddresses;
import io.pinfold.server.transport.PeerHandshakeFrame.Hello;
import io.pinfold.wire.FrameLimits;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerHandshakeFrameTest {
    private static final PeerView VIEW =
            new PeerView(9, new PeerAddresses(List.of(new PeerAddresses.Address(254, -1))), "h", "0a", 1 << 20);
    private static final Hello HELLO = new Hello(3, 1, new PeerHello(new UUID(1, 2), 7, true, false), 5, 6, VIEW);

    private static byte[] bytes(PeerHandshakeFrame handshake) {
        JuteWriter out = new JuteWriter(64);
        handshake.write(out);
        return out.toByteArray();
    }

    private static PeerHandshakeFrame read(byte[] bytes) throws MalformedFrameException {
        return PeerHandshakeFrame.read(new JuteReader().reset(bytes, 0, bytes.length));
    }

    @Test
    void framesHaveTheBytesOfThePreviousRelease() throws MalformedFrameException {
        assertEquals(
                "01504e4644000000020000000300000001000000000000000100000000000000020000000000000007010000"
                        + "0000010100000000000000050000000000000006000000000000000001000000000000000901feffffffff00"
                        + "00000168000000023061000000000010000001010001",
                HexFormat.of().formatHex(bytes(HELLO)));
        assertEquals(
                "01504e4644000000020000000000000000000000000000000000000000000000000000000000000000000000" + "00000100",
                HexFormat.of().formatHex(bytes(new PeerHandshakeFrame.Probe())));
        assertEquals(
                new PeerHandshakeFrame.Refusal("a", false, false, 0),
                read(HexFormat.of().parseHex("02000000016100000000000000000000")));
    }

    @Test
    void whatIsSaidIsUnderstood() throws MalformedFrameException {
        assertEquals(HELLO, read(bytes(HELLO)));
        assertEquals(new PeerHandshakeFrame.Probe(), read(bytes(new PeerHandshakeFrame.Probe())));
        PeerHandshakeFrame.Refusal refusal = new PeerHandshakeFrame.Refusal("why", true, true, 5);
        assertEquals(refusal, read(bytes(refusal)));
        PeerHandshakeFrame.Key key =
                (PeerHandshakeFrame.Key) read(bytes(new PeerHandshakeFrame.Key(new byte[] {1, 2})));
        assertArrayEquals(new byte[] {1, 2}, key.sessionKey());
    }

    @Test
    void linesOfTheLargestEnsembleFitIntoAHello() throws MalformedFrameException {
        List<Integer> ids = IntStream.rangeClosed(1, 254).boxed().toList();
        List<ConfiguredMembers.Line> lines = ids.stream()
                .map(id -> new ConfiguredMembers.Line(-id, (short) (id * 257)))
                .toList();
        String host = "h".repeat(253);
        PeerHello state = HELLO.state()
                .withConfigured(new ConfiguredMembers(ids.subList(0, 7), ids.subList(7, 254), lines))
                .withClients(new ClientAddresses(host + ":65535", host + ":65535"));
        PeerAddresses addresses = new PeerAddresses(Collections.nCopies(255, new PeerAddresses.Address(1, 1)));
        Hello hello = new Hello(3, 1, state, 5, 6, new PeerView(9, addresses, host, "0".repeat(64), 1));

        assertEquals(hello, read(bytes(hello)));
        assertTrue(bytes(hello).length <= FrameLimits.MAX_HANDSHAKE, bytes(hello).length + " bytes");
    }

    @Test
    void linesForAnotherNumberOfMembersAreMalformed() {
        PeerHello state = HELLO.state()
                .withConfigured(new ConfiguredMembers(
                        List.of(1, 3), List.of(), List.of(new ConfiguredMembers.Line(1, (short) 2))));
        byte[] hello = bytes(new Hello(3, 1, state, 5, 6, VIEW));

        assertThrows(MalformedFrameException.class, () -> read(hello));
    }

    @Test
    void anotherVersionIsNamed() {
        byte[] other = bytes(HELLO);
        other[8] = 9;

        MalformedFrameException e = assertThrows(MalformedFrameException.class, () -> read(other));

        assertEquals("it speaks version 9 of the protocol between peers, this member version 2", e.getMessage());
    }

    /** The greeting of 0.7.0 lacks the last flag, and those of earlier releases lack more. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void memberOfAnOldReleaseIsToldToUpgrade(int missingBytes) {
        byte[] old = Arrays.copyOf(bytes(HELLO), bytes(HELLO).length - missingBytes);

        String message =
                assertThrows(MalformedFrameException.class, () -> read(old)).getMessage();

        assertTrue(message.startsWith("member 3 runs a release that is too old"), message);
    }

    @Test
    void whoeverSaysSomethingElseIsNoServer() {
        byte[] other = bytes(HELLO);
        other[1] = 'X';

        MalformedFrameException e = assertThrows(MalformedFrameException.class, () -> read(other));

        assertEquals("whoever connected is no Pinfold server", e.getMessage());
    }

    @Test
    void theSecretIsNotPrinted() {
        assertEquals("Key", new PeerHandshakeFrame.Key("secret".getBytes()).toString());
    }

    @Test
    @Tag("slow")
    void noBytesBreakTheReader() {
        Random random = new Random(1);
        for (int i = 0; i < 100_000; i++) {
            byte[] bytes = Arrays.copyOf(bytes(HELLO), random.nextInt(50));
            for (int j = random.nextInt(4); j > 0 && bytes.length > 0; j--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                read(bytes);
            } catch (MalformedFrameException expected) {
                assertEquals(MalformedFrameException.class, expected.getClass());
            }
        }
    }
}
