package io.pinfold.spring;

import io.pinfold.LeaseLostException;
import io.pinfold.ZnodePath;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * The condition that some leases are not lost, which each transaction of one thread must meet to commit. A thread has one for each
 * {@link LeaseScope}, and for each lock under which it works without an annotation. {@link CommitGuard} checks them.
 *
 * <p>Confined to its thread, except that a JTA transaction may remove it in another one.
 */
final class CommitCondition {
    private static final ThreadLocal<Queue<CommitCondition>> ALL = ThreadLocal.withInitial(ConcurrentLinkedQueue::new);

    private final Queue<CommitCondition> ofThread = ALL.get();
    private final Supplier<List<String>> leases;
    private final Runnable check;

    private CommitCondition(Supplier<List<String>> leases, Runnable check) {
        this.leases = leases;
        this.check = check;
    }

    /**
     * {@return a new condition of the calling thread}
     *
     * @param leases returns the znodes of the leases
     * @param check throws a {@link LeaseLostException} if one of them is lost
     */
    static CommitCondition add(Supplier<List<String>> leases, Runnable check) {
        CommitCondition condition = new CommitCondition(leases, check);
        condition.ofThread.add(condition);
        return condition;
    }

    /** {@return whether the calling thread has any condition} */
    static boolean exists() {
        return !ALL.get().isEmpty();
    }

    /** Throws a {@link LeaseLostException} if the calling thread must not commit. */
    static void ensureAllMet() {
        ALL.get().forEach(CommitCondition::ensureMet);
    }

    /** Throws a {@link LeaseLostException} if one of these leases is lost. */
    void ensureMet() {
        try {
            check.run();
        } catch (LeaseLostException e) {
            BatchSteps.commitRefused();
            throw e;
        }
    }

    /** Lets the calling thread commit although this lease is lost. */
    static void removeFor(String lease) {
        ALL.get().removeIf(condition -> condition.leases.get().equals(List.of(lease)));
    }

    /** {@return whether the calling thread works under another lease of the same lock, as a nested reader does} */
    static boolean hasSiblingOf(String lease) {
        String lock = ZnodePath.parent(lease);
        return ALL.get().stream()
                .flatMap(condition -> condition.leases.get().stream())
                .anyMatch(
                        other -> !other.equals(lease) && ZnodePath.parent(other).equals(lock));
    }

    void remove() {
        ofThread.remove(this);
    }
}
