package io.pinfold.spring;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.PinfoldClient;
import io.pinfold.internal.core.BlockedCall;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.ActiveWork;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.internal.shutdown.Shutdown;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes one client in two steps, between which Spring destroys the remaining beans. Thread-safe. */
final class ClosingClient {
    private static final Logger LOG = LoggerFactory.getLogger(ClosingClient.class);
    private static final String THREAD = "pinfold-client-close";
    private static final long POLL_MILLIS = 200;

    private final PinfoldClient client;
    private final Shutdown shutdown;
    private final LeaseRunner runner;
    private final Duration timeout;
    private final CountDownLatch lastStep = new CountDownLatch(1);

    /** @param timeout how long each step waits for work, and how long a call may block between them */
    ClosingClient(PinfoldClient client, Duration timeout) {
        this.client = client;
        this.shutdown = LeaseRunner.shutdown(client.runtime());
        this.runner = new LeaseRunner(client.runtime());
        this.timeout = timeout;
    }

    /** A mock has no runtime, and closing a {@linkplain PinfoldClient#namespace view} must not affect its client. */
    @SuppressWarnings("ReferenceEquality") // the runtime of the view "/" is equal to that of its client
    static boolean ownsSession(PinfoldClient client) {
        ClientRuntime runtime = client.runtime();
        return runtime != null && runtime.shared(ClientRuntime.class, () -> runtime) == runtime;
    }

    /** Ends the code that the client starts by itself, because it may need the beans that are destroyed next. */
    void endConsumersAndTerms() {
        shutdown.admitLockedWork(true);
        awaitWork();
        if (!shutdown.work().has(shutdown.work().givenUp())) { // work that is overdue may rely on a term
            shutdown.advanceTo(Phase.ENDING_TERMS);
            runner.awaitFinishingWork(Shutdown.FINISH_TIMEOUT);
        }
        new Thread(this::closeIfBlocked, THREAD).start();
    }

    /**
     * Closes the client, but not before the work has ended that its session protects: other instances would do it at the same
     * time. If the process ends first, they wait for the session timeout.
     */
    void closeAfterWork() {
        lastStep.countDown();
        shutdown.admitLockedWork(false);
        awaitWork();
        CompletableFuture<Void> finished = shutdown.work().without(ActiveWork.Work::isFinishing);
        if (finished.isDone()) {
            client.close();
        } else {
            var _ = finished.thenRun(() -> new Thread(client::close, THREAD).start());
        }
    }

    private void awaitWork() {
        shutdown.advanceTo(Phase.FINISHING);
        runner.awaitFinishingWork(timeout); // destroyed beans may have closed recipes
    }

    /**
     * A destroy method may await a call that only the closing of the client ends. Beans that are merely slow keep the client, and so does work
     * under its leases: a blocked call's time begins again while such work begins or runs.
     */
    private void closeIfBlocked() {
        Map<BlockedCall, Long> sinceNanos = new HashMap<>();
        ActiveWork work = shutdown.work();
        long begun = work.leasedWorkSoFar();
        try {
            while (!lastStep.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                if (work.leasedWorkSoFar() != begun || work.hasFinishingLeasedWork()) {
                    begun = work.leasedWorkSoFar();
                    sinceNanos.clear();
                }
                Set<BlockedCall> calls = BlockedCall.all();
                sinceNanos.keySet().retainAll(calls);
                long now = System.nanoTime();
                for (BlockedCall call : calls) {
                    if (now - sinceNanos.computeIfAbsent(call, first -> now) > Blocking.toNanos(timeout)) {
                        LOG.warn(
                                "client-closes-early thread={} reason=its call has waited for {} ms while Spring destroys"
                                        + " the beans, so the client closes now, and the remaining beans cannot use it."
                                        + " Interrupt that thread earlier, or close its recipe",
                                call.thread(),
                                timeout.toMillis());
                        closeAfterWork();
                        return;
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
