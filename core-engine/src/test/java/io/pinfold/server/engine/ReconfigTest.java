package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ErrorCode;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.Role;
import io.pinfold.server.engine.members.MembershipText;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.wire.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The members are changed by requests of clients, as with Apache ZooKeeper. */
@Tag("slow")
class ReconfigTest {
    private static final Policy OPEN =
            new Policy(false, Policy.Login.DEFAULT, false, false, true, false, Policy.DEFAULT.removal());
    private static final Policy CLOSED =
            new Policy(true, Policy.Login.DEFAULT, false, false, true, false, Policy.DEFAULT.removal());

    private final EngineTeam team = new EngineTeam(3, OPEN);

    @Test
    void membersAreVisibleFromTheStart() {
        assertEquals(text(1, 2, 3) + "version=100000001", config(3));
    }

    @Test
    void memberJoinsAfterItHasCaughtUp() {
        team.add(4);
        EngineClient client = team.member(2).session();
        int xid = client.send(new Request.Reconfig(line(4), null, null, -1));
        team.settleSubmitted(2);
        assertEquals(List.of(xid + " 0"), client.received());
        assertTrue(config(4).startsWith(text(1, 2, 3, 4)));
        assertEquals(List.of(1, 2, 3, 4), team.member(1).engine.membership().voters());
    }

    @Test
    void stoppedMemberCanJoinAsAnObserverButNotAsAVoter() {
        EngineClient client = team.member(1).session();
        int xid = client.send(new Request.Reconfig(line(4), null, null, -1));
        team.settleSubmitted(1);
        assertEquals(List.of(), client.received());
        team.run(9500);
        assertEquals(List.of(xid + " " + ErrorCode.NEW_CONFIG_NO_QUORUM.number()), client.received());
        assertDone(new Request.Reconfig(line(4).replace("participant", "observer"), null, null, -1));
        assertEquals(List.of(1, 2, 3), team.member(1).engine.membership().voters());
    }

    @Test
    void memberThatStartsDuringTheChangeGetsTimeToCatchUp() {
        EngineClient client = team.member(1).session();
        int xid = client.send(new Request.Reconfig(line(4), null, null, -1));
        team.settleSubmitted(1);
        team.run(3000);
        team.add(4);
        team.run(100);
        assertEquals(List.of(xid + " 0"), client.received());
        assertEquals(List.of(1, 2, 3, 4), team.member(1).engine.membership().voters());
    }

    @Test
    void memberLeaves() {
        assertDone(new Request.Reconfig(null, "3", null, -1));
        assertTrue(config(2).startsWith(text(1, 2)));
        assertEquals(Role.LEARNER, team.member(3).engine.status().role());
    }

    @Test
    void requestOfAnExpiredSessionChangesNothing() {
        EngineClient client = team.member(2).session();
        team.member(1).engine.expireSession(client.sessionId);
        client.send(new Request.Reconfig(null, "3", null, -1));
        team.settleSubmitted(2);
        team.settle();
        assertEquals(List.of(1, 2, 3), team.member(1).engine.membership().voters());
    }

    @Test
    void changeOfTheMembersIsInTheAuditLog() {
        assertDone(new Request.Reconfig(null, "3", null, -1));
        List<String> lines = team.member(1).audited;
        assertEquals(1, lines.size(), lines::toString);
        assertTrue(
                lines.get(0).contains(" operation=reconfig znode=/zookeeper/config members=-3 result=success"),
                lines::toString);
    }

    @Test
    void leaderThatLeavesHandsOver() {
        EngineClient client = team.member(1).session();
        int xid = client.send(new Request.Reconfig(null, "1", null, -1));
        team.settleSubmitted(1);
        team.settle();
        assertEquals(List.of(xid + " 0"), client.received());
        assertEquals(Role.LEARNER, team.member(1).engine.status().role());
        assertTrue(team.member(2).engine.status().role() == Role.LEADER
                || team.member(3).engine.status().role() == Role.LEADER);
    }

    @Test
    void requestCanListAllMembers() {
        assertDone(new Request.Reconfig(null, null, text(1, 2).replace('\n', ','), -1));
        assertTrue(config(1).startsWith(text(1, 2)));
    }

