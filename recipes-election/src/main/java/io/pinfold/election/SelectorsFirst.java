package io.pinfold.election;

import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.Ranking;
import io.pinfold.internal.core.AcceptsPartialListing;
import java.util.Collection;
import java.util.Optional;

/**
 * The ranking of a candidate whose program has chosen no layout. A {@code LeaderSelector} of Apache Curator ignores such
 * candidates, so it comes before all of them. One contention writes it, and any thread may read it.
 */
final class SelectorsFirst implements Ranking, AcceptsPartialListing {
    private static final Ranking LATCHES = Ranking.first(ElectionLayout.LATCH.names());

    private volatile Optional<String> selector = Optional.empty();

    /** {@return the name of the selector for which the latest standing waits} */
    Optional<String> selector() {
        return selector;
    }

    @Override
    public Standing judge(String own, Collection<String> names) {
        // The youngest selector is the least likely to leave before it is read.
        selector = ElectionLayout.SELECTOR.names().inOrder(names).reversed().stream()
                .filter(SelectorsFirst::isCurators)
                .findFirst();
        return selector.isPresent() ? new Standing(selector, false) : LATCHES.judge(own, names);
    }

    /** The locks of Pinfold and of kazoo have the same marker. */
    private static boolean isCurators(String name) {
        return name.startsWith("_c_") && !PlaceNames.isOurs(name);
    }

    @Override
    public boolean isExclusive() {
        return true;
    }
}
