package io.pinfold.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.engine.members.KnownMembers;
import io.pinfold.wire.FrameLimits;
import io.pinfold.wire.JuteWriter;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerViewTest {
    private static final byte[] KEY = {1, 2, 3};

    /** Member 1 calls member 2. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
        equal files,                       a b c,       a b c,       false, false
        case of host names,                A B C,       a b c,       false, false
        own lines are wildcards,           0.0.0.0 b c, a :: c,      false, false
        the caller lists one more,         a b c d,     a b c,       false, false
        one crossed line,                  x b z,       a b c,       true,  true
        equal short names in two networks, a b.other c, a b c,       true,  false
        the caller moved or is behind NAT, x b c,       a b c,       false, false
        one of two has a new address,      x b,         a b,         true,  false
        a third member has moved,          a b z,       a b c,       true,  false
        """)
    void addressesDecideWhetherACallerIsDoubted(
            String name, String caller, String callee, boolean byNewMember, boolean byJoinedMember) {
        PeerHandshakeFrame.Hello hello = hello(view(1, KEY, caller.split(" ")));
        PeerView own = view(2, KEY, callee.split(" "));

        assertEquals(byNewMember, own.addresses().doubts(hello.greeting(), false), name);
        assertEquals(byJoinedMember, own.addresses().doubts(hello.greeting(), true), name);
    }

    @Test
    void newMemberDoubtsACallerWithDataThatItListsAtAnotherAddress() {
        PeerView own = view(2, KEY, "a", "b", "c");

        assertTrue(own.addresses()
                .doubts(hello(view(1, KEY, "x", "b", "c"), true).greeting(), false));
        assertFalse(own.addresses()
                .doubts(hello(view(1, KEY, "a", "b", "c"), true).greeting(), false));
        assertFalse(own.addresses()
                .doubts(hello(view(1, KEY, "0.0.0.0", "b", "c"), true).greeting(), false));
    }

    @Test
    void signatureBindsServerIdAndHostToTheClusterKey() {
        PeerView view = view(1, KEY, "a");

        assertTrue(view.isSigned(1, KEY));
        assertFalse(view.isSigned(2, KEY));
        assertFalse(view.isSigned(1, new byte[] {4}));
        assertFalse(new PeerView(0, view.addresses(), "b", view.signature(), 0).isSigned(1, KEY));
        assertFalse(view(1, new byte[0], "a").isSigned(1, new byte[0]));
    }

    @Test
    void handshakeOfTheLargestEnsembleLeavesRoomInItsFrame() {
        String[] hosts =
                IntStream.range(0, 254).mapToObj(i -> "h".repeat(250) + i).toArray(String[]::new);
        JuteWriter out = new JuteWriter();

        hello(view(1, KEY, hosts)).write(out);

        assertTrue(out.size() < FrameLimits.MAX_HANDSHAKE / 2, out.size() + " bytes");
    }

    private static PeerHandshakeFrame.Hello hello(PeerView view) {
        return hello(view, false);
    }

    private static PeerHandshakeFrame.Hello hello(PeerView view, boolean hasData) {
        PeerHello state = new PeerHello(new UUID(1, 1), 1, hasData, hasData);
        return new PeerHandshakeFrame.Hello(1, 2, state, 1, 0, view);
    }

    private static PeerView view(int self, byte[] key, String... hosts) {
        ClusterMembership configured = ClusterMembership.of(IntStream.range(0, hosts.length)
                .mapToObj(i -> new ClusterMember(i + 1, 0, false, hosts[i], 2888, 0, ""))
                .toList());
        return PeerView.of(self, 0, new KnownMembers(configured), key, 0);
    }
}