    @Test
    void versionIsTheLastVisibleChange() {
        assertRefused(ErrorCode.BAD_VERSION, new Request.Reconfig(null, "3", null, 0x100000000L));
        assertDone(new Request.Reconfig(null, "3", null, 0x100000001L));
        long version = MembershipText.version(team.member(1).tree.config());
        assertRefused(ErrorCode.BAD_VERSION, new Request.Reconfig(null, "2", null, 0x100000001L));
        assertDone(new Request.Reconfig(null, "2", null, version));
    }

    @Test
    void invalidRequestsAreRefused() {
        List<String> nonsense = List.of(
                "4",
                "server.4=",
                "server.4=h:1:2:leader",
                "server.0=h:1:2",
                "server.x=h:1:2",
                "server.255=h:1:2",
                "server.4=h:0:2",
                "server.4=m1:2881:3888",
                "server.4=h:1:2,server.5=h:1:2");
        for (String joining : nonsense) {
            assertRefused(ErrorCode.BAD_ARGUMENTS, new Request.Reconfig(joining, null, null, -1));
        }
        assertRefused(ErrorCode.BAD_ARGUMENTS, new Request.Reconfig(null, "x", null, -1));
        assertRefused(ErrorCode.BAD_ARGUMENTS, new Request.Reconfig(null, "1,2,3", null, -1));
    }

    @Test
    void clientWithoutWritePermissionCannotChangeTheMembers() {
        EngineTeam closed = new EngineTeam(3, CLOSED);
        EngineClient client = closed.member(1).session();
        int xid = client.send(new Request.Reconfig(null, "3", null, -1));
        closed.settleSubmitted(1);
        assertEquals(List.of(xid + " " + ErrorCode.NO_AUTH.number()), client.received());
    }

    @Test
    void reconfigIsDisabledByDefault() {
        EngineTeam plain = new EngineTeam(3);
        EngineClient client = plain.member(1).session();
        int xid = client.send(new Request.Reconfig(null, "3", null, -1));
        plain.settleSubmitted(1);
        assertEquals(List.of(xid + " " + ErrorCode.RECONFIG_DISABLED.number()), client.received());
    }

    @Test
    void secondChangeIsRefusedDuringTheFirst() {
        EngineClient first = team.member(1).session();
        EngineClient second = team.member(1).session();
        team.slow.addAll(List.of(2, 3));
        int one = first.send(new Request.Reconfig(null, "3", null, -1));
        team.settleSubmitted(1);
        int two = second.send(new Request.Reconfig(null, "2", null, -1));
        team.settleSubmitted(1);
        assertEquals(List.of(), first.received());
        team.slow.clear();
        team.settle();
        assertEquals(List.of(one + " 0"), first.received());
        assertEquals(List.of(two + " " + ErrorCode.RECONFIG_IN_PROGRESS.number()), second.received());
    }

    @Test
    void changeIsAnsweredAlthoughAnotherClientWritesAtTheSameTime() {
        for (int member = 1; member <= 2; member++) {
            EngineTeam three = new EngineTeam(3, OPEN);
            EngineClient client = three.member(member).session();
            EngineClient writer = three.member(1).session();
            three.slow.add(1);
            int xid = client.send(new Request.Reconfig(null, "3", null, -1));
            three.settleSubmitted(member);
            three.member(1).turn(() -> {
                three.member(1).engine.onDisk(new DiskResult.Forced(Long.MAX_VALUE)); // completes the change
                writer.create("/written");
            });
            three.slow.clear();
            three.settle();
            assertEquals(List.of(xid + " 0"), client.received(), "client of member " + member);
        }
    }

    @Test
    void pingsAreAnsweredDuringAChange() {
        team.add(4);
        EngineClient client = team.member(1).session(4000);
        team.slow.add(4);
        team.member(1).turn(() -> client.create("/before"));
        team.settle();
        team.run(1000); // so that it counts as missing
        client.received();
        int change = client.send(new Request.Reconfig(line(4), null, null, -1));
        int read = client.send(new Request.Exists("/before", false));
        team.settleSubmitted(1);
        for (int i = 0; i < 6; i++) {
            client.send(-2, new Request.Ping());
            team.settleSubmitted(1);
            team.run(1000);
            assertEquals(List.of("-2 0"), client.received(), "ping " + i);
        }
        team.slow.clear();
        team.settle();
        assertEquals(List.of(change + " 0", read + " 0"), client.received());
        assertTrue(team.member(1).tree.sessions().contains(client.sessionId));
    }

