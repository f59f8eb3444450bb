package io.pinfold.locks;

import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.Ranking;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The queue of a read-write lock in Apache Curator's layout, where readers and writers share one sequence. A writer
 * holds the lock if no place comes before its own; a reader, if no writer does. Stateless.
 *
 * <p>A writer that becomes a reader gets a second place with the same sequence number. These two are never compared, so
 * ties need no order.
 */
final class ReadWriteQueue {
    static final PlaceNames READERS = new PlaceNames("__READ__");
    static final PlaceNames WRITERS = new PlaceNames("__WRIT__");

    private ReadWriteQueue() {}

    /** {@return the sequence number of a reader's or writer's place; empty for other names} */
    static OptionalInt number(String name) {
        OptionalInt reader = READERS.sequence(name);
        return reader.isPresent() ? reader : WRITERS.sequence(name);
    }

    static boolean isWriter(String name) {
        return WRITERS.sequence(name).isPresent();
    }

    /** {@return the name of the reader's place for a writer, with the same neighbours} */
    static String asReader(String writer, String guid) {
        int digits = writer.lastIndexOf(WRITERS.marker()) + WRITERS.marker().length();
        return READERS.request(guid) + writer.substring(digits);
    }

    /**
     * A reader waits for the last writer before it. So the release of a writer wakes only the readers up to the next
     * writer.
     */
    static Ranking reading() {
        return (own, names) -> {
            Before writers = Before.of(own, names, WRITERS);
            return writers.last == null
                    ? Ranking.Standing.HELD
                    : new Ranking.Standing(Optional.of(writers.last), writers.count == 1);
        };
    }

    /**
     * A writer waits for the place before its own. If that belongs to a writer, its deletion is not decisive: the
     * writer may have become a reader.
     */
    static Ranking writing() {
        return (own, names) -> {
            Before all = Before.of(own, names, READERS).and(Before.of(own, names, WRITERS));
            return all.last == null
                    ? Ranking.Standing.HELD
                    : new Ranking.Standing(Optional.of(all.last), all.count == 1 && !isWriter(all.last));
        };
    }

    /** The places before another one: their number, and the last of them. */
    private record Before(int count, @Nullable String last) {
        /** The waiters of a client share the sorted listing, so each of them needs only a binary search. */
        static Before of(String own, Collection<String> names, PlaceNames kind) {
            List<String> queue = kind.inOrder(names);
            int low = 0;
            int high = queue.size();
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (precedes(queue.get(middle), own)) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return new Before(low, low == 0 ? null : queue.get(low - 1));
        }

        /** Of two last places with the same number, this one's counts. */
        Before and(Before other) {
            boolean otherIsLater = last == null || other.last != null && precedes(last, other.last);
            return new Before(count + other.count, otherIsLater ? other.last : last);
        }

        /** Negative numbers come last, as in {@link PlaceNames}. */
        private static boolean precedes(String first, String second) {
            return Integer.compareUnsigned(
                            number(first).orElseThrow(), number(second).orElseThrow())
                    < 0;
        }
    }
}
