package io.pinfold.spring;

import io.pinfold.client.PinfoldClient;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.ActiveWork;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.internal.shutdown.Shutdown;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;

/**
 * Closes the client of an application that was closed, but not before the work has ended that its session protects: other
 * instances would do it at the same time. If the process ends first, they wait for the session timeout. Thread-safe.
 */
final class ClientCloser implements DisposableBean {
    private final Duration timeout;
    private final Duration recipeGrace;
    private volatile @Nullable PinfoldClient client;

    /**
     * @param timeout how long the application waits for the work
     * @param recipeGrace the timeout if the application has set it, and otherwise zero
     */
    ClientCloser(Duration timeout, Duration recipeGrace) {
        this.timeout = timeout;
        this.recipeGrace = recipeGrace;
    }

    /** {@return the client, which this object closes from now on} */
    PinfoldClient closing(PinfoldClient created) {
        LeaseRunner.shutdown(created.runtime()).extendRecipeGrace(recipeGrace);
        client = created;
        return created;
    }

    @Override
    public void destroy() {
        PinfoldClient owned = client;
        if (owned == null) {
            return;
        }
        Shutdown shutdown = LeaseRunner.shutdown(owned.runtime());
        shutdown.advanceTo(Phase.FINISHING);
        new LeaseRunner(owned.runtime()).awaitFinishingWork(timeout); // destroyed beans may have closed recipes
        CompletableFuture<Void> finished = shutdown.work().without(ActiveWork.Work::isFinishing);
        if (finished.isDone()) {
            owned.close();
        } else {
            var unused = finished.thenRun(() -> new Thread(owned::close, "pinfold-client-close").start());
        }
    }
}
