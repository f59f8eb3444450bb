package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.framework.QueueModel.Actor;
import io.pinfold.framework.QueueModel.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contenders in a model with all kinds of faults. At every moment there is at most one holder, it is the first in the
 * queue, and tokens increase. At the end every waiting contender was served, and no znode is left.
 */
@Tag("slow")
class ContenderModelTest {
    private static final int STEPS_MAX = 5_000;
    private static final int STEPS_UNTIL_RECONNECT = 7;
    /** After this many steps without a fault the model has settled, so that later faults are independent. */
    private static final int SPREAD = 4;

    /** One fault for one actor before one step. */
    private record Mishap(int step, int actor, Fault fault) {}

    @Test
    void contendersAreServedInOrderWithoutFaults() {
        QueueModel model = run(4, true, List.of());

        assertEquals(4, model.grants.size());
    }

    @Test
    void singleFaultAtAnyStepDoesNoHarm() {
        int steps = stepsOf(3);
        for (Mishap mishap : mishaps(steps, 3)) {
            run(3, true, List.of(mishap));
        }
    }

    @Test
    void twoFaultsCloseTogetherDoNoHarm() {
        List<Mishap> all = mishaps(stepsOf(2), 2);
        for (int i = 0; i < all.size(); i++) {
            for (int j = i; j < all.size() && all.get(j).step() < all.get(i).step() + SPREAD; j++) {
                run(2, true, List.of(all.get(i), all.get(j)));
            }
        }
    }

    @Test
    void singleFaultLeavesNoZnodeOfAContenderThatDoesNotWait() {
        int steps = stepsOf(2);
        for (Mishap mishap : mishaps(steps, 2)) {
            run(2, false, List.of(mishap));
        }
    }

    /**
     * See also {@code ContentionTest}, {@code ElectionEndsTest}, {@code LockFaultTest}, {@code LockTest},
     * {@code LocksMisusedTest}.
     */
    @Test
    void manyFaultsInManyOrdersDoNoHarm() {
        for (long seed = 0; seed < 6_000; seed++) {
            runAtRandom(seed, new QueueModel());
        }
    }

    @Test
    void exhaustedCounterCausesNeitherTwoHoldersNorADeadlock() {
        for (int seed = 0; seed < 3_000; seed++) {
            QueueModel model = new QueueModel();
            model.counter = Integer.MAX_VALUE - seed % 3;
            model.window = seed % 2 * 2;
            runAtRandom(seed, model);
        }
    }

    @Test
    void onlyPlaceWithTheLastNumberWaitsForItsTurn() {
        QueueModel model = new QueueModel();
        model.counter = Integer.MAX_VALUE - 2;
        for (int i = 0; i < 3; i++) {
            model.enter(true);
        }
        finish(model, 0, List.of());

        assertEquals(3, model.grants.size());
    }

