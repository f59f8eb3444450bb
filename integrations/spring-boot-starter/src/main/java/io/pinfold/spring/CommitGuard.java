package io.pinfold.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;

/**
 * Makes the application's transaction managers roll back instead of committing if a {@link LeaseScope} of the thread has lost
 * its lease. A listener sees the transactions that begin anywhere inside an annotated method, and runs after all
 * synchronizations, as the last step before the commit. JPA would send its changes even later, so the listener flushes them
 * and checks again. It also informs the {@link RollbackWatch}. Stateless.
 */
record CommitGuard(ListableBeanFactory beans) implements BeanPostProcessor, SmartInitializingSingleton {
    private record Listener(ConfigurableTransactionManager manager) implements TransactionExecutionListener {
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            if (transaction.isNewTransaction() && LeaseScope.isAnyOpen()) { // a savepoint commits nothing
                LeaseScope.ensureNoneLost();
                if (transaction instanceof TransactionStatus status) {
                    flush(status);
                    LeaseScope.ensureNoneLost();
                }
            }
        }

        private void flush(TransactionStatus transaction) {
            try {
                PersistenceContexts.flushForCommit(manager, transaction);
            } catch (TransactionException e) {
                RollbackWatch.ended(transaction, false); // Spring calls no further listener for this type
                throw e;
            }
        }

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null) {
                RollbackWatch.began(transaction);
            }
        }

        @Override
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            RollbackWatch.ended(transaction, failure == null);
        }

        @Override
        public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
            RollbackWatch.ended(transaction, false);
        }
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (bean instanceof PlatformTransactionManager
                && bean instanceof ConfigurableTransactionManager manager
                && manager.getTransactionExecutionListeners().stream().noneMatch(Listener.class::isInstance)) {
            manager.addListener(new Listener(manager));
        }
        return bean;
    }

    /** Finds the managers that were created before this processor, or belong to a parent context. */
    @Override
    public void afterSingletonsInstantiated() {
        BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, PlatformTransactionManager.class, false, false)
                .forEach((name, manager) -> postProcessAfterInitialization(manager, name));
    }
}
