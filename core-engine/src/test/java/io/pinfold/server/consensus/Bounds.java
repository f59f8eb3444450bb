package io.pinfold.server.consensus;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What the {@link ModelChecker} explores: a beginning, and how often each kind of event may happen after it. Messages, disk
 * completions and new links are not limited.
 *
 * @param beginning script commands, after which the members 1 to n run and no link is half open
 * @param target the words of the membership change, such as {@code voters 1 2}
 */
record Bounds(List<String> beginning, Map<Event, Integer> limits, String target) {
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
    static Bounds of(String beginning, String events, String target) {
        Map<Event, Integer> limits = new EnumMap<>(Event.class);
        Script.words(events)
                .forEach(word -> limits.merge(Event.valueOf(word.toUpperCase(Locale.ROOT)), 1, Integer::sum));
        return new Bounds(
                Arrays.stream(beginning.split(";", -1)).map(String::strip).toList(), limits, target);
    }
}
