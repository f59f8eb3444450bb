package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Stat;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import io.pinfold.testing.kit.SimulatedFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;

/**
 * Processes pass the same double barrier, round after round. The seed chooses
 * who is last to enter and to leave, and a fault at one request of one process in each round.
 */
@Tag("long")
class MixedDoubleBarrierTest {
    private static final String PATH = "/double";
    private static final int ROUNDS = 6;
    private static final Duration SESSION = Duration.ofSeconds(8);
    private static final Duration OPERATION = Duration.ofSeconds(1);
    private static final Duration OUTAGE = Duration.ofSeconds(2);
    /** Enough for a session to expire, and for everything that follows from it. */
    private static final Duration SETTLED = Duration.ofSeconds(30);

    private enum Fault {
        REQUEST_LOST,
        REPLY_LOST,
        OUTAGE,
        SESSION_EXPIRED,
        KILLED
    }

    @SimulatedTest(seeds = 30)
    void processesEnterAndLeaveTogetherAndLeaveNothingBehind(SimulatedEnsemble ensemble, PinfoldClient observer)
            throws Exception {
        Random random = new Random(new SplittableRandom(ensemble.seed()).nextLong());
        for (int number = 0; number < ROUNDS; number++) {
            Round round = new Round(ensemble, random, number);
            round.enter();
            round.leave();
            round.end();

            observer.sync(PATH);
            assertEquals(0, observer.exists(PATH).map(Stat::numChildren).orElse(0), "znodes remain after " + round);
        }
    }

    /** One process. */
    private static final class Party {
        final PinfoldClient client;
        CompletableFuture<DoubleBarrierEntry> entered = new CompletableFuture<>();
        CompletableFuture<Void> left = new CompletableFuture<>();
        boolean hasLostSession;
        boolean isDead;

        Party(PinfoldClient client) {
            this.client = client;
        }

        void enter(int parties) throws ReflectiveOperationException {
            if (!isDead) {
                entered = DistributedDoubleBarrier.at(client, PATH, parties).enterAsync();
            }
        }

        void leave() {
            if (!isDead) {
                left = entered.join().leaveAsync();
            }
        }
    }

    /** One passage of new processes through the barrier. */
    private static final class Round {
        private final SimulatedEnsemble ensemble;
        private final Random random;
        private final int number;
        private final int size;
        private final Fault fault;
        private final int request;
        private final List<Party> parties = new ArrayList<>();
        private final CompletableFuture<Void> over = new CompletableFuture<>();
        private final CompletableFuture<Void> recovered = new CompletableFuture<>();

        Round(SimulatedEnsemble ensemble, Random random, int number) throws InterruptedException {
            this.ensemble = ensemble;
            this.random = random;
            this.number = number;
            this.size = 2 + random.nextInt(4);
            this.fault = List.of(Fault.values()).get(random.nextInt(Fault.values().length));
            for (int i = 0; i < size; i++) {
                addParty();
            }
            Party victim = parties.get(random.nextInt(size));
            this.request = 1 + random.nextInt(18);
            disturb(victim);
        }

        private Party addParty() throws InterruptedException {
            PinfoldClient client = ensemble.client(
                    "party-" + number + '-' + parties.size(),
                    settings -> settings.sessionTimeout(SESSION).operationTimeout(OPERATION));
            client.awaitConnected(SETTLED);
            if (random.nextInt(4) == 0) {
                ensemble.faults().delayCallbacks(client, Duration.ofMillis(20));
            }
            Party party = new Party(client);
            parties.add(party);
            return party;
        }

        private void disturb(Party victim) {
            SimulatedFaults faults = ensemble.faults();
            CompletableFuture<Void> moment = switch (fault) {
                case REQUEST_LOST ->
                    faults.dropRequestOf(victim.client, OpType.ANY).nth(request);
                case REPLY_LOST -> faults.dropReplyOf(victim.client, OpType.ANY).nth(request);
                default -> faults.onRequest(victim.client, OpType.ANY, request);
            };
            ensemble.start("fault-" + number, () -> {
                ensemble.await(CompletableFuture.anyOf(moment, over));
                if (moment.isDone()) {
                    strike(victim, faults);
                }
                recovered.complete(null);
            });
        }

        private void strike(Party victim, SimulatedFaults faults) throws InterruptedException {
            switch (fault) {
                case REQUEST_LOST, REPLY_LOST -> {}
                case OUTAGE -> {
                    faults.isolate(victim.client);
                    ensemble.advance(OUTAGE);
                    faults.restore(victim.client);
                }
                case SESSION_EXPIRED -> {
                    victim.hasLostSession = true;
                    faults.expire(victim.client);
                }
                case KILLED -> {
                    victim.hasLostSession = true;
                    victim.isDead = true;
                    faults.kill(victim.client);
                    ensemble.advance(SETTLED);
                }
            }
        }

        void enter() throws Exception {
            for (Party party : parties.subList(1, size)) {
                party.enter(size);
            }
            hesitate();
            assertTrue(parties.stream().noneMatch(party -> party.entered.isDone()), "early entry in " + this);
            parties.get(0).enter(size);
            if (!allFinish(party -> party.entered) && parties.stream().anyMatch(party -> party.isDead)) {
                addParty().enter(size);
            }
            assertTrue(allFinish(party -> party.entered), "no entry in " + this);
        }

        void leave() throws InterruptedException {
            Collections.shuffle(parties, random);
            Party last = parties.get(0);
            parties.subList(1, parties.size()).forEach(Party::leave);
            hesitate();
            assertTrue(
                    last.hasLostSession || parties.stream().noneMatch(party -> party.left.isDone()),
                    "early exit in " + this);
            last.leave();
            assertTrue(allFinish(party -> party.left), "no exit in " + this);
        }

        void end() throws InterruptedException {
            over.complete(null);
            ensemble.await(recovered);
            ensemble.faults().heal();
            for (Party party : parties) {
                if (!party.isDead) {
                    party.left.join();
                    party.client.close();
                }
            }
        }

        /** The last process comes together with the others, while they are busy, or when they have waited for long. */
        private void hesitate() throws InterruptedException {
            int[] limits = {1, 30, 3000, 15_000};
            ensemble.advance(Duration.ofMillis(random.nextInt(limits[random.nextInt(limits.length)])));
        }

        private boolean allFinish(Function<Party, CompletableFuture<?>> step) throws InterruptedException {
            Duration end = ensemble.elapsed().plus(SETTLED);
            while (parties.stream()
                    .anyMatch(party -> !party.isDead && !step.apply(party).isDone())) {
                if (ensemble.elapsed().compareTo(end) > 0) {
                    return false;
                }
                ensemble.advance(Duration.ofMillis(5));
            }
            return true;
        }

        @Override
        public String toString() {
            return "round " + number + " of " + size + " processes with " + fault + " at request " + request;
        }
    }
}
