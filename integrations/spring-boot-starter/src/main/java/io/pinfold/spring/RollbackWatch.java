package io.pinfold.spring;

import io.pinfold.internal.lease.LeasedWork;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a job returns normally although its own transaction was rolled back, as after {@code setRollbackOnly()}.
 * Other advice may repeat the method and use transactions of its own, so the job's transaction is the one in which the
 * last {@linkplain #attempt attempt} runs. Confined to the calling thread.
 */
final class RollbackWatch {
    private static final ThreadLocal<RollbackWatch> INNERMOST = new ThreadLocal<>();

    /** Fails the run. The method's caller does not get it, because Spring reports such a rollback to nobody either. */
    static final class RolledBackException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private RolledBackException(Method method) {
            super("The transaction of " + method + " was rolled back");
        }
    }

    private final @Nullable RollbackWatch outer = INNERMOST.get();
    private final Method invoked;
    /** The transactions that began during the call and have not ended, the innermost first. */
    private final Deque<Object> open = new ArrayDeque<>();
    /** Null if the attempt has not begun one yet, as in a method that is woven by AspectJ, or in a repository. */
    private @Nullable Object transaction;

    private boolean inAttempt;
    private boolean rolledBack;

    private RollbackWatch(Method invoked) {
        this.invoked = invoked;
    }

    /** Runs a method, and throws a {@link RolledBackException} if it returns from a transaction that was rolled back. */
    static void run(Method method, Work work, LeasedWork.Task<Exception> call) throws Exception {
        if (!Transactions.isBegunBy(method, work.type())) {
            call.run();
            return;
        }
        RollbackWatch watch = new RollbackWatch(work.invocation().getMethod());
        INNERMOST.set(watch);
        try {
            call.run();
        } finally {
            if (watch.outer == null) {
                INNERMOST.remove();
            } else {
                INNERMOST.set(watch.outer);
            }
        }
        if (watch.rolledBack) {
            throw new RolledBackException(method);
        }
    }

    /** The innermost advice of a job. A method with several annotations has several watches. */
    static @Nullable Object attempt(MethodInvocation invocation) throws Throwable {
        List<RollbackWatch> ofCall = watches().stream()
                .filter(watch -> !watch.inAttempt && watch.invoked.equals(invocation.getMethod()))
                .toList();
        for (RollbackWatch watch : ofCall) {
            watch.inAttempt = true;
            watch.transaction = watch.open.peek();
            watch.rolledBack = false;
        }
        try {
            return invocation.proceed();
        } finally {
            ofCall.forEach(watch -> watch.inAttempt = false);
        }
    }

    static void began(Object transaction) {
        for (RollbackWatch watch : watches()) {
            watch.open.push(transaction);
            if (watch.transaction == null) {
                watch.transaction = transaction;
            }
        }
    }

    static void ended(Object transaction, boolean committed) {
        for (RollbackWatch watch : watches()) {
            watch.open.remove(transaction);
            watch.rolledBack |= !committed && transaction.equals(watch.transaction);
        }
    }

    private static List<RollbackWatch> watches() {
        List<RollbackWatch> all = new ArrayList<>();
        for (RollbackWatch watch = INNERMOST.get(); watch != null; watch = watch.outer) {
            all.add(watch);
        }
        return all;
    }
}
