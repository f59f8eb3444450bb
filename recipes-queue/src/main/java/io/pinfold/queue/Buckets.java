package io.pinfold.queue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.framework.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The directories of a queue's items. New items go into the latest bucket. When it is full, one transaction closes it
 * and creates the next. So items never stand before earlier ones, and an empty closed bucket stays empty and can be
 * deleted. Confined to the queue's executor.
 */
final class Buckets {
    private static final int MOST_WEIGHED = 250;

    private final QueueContext context;
    private final AsyncClient async;
    private final int size;

    Buckets(QueueContext context, int size) {
        this.context = context;
        this.async = context.async();
        this.size = size;
    }

    boolean isFull(int lastSequence) {
        return !context.layout().isFlat() && lastSequence >= size - 1;
    }

    /**
     * {@return the number of the bucket for new items; fails with NoNode if the queue has never been used}
     *
     * @param closed the last bucket that was found closed, or -1. If it is still the latest one, somebody deleted the
     *     next one by hand, and it is created again
     */
    CompletableFuture<Integer> newest(int closed) {
        return numbers().thenCompose(all -> {
            int newest = all.isEmpty() ? 0 : all.get(all.size() - 1);
            return newest == closed ? open(closed + 1) : CompletableFuture.completedFuture(newest);
        });
    }

    private CompletableFuture<Integer> open(int number) {
        return context.reserve()
                .grow(List.of(
                        context.create(context.layout().bucket(number), QueueContext.NOTHING, CreateMode.PERSISTENT)))
                .handle((results, failure) -> number); // a failure shows when an item is put into it
    }

    /**
     * {@return whether an item is in the queue}
     *
     * @param id the id of the item
     * @param zxid the transaction that put it, which determines the bucket
     */
    CompletableFuture<Boolean> holds(String id, long zxid) {
        return numbers()
                .thenCompose(all -> select(all, number -> wasOpen(number, zxid)))
                .thenCompose(buckets -> select(buckets, number -> holds(number, id)))
                .thenApply(buckets -> !buckets.isEmpty());
    }

    private static CompletableFuture<List<Integer>> select(
            List<Integer> buckets, Function<Integer, CompletableFuture<Boolean>> condition) {
        List<CompletableFuture<Boolean>> answers =
                buckets.stream().map(condition).toList();
        return CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> IntStream.range(0, buckets.size())
                        .filter(i -> answers.get(i).join())
                        .mapToObj(buckets::get)
                        .toList());
    }

    private CompletableFuture<Boolean> wasOpen(int number, long zxid) {
        return async.exists(context.layout().bucket(number), null)
                .thenApply(stat -> stat.isPresent()
                        && stat.get().czxid() <= zxid
                        && (stat.get().version() == 0 || stat.get().mzxid() >= zxid));
    }

    private CompletableFuture<Boolean> holds(int number, String id) {
        return namesIn(number)
                .thenApply(names -> names.stream()
                        .flatMap(name -> context.layout().parse(number, name).stream())
                        .anyMatch(item -> item.id().equals(id)));
    }

    /** {@return the numbers of all buckets, in order} */
    CompletableFuture<List<Integer>> numbers() {
        if (context.layout().isFlat()) {
            return CompletableFuture.completedFuture(List.of(0));
        }
        return async.children(context.layout().items(), null)
                .thenApply(children -> children.names().stream()
                        .map(OwnLayout::bucketNumber)
                        .filter(OptionalInt::isPresent)
                        .map(OptionalInt::getAsInt)
                        .sorted()
                        .toList());
    }

    /** {@return the number of items; the buckets are read one after the other} */
    CompletableFuture<Integer> count() {
        return numbers().thenCompose(all -> {
            List<CompletableFuture<Optional<Stat>>> stats = new ArrayList<>(all.size());
            for (int number : all) {
                stats.add(async.exists(context.layout().bucket(number), null));
            }
            return CompletableFuture.allOf(stats.toArray(new CompletableFuture<?>[0]))
                    .thenApply(done -> stats.stream()
                            .mapToInt(stat -> stat.join().map(Stat::numChildren).orElse(0))
                            .sum());
        });
    }

    /**
     * {@return the size of all items in bytes; the buckets are read one after the other} For many items, a sample from
     * all buckets is extrapolated.
     */
    CompletableFuture<Long> bytes() {
        return numbers().thenCompose(all -> {
            List<CompletableFuture<List<String>>> listings = new ArrayList<>(all.size());
            for (int number : all) {
                String bucket = context.layout().bucket(number);
                listings.add(namesIn(number)
                        .thenApply(names -> names.stream()
                                .map(name -> ZnodePath.child(bucket, name))
                                .toList()));
            }
            return CompletableFuture.allOf(listings.toArray(new CompletableFuture<?>[0]))
                    .thenCompose(listed -> bytes(listings.stream()
                            .flatMap(names -> names.join().stream())
                            .toList()));
        });
    }

    private CompletableFuture<Long> bytes(List<String> items) {
        int step = 1 + items.size() / MOST_WEIGHED;
        List<CompletableFuture<Optional<Stat>>> weighed = new ArrayList<>();
        for (int i = 0; i < items.size(); i += step) {
            weighed.add(async.exists(items.get(i), null));
        }
        return CompletableFuture.allOf(weighed.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> weighed.stream()
                                .flatMap(stat -> stat.join().stream())
                                .mapToLong(Stat::dataLength)
                                .sum()
                        * items.size()
                        / Math.max(1, weighed.size()));
    }

    /** {@return the names in a bucket; none if it was deleted after it was listed} */
    private CompletableFuture<List<String>> namesIn(int number) {
        CompletableFuture<List<String>> names =
                async.children(context.layout().bucket(number), null).thenApply(Children::names);
        return Failures.ifRefused(names, ErrorCode.NO_NODE, List.of());
    }

    /**
     * {@return a future that completes when the next bucket exists, whichever producer created it, or could not be
     * created}
     */
    CompletableFuture<Void> openNext(int full) {
        List<Op> ops = List.of(
                Op.set(context.layout().bucket(full), QueueContext.NOTHING, 0),
                context.create(context.layout().bucket(full + 1), QueueContext.NOTHING, CreateMode.PERSISTENT));
        return context.reserve().grow(ops).handle((results, failure) -> null);
    }
}
