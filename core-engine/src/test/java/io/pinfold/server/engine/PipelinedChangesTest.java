package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ErrorCode;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client creates and deletes one znode by chance, without waiting for replies, so that some of its changes are refused. Messages and
 * disks take their time. Each answer shows the order in which the changes took effect.
 */
@Tag("slow")
class PipelinedChangesTest {
    private static final String ZNODE = "/one";
    private static final int CHANGES = 40;
    private static final int RUNS = 100;

    private SplittableRandom random;
    private EngineTeam team;
    private EngineClient client;
    private List<String> expected;
    private boolean exists;

    private void begin(int member, int seed) {
        random = new SplittableRandom(seed);
        team = new EngineTeam(3);
        client = team.member(member).session();
        expected = new ArrayList<>();
        exists = false;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachIsAnsweredInOrder(int member) {
        for (int seed = 0; seed < RUNS; seed++) {
            begin(member, seed);
            sendChanges(member, CHANGES);
            team.run(100);

            assertEquals("", client.closedBecause, "seed " + seed);
            assertEquals(expected, client.received(), "seed " + seed);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void orderHoldsWhenTheLeaderIsLost(int member) {
        int kept = 0;
        for (int seed = 0; seed < RUNS; seed++) {
            begin(member, seed);
            sendChanges(member, CHANGES / 2);
            team.isolate(1, false);
            team.pass(400, 2, 3);
            team.pass(50, 2);
            team.settle();
            sendChanges(member, CHANGES);
            team.run(100);

            List<String> answers = client.received();
            boolean closed = !client.closedBecause.isEmpty();
            kept += closed ? 0 : 1;
            assertEquals(closed ? expected.subList(0, answers.size()) : expected, answers, "seed " + seed);
        }
        assertTrue(kept > RUNS / 10, "kept " + kept);
    }

    private void sendChanges(int member, int upTo) {
        while (expected.size() < upTo && client.closedBecause.isEmpty()) {
            switch (random.nextInt(4)) {
                case 0 -> {
                    boolean creates = random.nextBoolean();
                    int xid = creates ? client.create(ZNODE) : client.send(new Request.Delete(ZNODE, -1));
                    ErrorCode refusal = creates ? ErrorCode.NODE_EXISTS : ErrorCode.NO_NODE;
                    expected.add(xid + " " + (creates == exists ? refusal.number() : 0));
                    exists = creates;
                    team.member(member).turn(() -> {});
                }
                case 1 -> team.member(1 + random.nextInt(3)).work();
                default -> team.deliver((1 + random.nextInt(3)) + ">" + (1 + random.nextInt(3)));
            }
        }
    }
}
