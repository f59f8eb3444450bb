package io.pinfold.spring;

import jakarta.persistence.EntityManager;
import jakarta.persistence.RollbackException;
import java.lang.reflect.Method;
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

    private PersistenceContexts() {}

    /** {@return whether the calling thread has a persistence context, from a transaction or from open-in-view} */
    static boolean isOpen() {
        return SUPPORTED && SpringOrm.isOpen();
    }

    /** Sends the changes now that JPA would otherwise send as a part of the commit of a transaction. */
    static void flushForCommit(Object manager, TransactionStatus transaction) {
        if (SUPPORTED && !transaction.isReadOnly()) {
            SpringOrm.flush(manager, transaction);
        }
    }

    /** Is loaded only if the libraries are present. */
    private static final class SpringOrm {
        static boolean isOpen() {
            return TransactionSynchronizationManager.getResourceMap().values().stream()
                    .anyMatch(EntityManagerHolder.class::isInstance);
        }

        static void flush(Object manager, TransactionStatus transaction) {
            if (manager instanceof JpaTransactionManager jpa
                    && TransactionSynchronizationManager.getResource(jpa.getResourceFactory())
                            instanceof EntityManagerHolder holder
                    && !isFlushedManually(holder.getEntityManager())) {
                try {
                    transaction.flush();
                } catch (DataAccessException e) {
                    throw e;
                } catch (RuntimeException e) {
                    // Fails as the commit would have, because applications look for validation errors in this
                    // exception.
                    holder.getEntityManager().getTransaction().rollback();
                    throw new TransactionSystemException(
                            "Could not commit JPA transaction",
                            new RollbackException("Error while committing the transaction", e));
                }
            }
        }

        /** In this mode of Hibernate, which JPA reports as {@code COMMIT}, a commit does not send the pending changes. */
        private static boolean isFlushedManually(EntityManager entities) {
            Object session = entities.getDelegate();
            Method mode = ReflectionUtils.findMethod(session.getClass(), "getHibernateFlushMode");
            return mode != null
                    && String.valueOf(ReflectionUtils.invokeMethod(mode, session))
                            .equals("MANUAL");
        }
    }
}
