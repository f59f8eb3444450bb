package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ErrorCode;
import io.pinfold.server.consensus.Role;
import io.pinfold.wire.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients change the members while leaders hand over, links break and disks are slow. Each change adds one observer, so the members
 * show in the end which changes were made.
 */
@Tag("slow")
class ReconfigOutcomeTest {
    private static final int SEEDS = Integer.getInteger("pinfold.seeds", 150);
    private static final int FIRST = 11;
    private static final List<String> PAIRS = List.of("12", "13", "23");
    private static final Policy POLICY =
            new Policy(false, Policy.Login.DEFAULT, false, false, true, false, Policy.DEFAULT.removal());

    private int done;
    private int refused;
    private int unknown;

    @Test
    void answerSaysWhetherTheMembersWereChanged() {
        for (int seed = 0; seed < SEEDS; seed++) {
            run(seed);
        }
        assertTrue(done > SEEDS && refused > 0 && unknown > 0, done + " done, " + refused + " refused, " + unknown);
    }

    /** Each process numbers its requests from 1. */
    @Test
    void answerDoesNotReachTheNextProcessOfTheMemberThatAsked() throws IOException {
        EngineTeam team = new EngineTeam(3, POLICY);
        EngineClient operator = team.member(2).session();
        team.member(2).turn(() -> operator.send(new Request.Reconfig("server.4=m4:2881:3888", null, null, -1)));
        team.run(100); // the leader waits for member 4
        team.kill(2);
        team.start(2);
        team.run(200);
        EngineClient user = team.member(2).session();
        team.blocked.add("2>1");
        team.member(2).turn(() -> user.send(new Request.Delete("/absent", -1)));

        team.add(4);
        team.run(100);
        team.blocked.clear();
        team.run(100);

        assertEquals(List.of("1 " + ErrorCode.NO_NODE.number()), user.received());
    }

    private void run(int seed) {
        Random random = new Random(seed);
        EngineTeam team = new EngineTeam(3, POLICY);
        team.random = random::nextLong;
        List<EngineClient> clients = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            clients.add(team.member(1 + i % 3).session());
        }
        TreeSet<String> broken = new TreeSet<>();
        int sent = 0;
        for (int step = 0; step < 80; step++) {
            int member = 1 + random.nextInt(3);
            String pair = PAIRS.get(random.nextInt(3));
            switch (random.nextInt(12)) {
                case 0 -> {
                    if (sent < clients.size()) {
                        EngineClient client = clients.get(sent);
                        String line = "server." + (FIRST + sent) + "=o" + sent + ":1:1:observer";
                        team.member(1 + sent % 3).turn(() -> client.send(new Request.Reconfig(line, null, null, -1)));
                        sent++;
                    }
                }
                case 1 ->
                    team.member(member).turn(() -> team.member(member).engine.transferLeadership());
                case 2 -> {
                    if (broken.isEmpty()) {
                        team.unlink(pair.charAt(0) - '0', pair.charAt(1) - '0', false);
                        broken.add(pair);
                    }
                }
                case 3 -> repair(team, broken);
                case 4 -> team.slow.add(member);
                case 5 -> team.slow.clear();
                case 6 -> team.pass(random.nextInt(400), member);
                case 7 -> team.run(20);
                default -> {
                    String way = random.nextBoolean() ? pair : "" + pair.charAt(1) + pair.charAt(0);
                    team.deliver(way.charAt(0) + ">" + way.charAt(1));
                }
            }
        }
        repair(team, broken);
        team.slow.clear();
        team.run(3000);
        check(seed, team, clients.subList(0, sent));
    }

    private static void repair(EngineTeam team, TreeSet<String> broken) {
        broken.forEach(pair -> team.link(pair.charAt(0) - '0', pair.charAt(1) - '0'));
        broken.clear();
    }

    private void check(int seed, EngineTeam team, List<EngineClient> clients) {
        assertEquals(
                1,
                team.members().stream()
                        .filter(mate -> mate.engine.status().role() == Role.LEADER)
                        .count(),
                "seed " + seed);
        String members = new String(team.member(1).tree.config(), StandardCharsets.UTF_8);
        for (int i = 0; i < clients.size(); i++) {
            EngineClient client = clients.get(i);
            boolean made = members.contains("server." + (FIRST + i) + "=");
            List<String> answers = client.received();
            String what = "seed " + seed + ", client " + i + ": " + answers + client.closedBecause + "\n" + members;
            if (!client.closedBecause.isEmpty()) {
                unknown++;
            } else if (answers.equals(List.of("1 0"))) {
                assertTrue(made, what);
                done++;
            } else {
                assertEquals(List.of("1 " + ErrorCode.RECONFIG_IN_PROGRESS.number()), answers, what);
                assertTrue(!made, what);
                refused++;
            }
        }
    }
}
