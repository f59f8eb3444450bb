package io.pinfold.framework;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Determines from a listing of a queue whether a place is held and, if not, for which place it waits. A pure function.
 */
@FunctionalInterface
public interface Ranking {
    /**
     * Evaluates one place.
     *
     * @param own the name of the place, which is one of the names
     * @param names the names of all children of the directory, including those that do not belong to the queue
     * @return the standing of the place
     */
    Standing judge(String own, Collection<String> names);

    /** {@return whether only the first place in the queue is held, and each other one waits for the place before it} */
    default boolean isExclusive() {
        return false;
    }

    /**
     * {@return the ranking for locks and elections: the first place in the queue is held, and each other place waits
     * for the one before it}
     *
     * @param names the names of the places
     */
    static Ranking first(PlaceNames names) {
        return new FirstPlaceRanking(names);
    }

    /**
     * {@return the ranking for a fixed number of equal places: the first ones in the queue are held}
     *
     * @param names the names of the places
     * @param limit the number of places that are held at the same time, at least 1
     */
    static Ranking firstOf(PlaceNames names, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("Expected a limit of at least 1, got " + limit);
        }
        return (own, children) -> {
            List<String> queue = names.inOrder(children);
            int rank = queue.indexOf(own);
            return rank < limit
                    ? Standing.HELD
                    : new Standing(Optional.of(queue.get(rank - limit)), limit == 1 && rank == 1);
        };
    }

    /**
     * The standing of a place. Immutable.
     *
     * @param waitsFor the name whose deletion may change the standing; empty when the place is held
     * @param decisive whether that deletion alone makes the place held, whatever else has happened
     */
    record Standing(Optional<String> waitsFor, boolean decisive) {
        /** The place is held. */
        public static final Standing HELD = new Standing(Optional.empty(), false);

        /** {@return whether the place is held} */
        public boolean isHeld() {
            return waitsFor.isEmpty();
        }
    }
}
