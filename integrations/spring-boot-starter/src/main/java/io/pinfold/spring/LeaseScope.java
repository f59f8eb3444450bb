package io.pinfold.spring;

import io.pinfold.framework.Lease;
import io.pinfold.internal.lease.LeasedWork;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The time in which the transactions of a thread depend on the leases of an annotated method: from the call until the
 * method has returned and the caller's transaction has completed. None of them commits once a lease is lost.
 *
 * <p>Confined to its thread, except that a JTA transaction may complete in another one.
 */
final class LeaseScope implements AutoCloseable {
    private static final ThreadLocal<Map<Object, LeaseScope>> OPEN = ThreadLocal.withInitial(ConcurrentHashMap::new);

    private final Map<Object, LeaseScope> ofThread = OPEN.get();
    private final Map<?, Lease> leases;
    private final LeasedWork work;
    /** Keeps the work from ending. It is not interrupted, because the caller's own code runs in it too. */
    private final LeasedWork.Call call;

    private final CommitCondition condition;

    private LeaseScope(Map<?, Lease> leases, LeasedWork work) {
        this.leases = leases;
        this.work = work;
        this.call = work.enter(false);
        this.condition = CommitCondition.add(work::paths, work::ensureNotLost);
    }

    /** {@return a new scope of the calling thread, which {@link #find} returns for the key of each lease} */
    static LeaseScope open(Map<?, Lease> leases, LeasedWork work) {
        LeaseScope scope = new LeaseScope(leases, work);
        leases.keySet().forEach(key -> scope.ofThread.put(key, scope));
        return scope;
    }

    /** {@return a new scope of the calling thread, which nobody looks for} */
    static LeaseScope open(Lease lease, LeasedWork work) {
        return open(Map.of(new Object(), lease), work);
    }

    static @Nullable LeaseScope find(Object key) {
        return OPEN.get().get(key);
    }

    /** {@return whether the calling thread has a scope for the lease with this znode} */
    static boolean covers(String path) {
        return OPEN.get().entrySet().stream()
                .anyMatch(open -> open.getValue().lease(open.getKey()).path().equals(path));
    }

    /** {@return the lease with a key of this scope} */
    Lease lease(Object key) {
        return Objects.requireNonNull(leases.get(key));
    }

    LeasedWork work() {
        return work;
    }

    /**
     * Closes the scope when the caller's transaction has completed, or now if there is none.
     *
     * @param last runs just before, with false if the transaction did not commit
     */
    void closeAfterTransaction(Consumer<Boolean> last) {
        Consumer<Boolean> end = committed -> {
            try {
                last.accept(committed);
            } finally {
                close();
            }
        };
        if (Transactions.isOpen()) {
            Transactions.follow(condition::ensureMet, end);
        } else {
            end.accept(true);
        }
    }

    @Override
    public void close() {
        leases.keySet().forEach(ofThread::remove);
        condition.remove();
        call.close();
    }
}