    @Test
    void changeToVotersWithoutAMajorityIsAbandoned() {
        EngineTeam five = new EngineTeam(5, OPEN);
        EngineClient client = five.member(1).session();
        five.isolate(4, false);
        five.isolate(5, false);
        five.run(1000);
        int xid = client.send(new Request.Reconfig(null, "2,3", null, -1));
        five.settleSubmitted(1);
        five.run(9500);
        assertEquals(List.of(xid + " " + ErrorCode.NEW_CONFIG_NO_QUORUM.number()), client.received());
        assertTrue(five.member(1).engine.status().serving());
        assertEquals(List.of(1, 2, 3, 4, 5), five.member(1).engine.membership().voters());
    }

    @Test
    void abandonedChangeIsNotTakenForTheNextOne() {
        EngineTeam five = new EngineTeam(5, OPEN);
        EngineClient client = five.member(1).session();
        EngineClient next = five.member(1).session();
        five.isolate(4, false);
        five.isolate(5, false);
        five.run(1000);
        int xid = client.send(new Request.Reconfig(null, "2,3", null, -1));
        five.settleSubmitted(1);
        five.run(8700);
        assertEquals(List.of(), client.received());
        five.member(1).later(500);
        five.member(1).turn(() -> next.send(new Request.Reconfig("server.6=o:1:1:observer", null, null, -1)));
        five.settle();
        assertEquals(List.of(xid + " " + ErrorCode.NEW_CONFIG_NO_QUORUM.number()), client.received());
        assertEquals(List.of("1 0"), next.received());
    }

    @Test
    void singleServerRefusesAChangeOfTheMembers() {
        EngineHarness alone = new EngineHarness(new io.pinfold.server.tree.DataTree(), 1, EngineHarness.options(OPEN));
        EngineHarness.Client client = alone.session();
        int xid = client.send(new Request.Reconfig(null, "1", null, -1));
        alone.settle();
        assertEquals(List.of(xid + " " + ErrorCode.UNIMPLEMENTED.number()), client.received());
    }

    @Test
    void changeThatWasLostWithTheLeaderIsMadeByTheNextOne() {
        EngineClient client = team.member(2).session();
        team.blocked.addAll(List.of("1>2", "1>3"));
        int xid = client.send(new Request.Reconfig(null, "1", null, -1));
        team.settleSubmitted(2);
        team.isolate(1, false);
        team.blocked.clear();
        team.pass(400, 2);
        team.settle();
        assertEquals("", client.closedBecause);
        assertEquals(List.of(xid + " 0"), client.received());
        assertEquals(List.of(2, 3), team.member(2).engine.membership().voters());
    }

    @Test
    void changeDuringAHandoverIsMadeByTheNextLeader() {
        for (int member = 1; member <= 3; member++) {
            EngineTeam three = new EngineTeam(3, OPEN);
            EngineClient client = three.member(member).session();
            EngineClient writer = three.member(1).session();
            three.slow.addAll(List.of(2, 3));
            three.member(1).turn(() -> writer.create("/slow"));
            three.member(1).turn(() -> assertTrue(three.member(1).engine.transferLeadership()));
            int xid = client.send(new Request.Reconfig(null, "1", null, -1));
            three.settleSubmitted(member);
            assertEquals(List.of(), client.received());
            three.slow.clear();
            three.settle();
            assertEquals("", client.closedBecause);
            assertEquals(List.of(xid + " 0"), client.received());
            assertEquals(List.of(2, 3), three.member(2).engine.membership().voters());
        }
    }

