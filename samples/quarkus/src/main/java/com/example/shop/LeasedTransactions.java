package com.example.shop;

import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.quarkus.narayana.jta.QuarkusTransaction;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;
import jakarta.transaction.Transactional.TxType;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Runs transactions that begin and commit while a lease is held. Every method refuses a caller that has a transaction,
 * because that transaction would commit after the lease was released.
 */
@Singleton
@Transactional(TxType.NEVER)
public class LeasedTransactions {
    private final EntityManager entities;

    LeasedTransactions(EntityManager entities) {
        this.entities = entities;
    }

    /** Runs a transaction under a lock. Returns false if the lock was not available within the timeout. */
    public boolean tryWithLock(DistributedLock lock, Duration timeout, Consumer<Lease> work)
            throws InterruptedException {
        return lock.tryWithLock(timeout, lease -> run(lease, () -> work.accept(lease)));
    }

    /** Runs a transaction if the job is due. The period counts as completed only after the commit. */
    public boolean runIfDue(JobGuard job, Consumer<JobRun> work) throws InterruptedException {
        return job.runIfDue(due -> run(due.lease(), () -> work.accept(due)));
    }

    /** Runs a transaction that rolls back if the lease, such as the delivery of a queue item, is lost. */
    public void run(Lease lease, Runnable work) {
        QuarkusTransaction.disallowingExisting().run(() -> {
            work.run();
            entities.flush(); // may wait for row locks, and throws if the transaction is marked for rollback
            lease.ensureHeld();
        });
    }
}
