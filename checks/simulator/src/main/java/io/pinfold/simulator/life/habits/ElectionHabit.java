package io.pinfold.simulator.life.habits;

import io.pinfold.election.Leader;
import io.pinfold.election.LeaderBody;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.election.Leadership;
import io.pinfold.simulator.life.Application;
import io.pinfold.simulator.life.Exclusive;
import io.pinfold.simulator.life.LifeWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** A candidate and an observer in each process, on the path of a lock. */
final class ElectionHabit implements Habit {
    private static final Duration LEADER_WITHIN = Duration.ofMinutes(2);

    private final LifeWorld world;
    private final Exclusive leaders;
    private final TreeSet<String> leading;
    /** The candidates, and whether nothing happened for a while that may cost them their places. */
    private final Map<String, BooleanSupplier> candidates;
    /** To whom the last leader handed over. */
    private final AtomicReference<String> successor;

    private final List<LeaderObserver> observers = new ArrayList<>();

    ElectionHabit(LifeWorld world) {
        this.world = world;
        this.leaders = Exclusive.of(world, "At most one candidate leads", Application.MAIN, "election");
        this.leading = world.shared("leading", TreeSet::new);
        this.candidates = world.shared("candidates", TreeMap::new);
        this.successor = world.shared("successor", AtomicReference::new);
    }

    @Override
    public void begin(LifeProcess process) {
        LeaderElection election = LeaderElection.builder(process.client(), Application.MAIN)
                .candidate(process.name())
                .onFailure(failure -> {})
                .build();
        candidates.put(process.name(), process::isSmooth);
        process.closeLater("election", () -> {
            candidates.remove(process.name());
            election.close();
        });
        world.start(process.name() + ".leader", () -> {
            try {
                while (!isClosed(election)) {
                    if (world.isPeculiar("null", 6) && world.oneIn("election.null", 5)) {
                        Refused.by(
                                "tryCampaign(null)",
                                world,
                                () -> election.tryCampaign((Duration) Refused.NOTHING.get(0)));
                    }
                    try {
                        // The cast selects the method that the released library has too.
                        election.run((LeaderBody) leadership -> lead(process, leadership));
                    } catch (io.pinfold.PinfoldException refused) {
                        world.pause(Duration.ofSeconds(1)); // the caller learned of it, and goes on
                    }
                }
            } catch (InterruptedException | IllegalStateException closed) {
                world.say(process.name() + " ends its candidacy: " + closed);
            }
        });
        LeaderObserver observer = LeaderObserver.at(process.client(), Application.MAIN);
        observers.add(observer);
        process.closeLater("observer", observer::close);
    }

    private static boolean isClosed(LeaderElection election) {
        return election.state() == io.pinfold.election.ElectionState.CLOSED;
    }

    private void lead(LifeProcess process, Leadership leadership) throws InterruptedException {
        try (Exclusive.Stay stay = leaders.enter(process.name(), leadership::isHeld)) {
            leading.add(process.name());
            requireSuccessor(process);
            int seconds = 5 + world.below("election.term", 120);
            for (int i = 0; (i < seconds || !world.isBusy()) && !leadership.isOver(); i++) {
                world.pause(Duration.ofSeconds(1));
                stay.look();
            }
            if (world.isBusy() && !leadership.isOver() && world.oneIn("election.transfer", 2)) {
                handOver(leadership);
            }
            if (world.oneIn("election.throws", 4)) {
                throw new IllegalStateException("the body of the leader fails");
            }
        } finally {
            leading.remove(process.name());
        }
    }

    private void handOver(Leadership leadership) throws InterruptedException {
        String chosen = List.copyOf(candidates.keySet()).get(world.below("election.successor", candidates.size()));
        if (leadership.transferTo(chosen, Duration.ofSeconds(20))) {
            successor.set(chosen);
        }
    }

    private void requireSuccessor(LifeProcess process) {
        String chosen = successor.getAndSet(null);
        Promises.require(
                world,
                "transferTo hands over to the chosen candidate",
                chosen == null
                        || chosen.equals(process.name())
                        || !candidates.getOrDefault(chosen, () -> false).getAsBoolean()
                        || world.hasIntervened(Application.MAIN, LifeProcess.SESSION),
                () -> process.name() + " leads instead of " + chosen);
    }

    @Override
    public void requireWork(List<LifeProcess> processes) throws InterruptedException {
        boolean led = world.eventually(LEADER_WITHIN, () -> leading.size() == 1);
        Promises.require(world, "There is a leader when candidates stand", led, () -> leading);
        for (LeaderObserver observer : observers) {
            boolean seen = world.eventually(
                    LEADER_WITHIN, () -> observer.leader().map(Leader::id).equals(first()));
            Promises.require(world, "Observers see who leads", seen, () -> observer.leader() + ", not " + leading);
        }
        observers.clear();
    }

    private Optional<String> first() {
        return leading.stream().findFirst();
    }
}