    /** The client moves between servers that return windows of two to four children, and ones that return all. */
    @Test
    void partialListingsAndPersistentLookAlikesDoNoHarm() {
        for (long seed = 0; seed < 3_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            QueueModel model = new QueueModel();
            try {
                for (int i = 0; i < 200; i++) {
                    changeQueueAtRandom(model, random);
                    stepAtRandom(model, random);
                    model.check();
                }
                finish(model, 0, List.of());
                checkEnd(model);
            } catch (AssertionError | IllegalStateException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static void changeQueueAtRandom(QueueModel model, SplittableRandom random) {
        int choice = random.nextInt(40);
        if (model.actors.isEmpty() || choice < 4 && model.actors.size() < 5) {
            model.enter(random.nextInt(8) > 0);
        } else if (choice == 4) {
            model.addLookAlike(random.nextInt(-6, 7));
        } else if (choice == 5) {
            model.addStrangers("notes" + random.nextInt());
        } else if (choice < 10) {
            model.window = choice == 6 ? 0 : random.nextInt(2, 5);
        }
    }

    @Test
    void foreignChildIsNoContender() {
        QueueModel model = new QueueModel();
        model.addStrangers("0000__lock__0000000000", "_c_x-__READ__0000000000", "lock-", "notes");

        Actor actor = model.enter(true);
        finish(model, 0, List.of());

        assertTrue(actor.granted);
    }

    private static List<Mishap> mishaps(int steps, int actors) {
        List<Mishap> all = new ArrayList<>();
        for (int step = 0; step < steps; step++) {
            for (int actor = 0; actor < actors; actor++) {
                for (Fault fault : Fault.values()) {
                    all.add(new Mishap(step, actor, fault));
                }
            }
        }
        return all;
    }

    private static int stepsOf(int actors) {
        QueueModel model = new QueueModel();
        for (int i = 0; i < actors; i++) {
            model.enter(true);
        }
        return finish(model, 0, List.of());
    }

    private static QueueModel run(int actors, boolean waits, List<Mishap> mishaps) {
        QueueModel model = new QueueModel();
        try {
            for (int i = 0; i < actors; i++) {
                model.enter(waits || i == 0);
            }
            finish(model, 0, mishaps);
            checkEnd(model);
        } catch (AssertionError | IllegalStateException e) {
            throw new AssertionError(mishaps + ": " + e.getMessage(), e);
        }
        return model;
    }

    /** Lets all actors take turns until none has anything to do; returns the number of steps. */
    private static int finish(QueueModel model, int from, List<Mishap> mishaps) {
        int step = from;
        int idle = 0;
        int[] disconnectedFor = new int[model.actors.size()];
        while (idle < 2 * (STEPS_UNTIL_RECONNECT + 1) * model.actors.size()) {
            int turn = step % model.actors.size();
            Actor actor = model.actors.get(turn);
            for (Mishap mishap : mishaps) {
                if (mishap.step() == step) {
                    model.actors.get(mishap.actor()).suffer(mishap.fault());
                    model.check();
                }
            }
            if (!actor.isConnected() && ++disconnectedFor[turn] > STEPS_UNTIL_RECONNECT) {
                disconnectedFor[turn] = 0;
                actor.reconnect();
                model.reapGhosts();
            }
            idle = advance(actor) ? 0 : idle + 1;
            if (idle == STEPS_UNTIL_RECONNECT) {
                model.reapGhosts();
            }
            model.check();
            step++;
            assertTrue(step < from + STEPS_MAX, "the run does not end");
        }
        return step - idle;
    }

    private static boolean advance(Actor actor) {
        if (actor.canDeliver()) {
            actor.deliver();
        } else if (actor.canServe()) {
            actor.serve();
        } else if (actor.canPause()) {
            actor.pauseEnds();
        } else if (actor.believesToHold()) {
            actor.release();
        } else {
            return false;
        }
        return true;
    }

    private static void checkEnd(QueueModel model) {
        model.reapGhosts();
        for (Actor actor : model.actors) {
            assertTrue(actor.isGone(), () -> "stuck in " + actor.contender.phase());
            assertTrue(actor.granted || !actor.wants, "waited without a grant");
        }
        assertEquals(List.of(), model.places(), "znodes that were not deleted");
    }

    private static void runAtRandom(long seed, QueueModel model) {
        SplittableRandom random = new SplittableRandom(seed);
        try {
            int actors = 2 + random.nextInt(2);
            for (int i = 0; i < actors; i++) {
                model.enter(random.nextInt(8) > 0);
            }
            for (int i = 0; i < 120; i++) {
                stepAtRandom(model, random);
                model.check();
            }
            finish(model, 0, List.of());
            checkEnd(model);
        } catch (AssertionError | IllegalStateException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private static void stepAtRandom(QueueModel model, SplittableRandom random) {
        Actor actor = model.actors.get(random.nextInt(model.actors.size()));
        switch (random.nextInt(12)) {
            case 0 -> actor.suffer(Fault.values()[random.nextInt(Fault.values().length)]);
            case 1 -> {
                if (!actor.isConnected()) {
                    actor.reconnect();
                }
            }
            case 2 -> model.reapGhosts();
            case 3 -> {
                if (actor.canPause()) {
                    actor.pauseEnds();
                }
            }
            case 4, 5, 6, 7 -> {
                if (actor.canServe()) {
                    actor.serve();
                }
            }
            case 8 -> {
                if (actor.believesToHold()) {
                    actor.release();
                }
            }
            default -> {
                if (actor.canDeliver()) {
                    actor.deliver();
                }
            }
        }
    }
}
