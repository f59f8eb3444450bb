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

class PeerHandshakeFrameTest {
    private static final PeerHandshakeFrame.Hello HELLO =
            new PeerHandshakeFrame.Hello(3, 1, new PeerHello(new UUID(1, 2), 7, true, false), false);

    private static byte[] bytes(PeerHandshakeFrame handshake) {
        JuteWriter out = new JuteWriter(64);
        handshake.write(out);
        return out.toByteArray();
    }

    private static PeerHandshakeFrame read(byte[] bytes) throws MalformedFrameException {
        return PeerHandshakeFrame.read(new JuteReader().reset(bytes, 0, bytes.length));
    }

    private static final String FORMER =
            "01504e4644000000020000000300000001000000000000000100000000000000020000000000000007" + "0100";

    @Test
    void aHelloHasAlwaysTheSameBytes() {
        PeerHello state = HELLO.state();
        PeerHello more = new PeerHello(
                state.cluster(),
                7,
                true,
                false,
                new ConfiguredMembers(List.of(1, 2, 254), List.of(9)),
                true,
                false,
                ClientAddresses.UNKNOWN);
        assertEquals(
                FORMER + "030102fe" + "0109" + "0100" + "01",
                HexFormat.of().formatHex(bytes(new Hello(3, 1, more, true))));
        PeerHello reachable = more.withClients(new ClientAddresses("1", ""));
        assertEquals(
                FORMER + "030102fe" + "0109" + "0100" + "01" + "0000000000000005" + "0000000000000006" + "0000000131"
                        + "00000000",
                HexFormat.of()
                        .formatHex(bytes(
                                new Hello(3, 1, reachable, true, 5, 6, false, PeerView.UNKNOWN, false, false, false))));
    }

    @Test
    void helloOfAFormerVersionIsUnderstood() throws MalformedFrameException {
        assertEquals(HELLO, read(HexFormat.of().parseHex(FORMER)));
        assertEquals(HELLO, read(HexFormat.of().parseHex(FORMER + "0000" + "0001")));
        String withHealth = FORMER + "0000" + "0001" + "01" + "0000000000000005" + "0000000000000006" + "00000000"
                + "00000000" + "01";
        assertEquals(
                new Hello(3, 1, HELLO.state(), true, 5, 6, true, PeerView.UNKNOWN, false, false, false),
                read(HexFormat.of().parseHex(withHealth)));
        assertEquals(
                new PeerHandshakeFrame.Refusal("a", false, true, 0),
                read(HexFormat.of().parseHex("02" + "0000000161" + "0001")));
    }

    @Test
    void whatIsSaidIsUnderstood() throws MalformedFrameException {
        assertEquals(HELLO, read(bytes(HELLO)));
        PeerHello reachable = HELLO.state().withClients(new ClientAddresses("[::1]:2181", "2281"));
        Hello whole = new Hello(3, 1, reachable, true, 5, 6, false, PeerView.UNKNOWN, false, false, false);
        assertEquals(whole, read(bytes(whole)));
        PeerView view =
                new PeerView(9, new PeerAddresses(List.of(new PeerAddresses.Address(254, -1))), "host", "0a", 1 << 20);
        Hello withAlarms = new Hello(3, 1, reachable, true, 5, 6, true, view, true, true, true);
        assertEquals(withAlarms, read(bytes(withAlarms)));
        byte[] released = Arrays.copyOf(bytes(withAlarms), bytes(withAlarms).length - 4);
        assertEquals(new Hello(3, 1, reachable, true, 5, 6, true, view, false, false, false), read(released));
        byte[] withoutLoans = Arrays.copyOf(bytes(withAlarms), bytes(withAlarms).length - 3);
        assertEquals(new Hello(3, 1, reachable, true, 5, 6, true, view, true, false, false), read(withoutLoans));
        byte[] withoutProbes = Arrays.copyOf(bytes(withAlarms), bytes(withAlarms).length - 2);
        assertEquals(new Hello(3, 1, reachable, true, 5, 6, true, view, true, true, false), read(withoutProbes));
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
        Hello hello = new Hello(
                3, 1, state, true, 5, 6, true, new PeerView(9, addresses, host, "0".repeat(64), 1), true, true, true);

        assertEquals(hello, read(bytes(hello)));
        assertTrue(bytes(hello).length <= FrameLimits.MAX_HANDSHAKE, bytes(hello).length + " bytes");
    }

    @Test
    void linesForAnotherNumberOfMembersAreMalformed() {
        PeerHello state = HELLO.state()
                .withConfigured(new ConfiguredMembers(
                        List.of(1, 3), List.of(), List.of(new ConfiguredMembers.Line(1, (short) 2))));
        byte[] hello = bytes(new Hello(3, 1, state, true, 5, 6, true, PeerView.UNKNOWN, true, true, true));

        assertThrows(MalformedFrameException.class, () -> read(hello));
    }

    @Test
    void anotherVersionIsNamed() {
        byte[] other = bytes(HELLO);
        other[8] = 9;

        MalformedFrameException e = assertThrows(MalformedFrameException.class, () -> read(other));

        assertEquals("it speaks version 9 of the protocol between peers, this member version 2", e.getMessage());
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
