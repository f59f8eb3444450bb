package io.pinfold.queue;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pinfold.Stat;
import io.pinfold.internal.Futures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks the number of items for a producer without reading every bucket. One delayed item keeps a bucket alive, so a
 * queue can have thousands. A closed bucket only shrinks, and therefore the last sum of the closed buckets plus the
 * current size of the newer ones is an upper bound. Confined to the queue's executor.
 */
final class SizeBound {
    /** Up to this number of buckets, a put with an exact count needs at most twice the requests that it needs with one. */
    private static final int FEW_BUCKETS = 4;

    /**
     * The result of the last check.
     *
     * @param newest the number of the newest bucket
     * @param stat the metadata of that bucket
     * @param olderItems the maximum number of items in all older buckets
     */
    private record Census(int newest, Stat stat, long olderItems) {
        long items() {
            return olderItems + stat.numChildren();
        }
    }

    private final Buckets buckets;
    private @Nullable Census last;

    SizeBound(Buckets buckets) {
        this.buckets = buckets;
    }

    /** {@return an upper bound of the number of items if that is below a threshold, and otherwise their exact number} */
    CompletableFuture<Long> check(long threshold) {
        Census known = last;
        if (known == null || known.items() >= threshold || buckets.lastListing().size() <= FEW_BUCKETS) {
            return count();
        }
        return update(known).thenCompose(updated -> {
            last = updated.orElse(null);
            return last != null && last.items() < threshold ? completedFuture(last.items()) : count();
        });
    }

    private CompletableFuture<Long> count() {
        return buckets.stats().thenApply(stats -> {
            last = census(buckets.lastListing(), stats, 0).orElse(null);
            return Buckets.itemCount(stats);
        });
    }

    /** {@return the current bound; empty if only an exact count can tell} */
    private CompletableFuture<Optional<Census>> update(Census known) {
        return buckets.stat(known.newest())
                .thenCompose(now -> now.isPresent() && isSameAndOpen(known.stat(), now.get())
                        ? completedFuture(Optional.of(new Census(known.newest(), now.get(), known.olderItems())))
                        : buckets.numbers().thenCompose(all -> addNewerBuckets(known, all)));
    }

    private static boolean isSameAndOpen(Stat before, Stat now) {
        return now.czxid() == before.czxid() && now.version() == 0;
    }

    /**
     * If somebody has deleted the buckets, their numbers have started again from zero, and the remembered sum is void.
     * Buckets are created in order, so the last of the older ones shows whether they are still the ones that were counted.
     */
    private CompletableFuture<Optional<Census>> addNewerBuckets(Census known, List<Integer> all) {
        int older = (int) all.stream().filter(number -> number < known.newest()).count();
        if (older == 0) {
            return completedFuture(Optional.empty());
        }
        List<Integer> newer = all.subList(older, all.size());
        return buckets.stat(all.get(older - 1))
                .thenCombine(
                        Futures.map(newer, buckets::stat),
                        (lastOlder, stats) -> lastOlder
                                .filter(stat -> stat.czxid() <= known.stat().czxid())
                                .flatMap(stat -> census(newer, stats, known.olderItems())));
    }

    /** {@return the census of these buckets and of the items before them; empty if there is no newest bucket} */
    private static Optional<Census> census(List<Integer> numbers, List<Optional<Stat>> stats, long itemsBefore) {
        if (numbers.isEmpty()) {
            return Optional.empty();
        }
        int newest = numbers.size() - 1;
        long olderItems = itemsBefore + Buckets.itemCount(stats.subList(0, newest));
        return stats.get(newest).map(stat -> new Census(numbers.get(newest), stat, olderItems));
    }
}
