package io.pinfold.server.consensus;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the {@link ModelChecker} explores: a beginning, and how often each kind of event may happen after it. Messages, disk
 * completions and new links are not limited.
 *
 * @param beginning script commands, after which the members 1 to n run and no link is half open
 * @param target the words of the membership change, such as {@code voters 1 2}
 */
record Bounds(String name, List<String> beginning, Map<Event, Integer> limits, String target) {
    static final String TWO = "members voters 1 2; transport; led-by-first";
    static final String THREE = "members voters 1 2 3; transport; led-by-first";

    /** The bounds that CI explores. */
    static final List<Bounds> STANDARD = List.of(
            of("2 voters", TWO, "timeout timeout write restart", ""),
            of("2 voters", TWO, "write restart wipe heartbeat", ""),
            of("2 voters add a third", TWO + "; start 3", "change restart", "voters 1 2 3"),
            of("2 voters add a third", TWO + "; start 3", "change wipe", "voters 1 2 3"),
            of("3 founders", "members voters 1 2 3; transport; start 1 2 3; link all; settle", "timeout unlink", ""),
            of("3 voters", THREE, "timeout sync unlink", ""),
            of("3 voters", THREE, "timeout write", ""),
            of(
                    "3 voters, one with a full window",
                    "memory 0; " + THREE + "; slow 3; propose 1" + " a*300".repeat(4) + "; settle; fast 3",
                    "timeout",
                    ""),
            of(
                    "1 voter, and an observer with a new disk",
                    "memory 0; members voters 1 observers 2; transport; led-by-first; crash 2; wipe 2; start 2",
                    "write compact heartbeat heartbeat",
                    ""),
            of("3 voters", THREE, "write wipe", ""),
            of("3 voters", THREE, "transfer write sync", ""),
            of("3 voters", THREE, "write restart compact", ""),
            of("3 voters remove one", THREE, "change restart", "voters 1 2"),
            of("3 voters, one with a new disk", THREE + "; crash 3; wipe 3; start 3; link all", "wipe", ""));

    /** The bounds that take too long for CI. {@code -Dbounds=large} explores them. */
    static final List<Bounds> LARGE = List.of(of(
            "3 voters and a learner, with a joint membership in flight",
            THREE
                    + "; start 4; change 1 voters 1 2 3 4; settle; link 2-4 3-4; block 1>2 1>3; link 1-4; run 100; unblock 1>2 1>3",
            "restart",
            ""));

    static List<Bounds> all() {
        return Stream.concat(STANDARD.stream(), LARGE.stream()).toList();
    }

    enum Event {
        TIMEOUT,
        HEARTBEAT,
        WRITE,
        SYNC,
        RESTART,
        UNLINK,
        WIPE,
        CHANGE,
        TRANSFER,
        COMPACT
    }

    /**
     * @param beginning commands, separated by semicolons
     * @param events a word for each event that may happen, such as {@code timeout timeout write}
     */
    static Bounds of(String name, String beginning, String events, String target) {
        Map<Event, Integer> limits = new EnumMap<>(Event.class);
        Script.words(events)
                .forEach(word -> limits.merge(Event.valueOf(word.toUpperCase(Locale.ROOT)), 1, Integer::sum));
        return new Bounds(
                name + ": " + events,
                Arrays.stream(beginning.split(";", -1)).map(String::strip).toList(),
                limits,
                target);
    }
}