    @Test
    void connectionClosesWhenTheLeaderIsLostDuringAChange() {
        EngineClient client = team.member(2).session();
        client.send(new Request.Reconfig(null, "1", null, -1));
        team.member(2).turn(() -> {});
        List.of("2>1", "1>2", "1>3", "2>1", "3>1").forEach(team::deliver); // the request, and a round of answers
        team.blocked.addAll(List.of("2>1", "3>1"));
        team.settle();
        team.isolate(1, false);
        team.blocked.clear();
        team.pass(400, 2);
        team.settle();
        assertEquals(
                "the leader was lost during a change of the members, so the result is unknown", client.closedBecause);
    }

    @Test
    void connectionClosesWhenTheSameLeaderMayStillBeginTheChange() {
        EngineClient client = team.member(2).session();
        team.blocked.add("3>1");
        team.run(700);
        client.send(new Request.Reconfig(null, "2", null, -1));
        team.settleSubmitted(2);
        team.unlink(1, 2, false);
        team.link(1, 2);
        team.settle();
        assertEquals(
                "the leader was lost during a change of the members, so the result is unknown", client.closedBecause);
        team.blocked.clear();
        team.run(100);
        assertEquals(List.of(1, 3), team.member(1).engine.membership().voters());
    }

    @Test
    void memberDoesNotJoinWhenTheLeaderIsLost() {
        List<ClusterMember> four =
                new ArrayList<>(team.member(1).engine.membership().members());
        four.add(new ClusterMember(4, 0, false, "m4", 2881, 3888, "2181"));
        team.member(1).turn(() -> assertTrue(team.member(1).engine.changeMembership(ClusterMembership.of(four))));
        team.settle();
        team.isolate(1, false);
        team.pass(400, 2);
        team.settle();
        EngineClient client = team.member(2).session();
        int xid = client.send(new Request.Reconfig(null, "1", null, -1));
        team.settleSubmitted(2);
        assertEquals(List.of(xid + " 0"), client.received());
        assertEquals(List.of(2, 3), team.member(2).engine.membership().voters());
    }

    @Test
    void memberReportsThatItsFileHasAnotherAddressForClients() {
        assertDone(new Request.Reconfig("server.1=m1:2881:3888:participant;0.0.0.0:2181", null, null, -1));
        assertEquals("", team.member(1).engine.inspect().configurationDifference());

        assertDone(new Request.Reconfig("server.1=m1:2881:3888:participant;127.0.0.1:2181", null, null, -1));
        assertEquals(
                "server.1 is listed as m1:2881:3888:participant;2181, but agreed on as"
                        + " m1:2881:3888:participant;127.0.0.1:2181: this member serves clients at the address in its"
                        + " file until you correct the line and restart it; or change the member with reconfig -add",
                team.member(1).engine.inspect().configurationDifference());
        assertEquals("", team.member(2).engine.inspect().configurationDifference());
    }

    @Test
    void agreementWithoutAnAddressForClientsDiffersFromNoFile() {
        team.add(4);
        assertDone(new Request.Reconfig("server.4=m4:2881:3888:participant", null, null, -1));
        assertEquals("", team.member(4).engine.inspect().configurationDifference());
    }

    @Test
    void watchReportsAChangeOnce() {
        EngineClient watcher = team.member(3).session();
        watcher.send(new Request.GetData("/zookeeper/config", true));
        team.member(3).turn(() -> {});
        watcher.received();
        assertDone(new Request.Reconfig(null, "2", null, -1));
        assertEquals(List.of("event NODE_DATA_CHANGED /zookeeper/config"), watcher.received());
    }

    private void assertDone(Request.Reconfig request) {
        assertRefused(ErrorCode.OK, request);
    }

    private void assertRefused(ErrorCode expected, Request.Reconfig request) {
        EngineClient client = team.member(1).session();
        int xid = client.send(request);
        team.settleSubmitted(1);
        assertEquals(List.of(xid + " " + expected.number()), client.received(), request::toString);
    }

    private String config(int member) {
        return new String(Objects.requireNonNull(team.member(member).tree.config()), StandardCharsets.UTF_8);
    }

    private static String text(int... members) {
        StringBuilder text = new StringBuilder();
        for (int member : members) {
            text.append(line(member)).append('\n');
        }
        return text.toString();
    }

    private static String line(int member) {
        return "server." + member + "=m" + member + ":2881:3888:participant;2181";
    }
}
