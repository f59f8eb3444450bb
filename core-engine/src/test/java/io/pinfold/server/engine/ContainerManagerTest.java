package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ContainerManagerTest {
    private static final int MINUTE = 60_000;

    private final EngineHarness harness = harness(new Policy.Removal(MINUTE, 10_000, 0));
    private final Client client = harness.session();

    /** See also {@code ContentionTest}, {@code TxnPreparerTest}. */
    @Test
    void containerIsDeletedAfterItsLastChildAndWatchesReportIt() {
        container(client, "/c");
        client.create("/c/child");
        client.send(new Request.Exists("/c", true));
        pass(harness, client, MINUTE);
        assertNotNull(harness.tree.get("/c"));

        client.send(new Request.Delete("/c/child", -1));
        client.received();
        harness.settle();
        assertNotNull(harness.tree.get("/c"));
        client.received();
        pass(harness, client, MINUTE);

        assertNull(harness.tree.get("/c"));
        assertTrue(client.received().contains("event NODE_DELETED /c"));
    }

    @Test
    void containerWithDataIsNotDeleted() {
        container(client, "/c");
        client.create("/c/child");
        client.send(new Request.SetData("/c", new byte[] {1}, -1));
        client.send(new Request.Delete("/c/child", -1));
        pass(harness, client, 3 * MINUTE);
        assertNotNull(harness.tree.get("/c"));

        client.send(new Request.SetData("/c", new byte[0], -1));
        pass(harness, client, 2 * MINUTE);
        assertNull(harness.tree.get("/c"));
    }

    /** Curator writes the address of the client into each znode that is created without data. */
    @Test
    void containerWithItsInitialDataIsDeleted() {
        client.send(new Request.Create(OpCode.CREATE_CONTAINER, "/c", new byte[] {1}, Acl.OPEN, 4, -1));
        client.create("/c/child");
        client.send(new Request.Delete("/c/child", -1));
        pass(harness, client, 3 * MINUTE);
        assertNull(harness.tree.get("/c"));
    }

    @Test
    void containerThatNeverHadAChildIsNotDeleted() {
        container(client, "/c");
        pass(harness, client, 60 * MINUTE);
        assertNotNull(harness.tree.get("/c"));
    }

    @Test
    void policyCanDeleteContainersThatNeverHadAChild() {
        EngineHarness strict = harness(new Policy.Removal(MINUTE, 10_000, 5 * MINUTE));
        Client alone = strict.session();
        container(alone, "/c");
        pass(strict, alone, 5 * MINUTE);
        assertNotNull(strict.tree.get("/c"));
        pass(strict, alone, 2 * MINUTE);
        assertNull(strict.tree.get("/c"));
    }

    @Test
    void znodeIsDeletedAfterItsTimeToLive() {
        ttl(client, "/t", 90_000);
        pass(harness, client, MINUTE);
        assertNotNull(harness.tree.get("/t"));
        pass(harness, client, MINUTE);
        assertNull(harness.tree.get("/t"));
    }

    @Test
    void newDataRestartsTheTimeToLive() {
        ttl(client, "/t", 90_000);
        pass(harness, client, MINUTE);
        client.send(new Request.SetData("/t", null, -1));
        pass(harness, client, MINUTE);
        assertNotNull(harness.tree.get("/t"));
        pass(harness, client, MINUTE);
        assertNull(harness.tree.get("/t"));
    }

    @Test
    void clockJumpForwardAndBackDoesNotChangeATimeToLive() {
        ttl(client, "/before", 90_000);
        harness.settle();
        harness.wallOffsetMillis = 365L * 24 * 60 * MINUTE;
        pass(harness, client, MINUTE);
        assertNotNull(harness.tree.get("/before"));
        ttl(client, "/meanwhile", 90_000);
        pass(harness, client, MINUTE);
        assertNull(harness.tree.get("/before"));

        harness.wallOffsetMillis = 0;
        ttl(client, "/after", 90_000);
        pass(harness, client, MINUTE);
        assertNull(harness.tree.get("/meanwhile"));
        assertNotNull(harness.tree.get("/after"));
        pass(harness, client, MINUTE);
        assertNull(harness.tree.get("/after"));
    }

    @Test
    void manyClockJumpsDoNotShortenATimeToLive() {
        harness.wallOffsetMillis = -24L * 60 * MINUTE;
        pass(harness, client, 1);
        ttl(client, "/t", 60 * MINUTE);
        harness.settle();
        for (int jump = 0; jump < 100; jump++) {
            harness.wallOffsetMillis = jump % 2 * 2000L;
            pass(harness, client, 1);
        }

        pass(harness, client, 2 * MINUTE);

        assertNotNull(harness.tree.get("/t"));
    }

    /** A follower that catches up after an outage sees the leader's clock move like this. */
    @Test
    void manyClockJumpsDoNotAddUpToALongerTimeToLive() {
        for (int jump = 0; jump < 200; jump++) {
            harness.wallOffsetMillis += MINUTE;
            pass(harness, client, 1);
            if (jump == 100) {
                ttl(client, "/t", 90_000);
                harness.settle();
            }
        }
        pass(harness, client, MINUTE);
        assertNotNull(harness.tree.get("/t"));

        pass(harness, client, 2 * MINUTE);

        assertNull(harness.tree.get("/t"));
    }

    @Test
    void newLeaderDeletesZnodesThatWereWrittenWhileTheClockWasAhead() {
        harness.wallOffsetMillis = 365L * 24 * 60 * MINUTE;
        pass(harness, client, 1);
        ttl(client, "/t", 90_000);
        harness.settle();

        EngineHarness next = new EngineHarness(harness.tree, 2, options(new Policy.Removal(MINUTE, 10_000, 0)));
        Client other = next.session();
        pass(next, other, MINUTE);
        assertNotNull(next.tree.get("/t"));
        pass(next, other, MINUTE);
        assertNull(next.tree.get("/t"));
    }

    @Test
    void nextLeaderWhoseClockIsAheadLetsZnodesLiveAsLongAsTheyMay() {
        EngineTeam team = new EngineTeam(
                3,
                new Policy(true, Policy.Login.DEFAULT, true, false, false, false, new Policy.Removal(1000, 10_000, 0)));
        team.member(2).aheadMillis = 24L * 60 * MINUTE;
        EngineClient writer = team.member(3).session();
        team.run(100);
        writer.send(new Request.Create(
                OpCode.CREATE_TTL, "/t", null, Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL.flag(), 6000));
        team.settleSubmitted(3);

        team.isolate(1, false);
        team.run(4000);
        assertEquals(2, team.member(3).engine.status().leader());
        assertNotNull(team.member(3).tree.get("/t"));
        team.run(5000);
        assertNull(team.member(3).tree.get("/t"));
    }

    @Test
    void nextLeaderThatLaggedAsAFollowerDoesNotShortenATimeToLive() {
        EngineTeam team = new EngineTeam(
                3,
                new Policy(true, Policy.Login.DEFAULT, true, false, false, false, new Policy.Removal(1000, 10_000, 0)));
        EngineClient writer = team.member(1).session();
        writer.send(new Request.Create(
                OpCode.CREATE_TTL, "/t", null, Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL.flag(), 21_000));
        team.settleSubmitted(1);
        team.run(100);
        for (int stall = 0; stall < 4; stall++) {
            team.blocked.add("1>2");
            writeSteadily(team, writer, 3000);
            team.blocked.clear();
            writeSteadily(team, writer, 1000);
        }

        team.kill(1);
        team.run(4000);

        assertEquals(2, team.member(3).engine.status().leader());
        assertNotNull(team.member(2).tree.get("/t"));
        team.run(4000);
        assertNull(team.member(2).tree.get("/t"));
    }

    @Test
    @Tag("slow")
    void timesToLiveAreNormalAfterRandomClockStepsAndRestarts() throws IOException {
        Random random = new Random(Long.getLong("pinfold.seed", 1));
        EngineTeam team = new EngineTeam(
                3,
                new Policy(true, Policy.Login.DEFAULT, true, false, false, false, new Policy.Removal(500, 10_000, 0)));
        for (int round = 0; round < 10; round++) {
            for (int phase = 0; phase < 4; phase++) {
                if (random.nextBoolean()) {
                    int restarted = 1 + random.nextInt(3);
                    team.kill(restarted);
                    team.start(restarted);
                }
                team.members().forEach(member -> member.aheadMillis = random.nextInt(-2, 3) * 60L * MINUTE);
                team.run(1500);
                createWithTtl(team, "/ttl-" + round + "-" + phase);
            }
            team.members().forEach(member -> member.aheadMillis = 0);
            team.run(100);
            createWithTtl(team, "/new");

            team.run(3000);
            assertNotNull(team.member(1).tree.get("/new"), "round " + round);
            team.run(3000);
            assertNull(team.member(1).tree.get("/new"), "round " + round);
            for (int phase = 0; phase < 4; phase++) {
                assertNull(team.member(1).tree.get("/ttl-" + round + "-" + phase), "round " + round);
            }
        }
    }

    private static void createWithTtl(EngineTeam team, String path) {
        EngineClient writer = team.member(1).session();
        team.run(100);
        writer.send(new Request.Create(
                OpCode.CREATE_TTL, path, null, Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL.flag(), 4000));
        team.settleSubmitted(1);
        team.run(100);
        assertNotNull(team.member(1).tree.get(path));
    }

    private static void writeSteadily(EngineTeam team, EngineClient writer, int millis) {
        for (int passed = 0; passed < millis; passed += 200) {
            writer.send(new Request.SetData("/", null, -1));
            team.settleSubmitted(1);
            team.run(200);
        }
    }

    @Test
    void clockThatGainsInSmallStepsDoesNotShortenATimeToLive() {
        EngineHarness prompt = harness(new Policy.Removal(100, 10_000, 0));
        Client alone = prompt.session();
        ttl(alone, "/t", 10_000);
        for (int step = 0; step < 99; step++) {
            prompt.settle();
            prompt.wallOffsetMillis += 300;
            tick(prompt, alone, 100);
        }
        assertNotNull(prompt.tree.get("/t"));

        pass(prompt, alone, 300);

        assertNull(prompt.tree.get("/t"));
    }

    @Test
    void znodeWithChildrenIsNotDeletedAfterItsTimeToLive() {
        ttl(client, "/t", 1);
        client.create("/t/child");
        pass(harness, client, 3 * MINUTE);
        assertNotNull(harness.tree.get("/t"));
        client.send(new Request.Delete("/t/child", -1));
        pass(harness, client, MINUTE);
        assertNull(harness.tree.get("/t"));
    }

    @Test
    void znodeWithAPendingChangeIsNotDeleted() {
        ttl(client, "/t", 1);
        harness.settle();
        harness.at(harness.nowMillis + MINUTE + 1);
        client.create("/t/child");
        harness.settle();
        assertNotNull(harness.tree.get("/t/child"));
    }

    @Test
    void policyLimitsTheDeletionsPerMinute() {
        EngineHarness slow = harness(new Policy.Removal(MINUTE, 60, 0));
        Client alone = slow.session();
        for (int i = 0; i < 9; i++) {
            ttl(alone, "/t" + i, 1);
            slow.settle();
        }
        pass(slow, alone, MINUTE);
        int before = slow.tree.nodeCount();
        for (int i = 1; i <= 5; i++) {
            tick(slow, alone, 1000);
            assertEquals(before - i, slow.tree.nodeCount());
        }
    }

    @Test
    @Tag("slow")
    void allDueZnodesAreFoundInALargeTree() {
        EngineHarness fast = harness(new Policy.Removal(MINUTE, 1_000_000, 0));
        Client alone = fast.session();
        for (int i = 0; i < 5000; i++) {
            ttl(alone, "/t" + i, i % 10 == 0 ? 1 : 1_000_000_000);
            fast.settle();
        }
        int before = fast.tree.nodeCount();
        pass(fast, alone, MINUTE);
        for (int i = 0; i < 20; i++) {
            tick(fast, alone, 100);
        }
        assertEquals(before - 500, fast.tree.nodeCount());
    }

    @Test
    @Tag("slow")
    void byDefaultContainersAreDeletedAsFastAsTheyAreCreated() {
        assertTrue(containersLeftOf(10_000, Policy.DEFAULT.removal()) <= 3_000);
    }

    @Test
    @Tag("slow")
    void configuredIntervalOrRateIsRespectedHoweverManyContainersAccumulate() {
        assertEquals(3_000, containersLeftOf(3_000, new Policy.Removal(2 * MINUTE, Integer.MAX_VALUE, 0)));
        assertEquals(3_000, containersLeftOf(3_000, new Policy.Removal(MINUTE, 10_000, 0)));
    }

    /** Uses containers at a rate of 50,000 per second. */
    private static int containersLeftOf(int count, Policy.Removal removal) {
        EngineHarness busy = harness(removal);
        Client alone = busy.session();
        for (int i = 1; i <= count; i++) {
            container(alone, "/c" + i);
            alone.create("/c" + i + "/lock");
            alone.send(new Request.Delete("/c" + i + "/lock", -1));
            if (i % 50 == 0) {
                busy.settle();
                tick(busy, alone, 1);
            }
        }
        return busy.tree.removableCount();
    }

    @Test
    void deletionsAreTransactionsWithoutASession() {
        ttl(client, "/t", 1);
        harness.settle();
        int logged = harness.log.size();
        pass(harness, client, MINUTE + 1);
        assertEquals(logged + 1, harness.log.size());
    }

    @Test
    void timeToLiveIsCheckedAsByApacheZooKeeper() {
        ttl(client, "/zero", 0);
        ttl(client, "/long", 1L << 40);
        ttl(client, "/longest", (1L << 40) - 1);
        client.send(new Request.Create(OpCode.CREATE2, "/none", null, Acl.OPEN, 5, -1));
        client.send(new Request.Create(OpCode.CREATE_TTL, "/odd", null, Acl.OPEN, 0, -1));
        harness.settle();
        assertEquals(List.of("1 -8", "2 -8", "3 0", "4 -8", "5 -8"), client.received());
    }

    @Test
    void timeToLiveIsRefusedUnlessThePolicyAllowsIt() {
        EngineHarness plain = new EngineHarness();
        Client alone = plain.session();
        ttl(alone, "/t", 1000);
        plain.settle();
        assertEquals(List.of("1 -6"), alone.received());
    }

    private static EngineHarness harness(Policy.Removal removal) {
        return new EngineHarness(new DataTree(), 1, options(removal));
    }

    private static EngineOptions options(Policy.Removal removal) {
        return EngineHarness.options(new Policy(true, Policy.Login.DEFAULT, true, false, false, false, removal));
    }

    private static void container(Client client, String path) {
        client.send(new Request.Create(OpCode.CREATE_CONTAINER, path, null, Acl.OPEN, CreateMode.CONTAINER.flag(), -1));
    }

    private static void ttl(Client client, String path, long millis) {
        client.send(new Request.Create(
                OpCode.CREATE_TTL, path, null, Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL.flag(), millis));
    }

    /** Lets time pass, with a client that keeps its session. */
    private static void pass(EngineHarness harness, Client client, int millis) {
        harness.settle();
        for (int passed = 0; passed < millis; passed += 5000) {
            tick(harness, client, Math.min(5000, millis - passed));
        }
    }

    private static void tick(EngineHarness harness, Client client, int millis) {
        harness.at(harness.nowMillis + millis);
        client.send(new Request.Ping());
        harness.settle();
    }
}
