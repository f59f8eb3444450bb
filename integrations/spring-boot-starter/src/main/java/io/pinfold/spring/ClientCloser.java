package io.pinfold.spring;

import io.pinfold.client.PinfoldClient;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.ActiveWork;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;

/**
 * Closes the client of an application that was closed, but not before the work has ended that its session protects: other
 * instances would do it at the same time. If the process ends first, they wait for the session timeout. Thread-safe.
 */
final class ClientCloser implements DisposableBean {
    private final Duration timeout;
    private volatile @Nullable PinfoldClient client;

    /** @param timeout how long the application waits for the work */
    ClientCloser(Duration timeout) {
        this.timeout = timeout;
    }

    /** {@return the client, which this object closes from now on} */
    PinfoldClient closing(PinfoldClient created) {
        client = created;
        return created;
    }

    @Override
    public void destroy() {
        PinfoldClient owned = client;
        if (owned != null) {
            LeaseRunner.activeWork(owned.runtime()).refuseNewWork();
            new LeaseRunner(owned.runtime()).awaitFinishingWork(timeout); // destroyed beans may have closed recipes
            closeAfterWork(owned, Runnable::run);
        }
    }

    /** Running work may begin more work meanwhile, for example by taking another lock. */
    private static void closeAfterWork(PinfoldClient owned, Executor closer) {
        CompletableFuture<Void> finished =
                LeaseRunner.activeWork(owned.runtime()).ended(ActiveWork.Work::isFinishing);
        if (finished.isDone()) {
            closer.execute(owned::close);
        } else {
            var unused = finished.thenRun(
                    () -> closeAfterWork(owned, task -> new Thread(task, "pinfold-client-close").start()));
        }
    }
}
