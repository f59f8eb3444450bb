package io.pinfold.spring;

import java.lang.reflect.Method;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Consumer;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** The transaction of the calling thread. An application without {@code spring-tx} never has one. Stateless. */
final class Transactions {
    static final String MANAGER = "org.springframework.transaction.ConfigurableTransactionManager";
    private static final boolean SUPPORTED = ClassUtils.isPresent(MANAGER, Transactions.class.getClassLoader());

    private Transactions() {}

    /** {@return whether the calling thread has a transaction that has not completed} */
    static boolean isOpen() {
        return SUPPORTED && SpringTx.isOpen();
    }

    /** {@return whether the calling thread has a transaction that has not completed, and is not read-only} */
    static boolean isWriting() {
        return isOpen() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /** {@return the {@linkplain #isOpen open} transaction as the subject of a sentence} */
    static String describe() {
        String name = TransactionSynchronizationManager.getCurrentTransactionName();
        return name == null ? "the open transaction" : "the transaction " + name.replace('$', '.');
    }

    /** {@return whether a method that is called now does its work in the caller's transaction} */
    static boolean isJoinedBy(Method method, Class<?> type) {
        return isOpen() && !SpringTx.isSuspendedBy(method, type);
    }

    /** {@return whether a method that is called now begins a transaction or a savepoint of its own} */
    static boolean isBegunBy(Method method, Class<?> type) {
        return SUPPORTED && SpringTx.isBegunBy(method, type);
    }

    /**
     * Takes part in the {@linkplain #isOpen open} transaction.
     *
     * @param beforeCommit rolls the transaction back if it throws an exception
     * @param afterCompletion gets whether the transaction is known to have committed the work that it does from now on
     */
    static void follow(Runnable beforeCommit, Consumer<Boolean> afterCompletion) {
        SpringTx.follow(beforeCommit, afterCompletion);
    }

    /** Is loaded only if the library is present. */
    private static final class SpringTx {
        private static final TransactionAttributeSource ATTRIBUTES = new AnnotationTransactionAttributeSource(false);

        static boolean isOpen() {
            return TransactionSynchronizationManager.isActualTransactionActive()
                    && TransactionSynchronizationManager.isSynchronizationActive();
        }

        static boolean isSuspendedBy(Method method, Class<?> type) {
            TransactionAttribute attribute = ATTRIBUTES.getTransactionAttribute(method, type);
            return attribute != null
                    && (attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                            || attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
        }

        static boolean isBegunBy(Method method, Class<?> type) {
            TransactionAttribute attribute = ATTRIBUTES.getTransactionAttribute(method, type);
            return attribute != null
                    && switch (attribute.getPropagationBehavior()) {
                        case TransactionDefinition.PROPAGATION_REQUIRES_NEW, TransactionDefinition.PROPAGATION_NESTED ->
                            true;
                        case TransactionDefinition.PROPAGATION_REQUIRED -> !isOpen();
                        default -> false;
                    };
        }

        static void follow(Runnable check, Consumer<Boolean> end) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                private final Set<Object> laterSavepoints = Collections.newSetFromMap(new IdentityHashMap<>());
                private boolean undone;

                @Override
                public void savepoint(Object savepoint) {
                    laterSavepoints.add(savepoint);
                }

                @Override
                public void savepointRollback(Object savepoint) {
                    undone |= !laterSavepoints.contains(savepoint);
                }

                @Override
                public void beforeCommit(boolean readOnly) {
                    check.run();
                }

                @Override
                public void afterCompletion(int status) {
                    end.accept(status == STATUS_COMMITTED && !undone);
                }
            });
        }
    }
}
