package io.pinfold.queue.format;

import io.pinfold.Stat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Divides items into batches whose data is small, although a single item may have a megabyte. Stateless. */
public final class ItemBatches {
    private static final int MAX_ITEMS = 64;
    private static final int MAX_BYTES = 256 * 1024;

    private ItemBatches() {}

    /**
     * {@return a lazy stream of batches, in order}
     *
     * @param readStats returns the metadata of each of some items, or empty if it is gone
     */
    public static <E> Stream<List<E>> of(List<E> items, Function<List<E>, List<Optional<Stat>>> readStats) {
        return byCount(items).stream().flatMap(some -> bySize(some, readStats.apply(some)).stream());
    }

    /** {@return batches with a limited number of items, in order} */
    public static <E> List<List<E>> byCount(List<E> items) {
        return IntStream.iterate(0, from -> from < items.size(), from -> from + MAX_ITEMS)
                .mapToObj(from -> items.subList(from, Math.min(from + MAX_ITEMS, items.size())))
                .toList();
    }

    /** {@return batches whose data fits into one transaction, given the metadata of each item} */
    public static <E> List<List<E>> bySize(List<E> items, List<Optional<Stat>> stats) {
        List<List<E>> batches = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < items.size(); i++) {
            int size = stats.get(i).map(Stat::dataLength).orElse(0);
            if (batches.isEmpty() || bytes + size > MAX_BYTES) {
                batches.add(new ArrayList<>());
                bytes = 0;
            }
            batches.get(batches.size() - 1).add(items.get(i));
            bytes += size;
        }
        return batches;
    }
}
