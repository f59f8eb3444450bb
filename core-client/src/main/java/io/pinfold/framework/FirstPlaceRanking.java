package io.pinfold.framework;

import io.pinfold.internal.core.AcceptsPartialListing;
import java.util.Collection;

/**
 * The ranking of locks and elections. It depends only on the places before the contender's own, which were all created
 * earlier, so a partial listing is enough for it.
 */
final class FirstPlaceRanking implements Ranking, AcceptsPartialListing {
    private final Ranking firstOfOne;

    FirstPlaceRanking(PlaceNames names) {
        this.firstOfOne = Ranking.firstOf(names, 1);
    }

    @Override
    public Standing judge(String own, Collection<String> names) {
        return firstOfOne.judge(own, names);
    }

    @Override
    public boolean isExclusive() {
        return true;
    }
}
