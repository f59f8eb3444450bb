package io.pinfold.server.engine.stats;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * How fast this member's disk and links are, as measured during normal operation. Each time is the shortest of the last three
 * measurements, so a single delay does not count. An operation that has hung for seconds counts with the time that it has taken so
 * far. Immutable.
 *
 * @param member the server ID of this member
 * @param fsyncNanos the time of an fsync on this member and on the linked ones, by server ID; 0 if it is unknown
 * @param roundTripNanos the round-trip time to each linked member that answers probes, including the time that data queue on the link
 */
public record Speeds(int member, Map<Integer, Long> fsyncNanos, Map<Integer, Long> roundTripNanos) {
    /** An operation that takes this long counts before it has ended. */
    public static final long STALL_NANOS = 2_000_000_000L;

    private static final long SLOW_NANOS = 200_000_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** {@return a clause for each of these members whose disk is slow} */
    public List<String> slowDisks(IntPredicate members) {
        return describe(fsyncNanos, members, "an fsync on member %d takes %,d ms");
    }

    /** {@return a clause for each of these members to which the link is slow} */
    public List<String> slowLinks(IntPredicate peers) {
        return describe(roundTripNanos, peers, "a round trip from member " + member + " to member %d takes %,d ms");
    }

    private static List<String> describe(Map<Integer, Long> nanos, IntPredicate members, String format) {
        return nanos.entrySet().stream()
                .filter(measured -> members.test(measured.getKey()) && measured.getValue() >= SLOW_NANOS)
                .sorted(Map.Entry.comparingByKey())
                .map(slow -> String.format(Locale.ROOT, format, slow.getKey(), slow.getValue() / NANOS_PER_MILLI))
                .toList();
    }
}
