package io.pinfold.spring;

import jakarta.persistence.EntityTransaction;
import jakarta.persistence.RollbackException;
import jakarta.transaction.Synchronization;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.springframework.dao.DataAccessException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The JPA persistence contexts of the calling thread. An application without JPA never has one. Stateless. */
final class PersistenceContexts {
    private static final ClassLoader LOADER = PersistenceContexts.class.getClassLoader();
    private static final boolean SUPPORTED = ClassUtils.isPresent("jakarta.persistence.EntityManager", LOADER)
            && ClassUtils.isPresent("org.springframework.orm.jpa.JpaTransactionManager", LOADER);
    private static final boolean HAS_HIBERNATE = ClassUtils.isPresent("org.hibernate.Transaction", LOADER);

    private PersistenceContexts() {}

    /** {@return whether the calling thread may have read entities, in its transaction or under open-in-view} */
    static boolean mayHaveEntities() {
        return SUPPORTED && SpringOrm.mayHaveEntities();
    }

    /** {@return whether the calling thread has a persistence context that belongs to no transaction, so the next one will use it} */
    static boolean isOpenInView() {
        return SUPPORTED && SpringOrm.isOpenInView();
    }

    /**
     * Has a check run when JPA has sent the changes of a transaction that is about to commit, either now or as a part of the
     * commit. If the check throws an exception, the transaction is rolled back.
     */
    static void checkAfterFlush(Object manager, TransactionStatus transaction, Runnable check) {
        if (SUPPORTED && !transaction.isReadOnly()) {
            SpringOrm.checkAfterFlush(manager, transaction, check);
        }
    }

    /** Is loaded only if the libraries are present. */
    private static final class SpringOrm {
        static boolean mayHaveEntities() {
            return holders()
                    .anyMatch(holder -> !isEmpty(holder.getEntityManager().getDelegate()));
        }

        static boolean isOpenInView() {
            return holders().anyMatch(holder -> !holder.isSynchronizedWithTransaction());
        }

        private static Stream<EntityManagerHolder> holders() {
            return TransactionSynchronizationManager.getResourceMap().values().stream()
                    .filter(EntityManagerHolder.class::isInstance)
                    .map(EntityManagerHolder.class::cast);
        }

        /** JPA cannot count entities, so only a session of Hibernate is known to be empty. */
        private static boolean isEmpty(Object session) {
            Method statistics = ReflectionUtils.findMethod(session.getClass(), "getStatistics");
            if (statistics == null) {
                return false;
            }
            Method count = ReflectionUtils.findMethod(statistics.getReturnType(), "getEntityCount");
            return count != null
                    && ReflectionUtils.invokeMethod(count, ReflectionUtils.invokeMethod(statistics, session))
                            instanceof Integer entities
                    && entities == 0;
        }

        static void checkAfterFlush(Object manager, TransactionStatus transaction, Runnable check) {
            if (manager instanceof JpaTransactionManager jpa
                    && TransactionSynchronizationManager.getResource(jpa.getResourceFactory())
                            instanceof EntityManagerHolder holder) {
                EntityTransaction ofProvider = holder.getEntityManager().getTransaction();
                if (!(HAS_HIBERNATE && HibernateCheck.register(ofProvider, check))) {
                    flush(transaction, ofProvider);
                    check.run();
                }
            }
        }

        private static void flush(TransactionStatus transaction, EntityTransaction ofProvider) {
            try {
                transaction.flush();
            } catch (DataAccessException e) {
                throw e;
            } catch (RuntimeException e) {
                // Fails as the commit would have, because applications look for validation errors in this exception.
                ofProvider.rollback();
                throw new TransactionSystemException(
                        "Could not commit JPA transaction",
                        new RollbackException("Error while committing the transaction", e));
            }
        }
    }

    /**
     * Hibernate calls it between the flush and the commit. An additional flush would update those entities twice that
     * always look changed. Is loaded only if the library is present.
     */
    private record HibernateCheck(Runnable check) implements Synchronization {
        /** {@return whether the transaction accepts synchronizations, as those of Hibernate do} */
        static boolean register(EntityTransaction transaction, Runnable check) {
            Method register = ReflectionUtils.findMethod(
                    transaction.getClass(), "registerSynchronization", Synchronization.class);
            if (register != null) {
                ReflectionUtils.invokeMethod(register, transaction, new HibernateCheck(check));
            }
            return register != null;
        }

        @Override
        public void beforeCompletion() {
            check.run();
        }

        @Override
        public void afterCompletion(int status) {}
    }
}
