package io.pinfold.server.engine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.ErrorCode;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.engine.members.MemberParser;
import io.pinfold.wire.Request;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lines that a {@code reconfig} request may contain. */
@Tag("slow")
class ReconfigLinesTest {
    private static final String ONE = "server.1=m1:2881:3888:participant;2181";
    private static final String TWO = "server.2=m2:2881:3888:participant;2181";
    private static final String THREE = "server.3=m3:2881:3888:participant;2181";

    private final EngineTeam team = new EngineTeam(
            3, new Policy(false, Policy.Login.DEFAULT, false, false, true, false, Policy.DEFAULT.removal()));

    @ParameterizedTest
    @ValueSource(strings = {" ", "\t", ";", "|", "", "\\n", ";2281 ", ";2281;", ",version=1 "})
    void wrongSeparatorRemovesNoMember(String separator) {
        replaceAll(ErrorCode.BAD_ARGUMENTS, String.join(separator, ONE, TWO, THREE));
        assertEquals(List.of(1, 2, 3), membership().voters());
    }

    @ParameterizedTest
    @ValueSource(strings = {",", " , ", "\n", "\r\n", "\r", ",version=1,"})
    void commasAndLineBreaksSeparateMembers(String separator) {
        replaceAll(ErrorCode.OK, ONE + separator + TWO);
        assertEquals(List.of(1, 2), membership().voters());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "2181",
                " 2181 ",
                "0",
                "+002181",
                ":2181",
                "a_b.example:65535",
                "a:2181:",
                "[::1]:2181",
                "[fe80::1%eth0]:2181",
                "0:0:0:0:0:0:0:0:2181",
                "2181;",
                ";2281",
                "2181;2281;",
                "2181;2281;# rack 1",
                "[::]:2181;[::ffff:10.0.0.1]:2281"
            })
    void validClientAddressesAreStored(String clients) {
        add(ErrorCode.OK, "server.4=[2001:db8::4]:1:2:observer;" + clients);
        assertEquals(clients.trim(), requireNonNull(membership().find(4)).clients());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "h",
                "h:",
                "65536",
                "-1",
                "99999999999",
                "2181\"",
                "2181 2281",
                "2181;tls",
                "2181;2281;h:1:2",
                "2181:observer",
                "[::1:2181",
                "h:1:2",
                "2181 server.5=i:1:2:observer;2181",
                "2181,version=1 server.5=i:1:2:observer"
            })
    void malformedClientAddressesAreRefused(String clients) {
        add(ErrorCode.BAD_ARGUMENTS, "server.4=h:1:2:observer;" + clients);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"h\":1:2", "h i:1:2", "server.5=i:1:2", "h:1:65536", "h:1:-2"})
    void malformedPeerAddressIsRefused(String address) {
        add(ErrorCode.BAD_ARGUMENTS, "server.4=" + address + ":observer");
    }

    @ParameterizedTest
    @ValueSource(strings = {TWO, "server.2=m3:2881:3888:participant;2181", "server.01=m3:2881:3888:participant;2181"})
    void repeatedIdRemovesNoMember(String third) {
        replaceAll(ErrorCode.BAD_ARGUMENTS, String.join(",", ONE, TWO, third));
        assertEquals(List.of(1, 2, 3), membership().voters());
    }

    @Test
    void lastLineOfARepeatedIdCountsIfNoMemberIsOmitted() {
        replaceAll(ErrorCode.OK, String.join(",", ONE, TWO, THREE, THREE.replace(";2181", ";2182")));
        assertEquals("2182", requireNonNull(membership().find(3)).clients());
    }

    @Test
    void storedMalformedLineLoadsAndBlocksNoOtherChange() throws IOException {
        String malformed = ONE + " " + TWO;
        store(malformed);
        team.kill(2);
        team.start(2);
        team.run(100);
        assertEquals(
                malformed,
                requireNonNull(team.member(2).engine.membership().find(1)).line());

        add(ErrorCode.OK, "server.4=h:1:2:observer");
        replaceAll(ErrorCode.OK, malformed + "," + TWO);
        assertEquals(List.of(1, 2), membership().voters());
        add(ErrorCode.OK, ONE);
        assertEquals(ONE, requireNonNull(membership().find(1)).line());
    }

    @ParameterizedTest
    @ValueSource(strings = {" server.", " server.0"})
    void storedMalformedLineDoesNotRemoveItsMembersAgain(String key) {
        String malformed = String.join(" ", ONE, TWO, THREE).replace(" server.", key);
        store(malformed);
        replaceAll(ErrorCode.BAD_ARGUMENTS, malformed);
    }

    /** Stores the first member's line unchecked, as earlier releases did. */
    private void store(String first) {
        ClusterMembership target = ClusterMembership.of(Stream.of(first, TWO, THREE)
                .map(MemberParser::parse)
                .map(member -> member.withIncarnation(
                        requireNonNull(membership().find(member.id())).incarnation()))
                .toList());
        team.member(1).turn(() -> team.member(1).engine.changeMembership(target));
        team.settle();
        assertEquals(first, requireNonNull(membership().find(1)).line());
    }

    private ClusterMembership membership() {
        return team.member(1).engine.membership();
    }

    private void add(ErrorCode expected, String lines) {
        send(expected, new Request.Reconfig(lines, null, null, -1));
    }

    private void replaceAll(ErrorCode expected, String lines) {
        send(expected, new Request.Reconfig(null, null, lines, -1));
    }

    private void send(ErrorCode expected, Request request) {
        EngineClient client = team.member(1).session();
        int xid = client.send(request);
        team.settleSubmitted(1);
        assertEquals(List.of(xid + " " + expected.number()), client.received());
    }
}
