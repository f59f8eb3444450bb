package io.pinfold.simulator.load;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Records how long each waiter, item or partition waits until it is served. Confined to the simulation. */
final class Progress {
    /** How long something waited, or has been waiting so far. */
    record Wait(String waiter, Duration time) {
        Wait orLonger(Wait other) {
            return other.time.compareTo(time) > 0 ? other : this;
        }
    }

    private final Supplier<Duration> clock;
    private final Map<String, Duration> waitingSince = new TreeMap<>();
    private Wait longestEnded = new Wait("nothing", Duration.ZERO);
    private Duration total = Duration.ZERO;
    private long servedCount;

    Progress(Supplier<Duration> clock) {
        this.clock = clock;
    }

    /** Begins a wait, unless one with this name is under way. */
    void waiting(String waiter) {
        waitingSince.putIfAbsent(waiter, clock.get());
    }

    /** Ends the wait with this name, if there is one. */
    void served(String waiter) {
        Duration since = waitingSince.remove(waiter);
        if (since != null) {
            Wait wait = waitOf(waiter, since);
            longestEnded = longestEnded.orLonger(wait);
            total = total.plus(wait.time());
            servedCount++;
        }
    }

    long servedCount() {
        return servedCount;
    }

    /** {@return the sum of the waits that have ended} */
    Duration totalWait() {
        return total;
    }

    /** {@return the longest wait, including those that have not ended} */
    Wait longestWait() {
        return waitingSince.entrySet().stream()
                .map(open -> waitOf(open.getKey(), open.getValue()))
                .reduce(longestEnded, Wait::orLonger);
    }

    private Wait waitOf(String waiter, Duration since) {
        return new Wait(waiter, clock.get().minus(since));
    }
}
