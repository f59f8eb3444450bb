package io.pinfold.spring;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.util.ReflectionUtils;

/**
 * Recognizes the code that may take a lock although Spring reports an open transaction. Spring has no API that tells these cases
 * apart, so this class reads the stack. If it recognizes nothing, the lock is refused. It is used only with a transaction, a
 * persistence context or Spring Integration, and so only if {@code spring-tx} is present. Thread-safe.
 */
final class LockCallers {
    /** The methods of Spring that decide which transaction the code above them is in. */
    private enum Boundary {
        /** Spring still reports the transaction as open while it runs this method. */
        AFTER_COMMIT("org.springframework.transaction.support.TransactionSynchronizationUtils", "triggerAfterCommit"),
        ANNOTATION("org.springframework.transaction.interceptor.TransactionAspectSupport", "invokeWithinTransaction"),
        TEMPLATE("org.springframework.transaction.support.TransactionTemplate", "execute");

        private final String type;
        private final String method;

        Boundary(String type, String method) {
            this.type = type;
            this.method = method;
        }

        static Stream<Boundary> of(StackFrame frame) {
            return Stream.of(values())
                    .filter(each ->
                            each.type.equals(frame.getClassName()) && each.method.equals(frame.getMethodName()));
        }
    }

    private static final StackWalker METHODS = StackWalker.getInstance();
    private static final StackWalker CLASSES = StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO);
    /** The code between the caller of a lock and this class. */
    private static final List<String> LOCKING_CODE = List.of(
            "io.pinfold.spring.",
            "io.pinfold.locks.",
            "io.pinfold.framework.",
            "java.",
            "jdk.",
            "org.springframework.integration.support.locks.");

    private static final List<String> MESSAGE_GROUPS =
            List.of("org.springframework.integration.aggregator.", "org.springframework.integration.store.");
    /** Is null if the application is not being tested. */
    private static final @Nullable Method IS_TEST_TRANSACTION_ACTIVE =
            OptionalMethods.find("org.springframework.test.context.transaction.TestTransaction", "isActive");
    /** Whether the thread has begun a transaction since it last ended one. The stack does not show a call of the manager itself. */
    private static final ThreadLocal<Boolean> HAS_BEGUN = ThreadLocal.withInitial(() -> false);

    private LockCallers() {}

    static void transactionBegins() {
        HAS_BEGUN.set(true);
    }

    static void transactionEnds() {
        HAS_BEGUN.set(false);
    }

    /**
     * {@return whether the lock is that of Spring Integration's aggregator or of a message store} They are made for transactions,
     * and their user chooses neither the place nor the name of their locks.
     */
    static boolean isMessageGroup() {
        return CLASSES.walk(frames -> frames.map(StackFrame::getClassName)
                .dropWhile(type -> LOCKING_CODE.stream().anyMatch(type::startsWith))
                .limit(1)
                .anyMatch(type -> MESSAGE_GROUPS.stream().anyMatch(type::startsWith)));
    }

    /**
     * {@return whether the open transaction has already committed, or is that of a test, and the application has not asked for a
     * writing transaction inside it}
     */
    static boolean isOutsideApplicationTransaction() {
        List<Boundary> boundaries =
                METHODS.walk(frames -> frames.flatMap(Boundary::of).limit(2).toList());
        if (!boundaries.isEmpty() && boundaries.getFirst() == Boundary.ANNOTATION && isReadOnlyMethod()) {
            boundaries =
                    boundaries.subList(1, boundaries.size()); // without the transaction around it, it would only read
        }
        if (boundaries.isEmpty()) {
            return IS_TEST_TRANSACTION_ACTIVE != null
                    && Boolean.TRUE.equals(ReflectionUtils.invokeMethod(IS_TEST_TRANSACTION_ACTIVE, null));
        }
        return boundaries.getFirst() == Boundary.AFTER_COMMIT && !HAS_BEGUN.get();
    }

    private static boolean isReadOnlyMethod() {
        try {
            return TransactionAspectSupport.currentTransactionStatus().isReadOnly();
        } catch (NoTransactionException _) {
            return false; // the method has no attributes, so nothing is known about it
        }
    }
}
