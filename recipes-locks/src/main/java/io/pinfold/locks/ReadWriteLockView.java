package io.pinfold.locks;

import io.pinfold.locks.ReadWritePlace.Mode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The holders and the waiters of a read-write lock at a recent moment. Immutable.
 *
 * @param holders one writer, or any number of readers. During a downgrade the client appears as both
 * @param waiters the waiters, in order
 */
public record ReadWriteLockView(List<ReadWritePlace> holders, List<ReadWritePlace> waiters) {
    /**
     * Copies the lists.
     *
     * @param holders the holders
     * @param waiters the waiters
     */
    public ReadWriteLockView {
        holders = List.copyOf(holders);
        waiters = List.copyOf(waiters);
    }

    /** {@return whether the lock had neither holders nor waiters} */
    public boolean isFree() {
        return holders.isEmpty();
    }

    /** Creates the view from the places of both kinds, in any order. */
    static ReadWriteLockView of(List<LockPlace> readers, List<LockPlace> writers) {
        List<ReadWritePlace> queue = new ArrayList<>();
        readers.forEach(place -> queue.add(new ReadWritePlace(Mode.READ, place)));
        writers.forEach(place -> queue.add(new ReadWritePlace(Mode.WRITE, place)));
        if (queue.isEmpty()) {
            return new ReadWriteLockView(List.of(), List.of());
        }
        queue.sort(Comparator.comparing(each -> each.place().sequence(), Integer::compareUnsigned));
        int first = queue.get(0).place().sequence();
        int holding = 0;
        boolean written = false;
        for (ReadWritePlace each : queue) {
            boolean next = each.place().sequence() == first || each.mode() == Mode.READ && !written;
            if (!next) {
                break;
            }
            written |= each.mode() == Mode.WRITE;
            holding++;
        }
        return new ReadWriteLockView(queue.subList(0, holding), queue.subList(holding, queue.size()));
    }
}
