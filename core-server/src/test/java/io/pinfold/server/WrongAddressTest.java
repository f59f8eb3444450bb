package io.pinfold.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.storage.InMemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The configuration of a new server has the address of a member of another ensemble. */
@Timeout(120)
@Tag("slow")
class WrongAddressTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final List<PinfoldServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(PinfoldServer::close);
    }

    @Test
    void newMemberJoinsNoneOfTwoEnsembles() throws Exception {
        List<Integer> ports = Ensemble.freePorts(7);
        List<MemberAddress> staging = members(ports.subList(0, 3));
        List<MemberAddress> production = members(ports.subList(3, 6));
        PinfoldServer stagingLeader = startWithoutThird(staging);
        PinfoldServer productionLeader = startWithoutThird(production);
        long stagingEpoch = stagingLeader.epoch();
        long productionEpoch = productionLeader.epoch();
        int wrong = productionLeader.memberId();
        staging.set(wrong - 1, production.get(wrong - 1));
        // At a port that nobody knows. If the member with the wrong line called first, this one would join the right
        // ensemble.
        staging.set(2, new MemberAddress(3, "127.0.0.1", ports.get(6)));

        PinfoldServer third = start(3, staging);

        await().atMost(SOON)
                .untilAsserted(() -> assertTrue(
                        third.notReadyReason().contains("[1, 2] belong to different ensembles"),
                        third.notReadyReason()));
        assertFalse(third.isServing());
        assertFalse(third.failure().isDone());
        assertEquals(stagingEpoch, stagingLeader.epoch(), "nobody elected another leader");
        assertEquals(productionEpoch, productionLeader.epoch(), "nobody elected another leader");
    }

    /** Neither ensemble has a reason to refuse the new member, because both list its address. */
    @Test
    @Tag("slow")
    void newMemberThatTwoEnsemblesListJoinsNeither() throws Exception {
        List<Integer> ports = Ensemble.freePorts(5);
        List<MemberAddress> staging = members(ports.subList(0, 3));
        List<MemberAddress> production = members(List.of(ports.get(3), ports.get(4), ports.get(2)));
        startWithoutThird(staging);
        startWithoutThird(production);

        PinfoldServer third = start(3, List.of(staging.get(0), production.get(1), staging.get(2)));

        awaitReason(third, "the members [1, 2] belong to different ensembles: correct their addresses");
        assertFalse(third.isServing());
    }

    /** The caller has the server ID of the wrong line, so it would hide the second ensemble from the new member. */
    @Test
    void newMemberJoinsNeitherEnsembleIfOneOfThemCallsFirst() throws Exception {
        List<Integer> ports = Ensemble.freePorts(5);
        List<MemberAddress> staging = members(ports.subList(0, 3));
        List<MemberAddress> production = members(List.of(ports.get(3), ports.get(4), ports.get(2)));
        startWithoutThird(staging);
        startWithoutThird(production);
        PinfoldServer caller = servers.get(1);
        List<PinfoldServer> late = List.of(servers.get(0), servers.get(2), servers.get(3));
        late.forEach(server -> server.isolate(true));

        PinfoldServer third = start(3, List.of(staging.get(0), production.get(1), staging.get(2)));
        awaitReason(caller, "[3] belong to different ensembles");
        late.get(0).isolate(false);
        awaitReason(third, "it needs member 1");
        late.subList(1, 3).forEach(server -> server.isolate(false));

        awaitReason(third, "the members [1, 2] belong to different ensembles: correct their addresses");
        assertFalse(third.isServing());
    }

    @Test
    @Tag("slow")
    void newMemberIgnoresAnEnsembleThatCallsItByMistake() throws Exception {
        List<Integer> ports = Ensemble.freePorts(5);
        List<MemberAddress> production = members(ports.subList(0, 3));
        List<MemberAddress> staging = members(List.of(ports.get(3), ports.get(4), ports.get(2)));
        PinfoldServer third = startEmpty(3, production);
        PinfoldServer first = startEmpty(1, staging);
        PinfoldServer second = startEmpty(2, staging);

        awaitReason(first, "[3] belong to different ensembles");
        awaitReason(second, "[3] belong to different ensembles");
        startEmpty(1, production);
        startEmpty(2, production);

        assertTrue(third.awaitReady(SOON), third::notReadyReason);
        assertFalse(first.isServing() || second.isServing());
    }

    /** It would pass the data on to the other new members of its own ensemble. */
    @Test
    @Tag("slow")
    void newMemberDoesNotJoinTheEnsembleThatOneWrongLineNames() throws Exception {
        List<Integer> ports = Ensemble.freePorts(5);
        List<MemberAddress> production = members(ports.subList(0, 3));
        startWithoutThird(production);

        PinfoldServer third = startEmpty(3, members(List.of(ports.get(0), ports.get(3), ports.get(4))));

        awaitReason(third, "[1] belong to different ensembles");
        assertFalse(third.isServing());
    }

    @Test
    @Tag("slow")
    void membersMaySpellAllAddressesDifferently() throws Exception {
        List<MemberAddress> byAddress = members(Ensemble.freePorts(3));
        List<MemberAddress> byName = byAddress.stream()
                .map(member -> new MemberAddress(member.id(), "localhost", member.peerPort()))
                .toList();
        startEmpty(1, byAddress);
        startEmpty(2, byName);
        PinfoldServer third = startEmpty(3, byName);
        assertTrue(third.awaitReady(SOON), third::notReadyReason);

        servers.get(0).close();
        PinfoldServer withNewDisk = startEmpty(1, byAddress);
        assertTrue(withNewDisk.awaitReady(SOON), withNewDisk::notReadyReason);
    }

    /** Member 1 can call the others, but nothing listens at the address that they have for it. */
    @Test
    void memberBehindNatTakesPartInTheFirstStartAndLinksWithANewDisk() throws Exception {
        List<Integer> ports = Ensemble.freePorts(4);
        List<MemberAddress> outside = members(List.of(ports.get(3), ports.get(1), ports.get(2)));
        startEmpty(1, members(ports.subList(0, 3)));
        PinfoldServer second = startEmpty(2, outside);
        PinfoldServer third = startEmpty(3, outside);
        for (PinfoldServer server : servers) {
            assertTrue(server.awaitReady(SOON), server::notReadyReason);
        }

        second.close();
        PinfoldServer withNewDisk = startEmpty(2, outside);
        assertTrue(withNewDisk.awaitReady(SOON), withNewDisk::notReadyReason);

        third.close();
        try (PinfoldClient client = PinfoldClient.connect(withNewDisk.connectString())) {
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> client.set("/", new byte[1]).version() > 0);
        }
    }

    private static void awaitReason(PinfoldServer server, String part) {
        await().atMost(SOON).untilAsserted(() -> {
            String reason = server.notReadyReason();
            assertTrue(reason.contains(part), reason);
        });
    }

    private static List<MemberAddress> members(List<Integer> ports) {
        List<MemberAddress> members = new ArrayList<>();
        for (int port : ports) {
            members.add(new MemberAddress(members.size() + 1, "127.0.0.1", port));
        }
        return members;
    }

    /** {@return the leader} */
    private PinfoldServer startWithoutThird(List<MemberAddress> members) throws Exception {
        PinfoldServer first = start(1, members);
        PinfoldServer second = start(2, members);
        assertTrue(first.awaitServing(SOON));
        assertTrue(second.awaitServing(SOON));
        return first.isLeader() ? first : second;
    }

    private PinfoldServer start(int id, List<MemberAddress> members) throws IOException {
        Duration election = Duration.ofSeconds(id < 3 ? 1 : 60); // a new member waits a few of them for links
        return start(id, members, id < 3, election);
    }

    private PinfoldServer startEmpty(int id, List<MemberAddress> members) throws IOException {
        return start(id, members, false, Duration.ofSeconds(1));
    }

    private PinfoldServer start(int id, List<MemberAddress> members, boolean declaredNew, Duration election)
            throws IOException {
        ServerConfig config = ServerConfig.standalone()
                .withMemberId(id)
                .withClientPort(0)
                .withMembers(List.copyOf(members))
                .withElectionTimeout(election);
        PinfoldServer server = PinfoldServer.start(config, new InMemoryDisk("memory"), declaredNew);
        servers.add(server);
        return server;
    }
}
