package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.pinfold.Acl;
import io.pinfold.server.tree.TreeDump;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Three members, and clients that create znodes: whatever happens to the disks, what was acknowledged must stay. */
final class WritingTeam extends EngineTeam {
    private static final int PATIENCE_MILLIS = 2_000;
    private static final int STEP_MILLIS = 5;

    /** What clients were told that it is there. */
    final List<String> acknowledged = new ArrayList<>();

    private int written;

    WritingTeam(long seed, int snapshotEvery) {
        super(3, Policy.DEFAULT, seed, snapshotEvery);
        random = chance::nextLong;
    }

    private boolean comesTrue(BooleanSupplier condition, long millis) {
        for (long passed = 0; passed < millis && !condition.getAsBoolean(); passed += STEP_MILLIS) {
            passForAll(STEP_MILLIS);
            step();
        }
        return condition.getAsBoolean();
    }

    /** Lets a client of a member create so many znodes, as far as that works now. */
    void write(int id, int count) {
        if (!running().contains(id)) {
            return;
        }
        Mate mate = member(id);
        EngineClient client = mate.connect();
        if (!comesTrue(client::hasReceived, PATIENCE_MILLIS)) {
            return;
        }
        client.welcome();
        int before = written;
        for (int i = 0; i < count && client.closedBecause.isEmpty(); i++) {
            String path = "/n" + written++;
            mate.turn(() -> client.send(new Request.Create(OpCode.CREATE, path, new byte[40], Acl.OPEN, 0, -1)));
            passForAll(STEP_MILLIS);
            step();
        }
        List<String> answers = new ArrayList<>();
        comesTrue(
                () -> {
                    answers.addAll(client.received());
                    return answers.size() == written - before;
                },
                PATIENCE_MILLIS);
        answers.stream()
                .map(answer -> answer.split(" "))
                .filter(answer -> answer[1].equals("0"))
                .forEach(answer -> acknowledged.add("/n" + (before + Integer.parseInt(answer[0]) - 1)));
    }

    int leader() {
        return members().stream()
                .filter(mate ->
                        mate.engine.status().serving() && mate.engine.status().leader() == mate.id)
                .mapToInt(mate -> mate.id)
                .findFirst()
                .orElse(0);
    }

    int follower() {
        return running().stream().filter(id -> id != leader()).findFirst().orElseThrow();
    }

    // ---- what must hold ----

    /** Waits until all members that run serve, have their votes and are equal. */
    void recover() {
        if (!comesTrue(this::isRecovered, 60_000)) {
            throw new AssertionError("the members do not recover: "
                    + members().stream()
                            .map(mate -> "\n" + mate.engine.describe() + " " + mate.notices)
                            .toList());
        }
    }

    private boolean isRecovered() {
        return members().stream()
                        .allMatch(mate -> mate.engine.status().voting()
                                && mate.engine.status().serving()
                                && mate.storage.lostRange() == null)
                && countStates() == 1;
    }

    private long countStates() {
        return members().stream().map(mate -> TreeDump.of(mate.tree)).distinct().count();
    }

    /** Whatever was acknowledged must be there on every member that runs. */
    void checkNothingIsLost() {
        for (Mate mate : members()) {
            for (String path : acknowledged) {
                assertNotNull(mate.tree.get(path), path + " is missing on member " + mate.id);
            }
        }
        assertEquals(1, countStates());
    }
}
