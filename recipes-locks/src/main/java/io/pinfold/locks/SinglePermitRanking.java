package io.pinfold.locks;

import static io.pinfold.locks.SemaphoreOptions.QUEUE_NAMES;
import static io.pinfold.locks.SemaphoreOptions.SINGLE_NAMES;

import io.pinfold.framework.Ranking;
import io.pinfold.internal.core.BoundedLookback;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Decides when one caller of a single permit may begin to count: as soon as only a limited number of waiters come before it, and all of
 * them want a single permit too. Nobody passes any other waiter, because its node does not show how many permits it needs. Thread-safe.
 */
final class SinglePermitRanking implements Ranking, BoundedLookback {
    private final int lookback;
    private volatile List<String> earlier = List.of();

    /** @param lookback the maximum number of callers that count at the same time */
    SinglePermitRanking(int lookback) {
        this.lookback = lookback;
    }

    @Override
    public int lookback() {
        return lookback;
    }

    /** {@return the waiters before this caller, in the listing that admitted it} No other one can come before it later. */
    List<String> earlier() {
        return earlier;
    }

    @Override
    public Standing judge(String own, Collection<String> names) {
        List<String> queue = QUEUE_NAMES.inOrder(names);
        int rank = queue.indexOf(own);
        // At the end of the sequence counter, the numbers no longer show who came first.
        int limit = QUEUE_NAMES.sequence(own).orElseThrow() == Integer.MAX_VALUE ? 1 : lookback;
        if (rank >= limit) {
            return waitFor(queue.get(rank - limit));
        }
        for (int i = rank - 1; i >= 0; i--) {
            if (SINGLE_NAMES.sequence(queue.get(i)).isEmpty()) {
                return waitFor(queue.get(i));
            }
        }
        // Each waiter has a listing of its own, so unshared names would grow with the square of the waiters.
        earlier = queue.subList(0, rank).stream().map(String::intern).toList();
        return Standing.HELD;
    }

    private static Standing waitFor(String name) {
        return new Standing(Optional.of(name), false);
    }
}
