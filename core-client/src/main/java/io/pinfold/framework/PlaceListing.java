package io.pinfold.framework;

import java.util.AbstractCollection;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The children of one directory, listed once for all contenders of a client. The contenders share the sorted result, so
 * each needs only constant time, whatever their number. Thread-safe.
 */
final class PlaceListing extends AbstractCollection<String> {
    private final IndexedList names;
    private final boolean mayOmitOlder;
    /** By marker, because the first hash code of a record makes a new JVM generate dozens of classes. */
    private final Map<String, List<String>> queues = new ConcurrentHashMap<>();

    /** The names in alphabetical order; null until a contender looks for its GUID. */
    private volatile String @Nullable [] sorted;

    PlaceListing(List<String> names) {
        this(names, names.size(), names.size());
    }

    /**
     * Creates the listing from a reply that may be partial.
     *
     * @param limit the number of names that was requested
     * @param children the number of all children
     */
    PlaceListing(List<String> names, int limit, int children) {
        this.names = new IndexedList(names);
        this.mayOmitOlder = names.size() == limit && limit < children;
    }

    /** {@return whether the names are a partial listing that is not known to begin at the oldest child} */
    static boolean mayOmitOlder(Collection<String> names) {
        return names instanceof PlaceListing listing && listing.mayOmitOlder;
    }

    /** {@return the queue of places with these names; sorted once} */
    List<String> queue(PlaceNames of, Function<Collection<String>, List<String>> sort) {
        return queues.computeIfAbsent(of.marker(), key -> new IndexedList(sort.apply(names.all)));
    }

    /** {@return the first name that begins with a prefix} */
    Optional<String> find(String prefix) {
        String[] order = sorted;
        if (order == null) {
            order = names.all.toArray(String[]::new);
            Arrays.sort(order);
            sorted = order;
        }
        int found = Arrays.binarySearch(order, prefix);
        int index = found < 0 ? -found - 1 : found;
        return index < order.length && order[index].startsWith(prefix) ? Optional.of(order[index]) : Optional.empty();
    }

    @Override
    public boolean contains(Object name) {
        return names.indexOf(name) >= 0;
    }

    @Override
    public Iterator<String> iterator() {
        return names.all.iterator();
    }

    @Override
    public int size() {
        return names.size();
    }

    /** Finds names in a list. Most listings are for few contenders, and an index would take longer than to look through them. */
    private static final class IndexedList extends AbstractList<String> implements RandomAccess {
        private static final int FEW = 8;

        private final List<String> all;
        private final AtomicInteger asked = new AtomicInteger();
        private volatile @Nullable Map<Object, Integer> index;

        IndexedList(List<String> all) {
            this.all = all;
        }

        @Override
        public String get(int position) {
            return all.get(position);
        }

        @Override
        public int size() {
            return all.size();
        }

        @Override
        public int indexOf(Object name) {
            Map<Object, Integer> known = index;
            if (known == null) {
                if (asked.incrementAndGet() <= FEW) {
                    return all.indexOf(name);
                }
                known = new HashMap<>(2 * all.size());
                for (int i = 0; i < all.size(); i++) {
                    known.put(all.get(i), i);
                }
                index = known;
            }
            return known.getOrDefault(name, -1);
        }
    }
}
