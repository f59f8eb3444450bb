package io.pinfold.spring;

import io.pinfold.client.ClientRuntime;
import io.pinfold.framework.Lease;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once if a run of a ShedLock task outlives its {@code lockAtMostFor}, because it keeps its lock. Thread-safe. */
final class OverdueTask {
    private static final Logger LOG = LoggerFactory.getLogger(OverdueTask.class);

    private final Thread thread = Thread.currentThread();
    private final ClientRuntime runtime;
    private final Lease lease;
    private final AtomicBoolean warned = new AtomicBoolean();

    /** Creates the warning for the task that the calling thread is about to run. */
    OverdueTask(ClientRuntime runtime, Lease lease) {
        this.runtime = runtime;
        this.lease = lease;
    }

    /** {@return the timer for a limit that begins now} */
    ClientRuntime.Cancellable warnAfter(LockConfiguration limit) {
        return runtime.schedule(limit.getLockAtMostFor(), () -> {
            if (!lease.isOver() && warned.compareAndSet(false, true)) {
                Throwable where = new Throwable("The task's thread " + thread.getName() + " is here");
                where.setStackTrace(thread.getStackTrace());
                LOG.warn(
                        "task-outlives-lock-at-most name={} limit={} reason=the task keeps its lock, so no instance"
                                + " runs it again until it ends. If it hangs, restart this instance; if it needs this long,"
                                + " raise lockAtMostFor",
                        limit.getName(),
                        limit.getLockAtMostFor(),
                        where);
            }
        });
    }
}
