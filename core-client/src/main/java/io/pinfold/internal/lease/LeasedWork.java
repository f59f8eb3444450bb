package io.pinfold.internal.lease;

import io.pinfold.LeaseLostException;
import io.pinfold.client.Blocking;
import io.pinfold.client.UserCode;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.framework.LeasedCode.Code;
import io.pinfold.framework.SharedFuture;
import io.pinfold.internal.core.MdcSnapshot;
import io.pinfold.internal.core.Namespace;
import io.pinfold.internal.shutdown.ActiveWork;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The application's work under one lease: any number of calls of its code, in any threads. A closing client waits until
 * the recipe has closed this object, so the recipe closes it after it has recorded the result. Thread-safe.
 */
@SuppressWarnings("try") // a call only has to be open while the code runs
public final class LeasedWork implements ActiveWork.Work, AutoCloseable {
    /** The calls of all leases that were interrupted and still run. Calls can be nested in one thread. */
    private static final Queue<Call> INTERRUPTED = new ConcurrentLinkedQueue<>();

    /**
     * The application's code, without a result.
     *
     * @param <E> the type of its exceptions
     */
    @FunctionalInterface
    public interface Task<E extends Exception> {
        /**
         * Runs the code.
         *
         * @throws E if it fails
         */
        void run() throws E;
    }

    private final LeaseRunner runner;
    private final List<Lease> leases;
    /** The work whose lease and thread this work borrows. */
    private final @Nullable LeasedWork outer;

    private final ActiveWork.Entry entry;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean lossReported;

    private final List<Call> calls = new CopyOnWriteArrayList<>();
    /** Guards the end of a call against interrupts, so that no thread is interrupted after its call. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile boolean interrupted;
    private volatile long interruptedNanos;
    private volatile boolean closed;
    /** The MDC that the code left when it last threw an exception. */
    private volatile @Nullable MdcSnapshot mdcOfFailure;

    LeasedWork(LeaseRunner runner, List<Lease> leases, ActiveWork active, @Nullable LeasedWork outer) {
        this.outer = outer;
        this.runner = runner;
        this.leases = new CopyOnWriteArrayList<>(leases);
        this.entry = active.add(this); // last, because other threads can then see this object
    }

    /**
     * Runs code in the calling thread, and checks the lease immediately before and after it.
     *
     * @param code the code
     * @param <T> the type of its result
     * @param <E> the type of its exceptions
     * @return its result
     * @throws LeaseLostException if the code did not start, outlived the lease, or failed after the interrupt for its loss
     * @throws E if the code fails
     */
    public <T, E extends Exception> T call(Code<T, E> code) throws E {
        T result = start(code);
        ensureNotLost();
        return result;
    }

    /**
     * Like {@link #call}, but leaves the second check to the caller.
     *
     * @param code the code
     * @param <T> the type of its result
     * @param <E> the type of its exceptions
     * @return its result
     * @throws E if the code fails
     */
    public <T, E extends Exception> T start(Code<T, E> code) throws E {
        try (Call call = new Call(true)) {
            if (isOver()) {
                throw lost("before the code started");
            }
            return recordingMdc(code);
        } catch (Exception failure) {
            if (wasInterrupted() && !(failure instanceof LeaseLostException)) { // an interrupt takes many forms
                LeaseLostException lost = lost("while the code ran");
                lost.addSuppressed(failure);
                throw lost;
            }
            throw failure;
        }
    }

    /**
     * Like {@link #call}, for code that continues in the background.
     *
     * @param code starts the work, and returns a stage that completes when the work has stopped
     * @param <T> the type of its result
     * @return a future that completes after the stage and the second check
     */
    public <T> CompletableFuture<T> callAsync(Callable<? extends CompletionStage<T>> code) {
        CompletableFuture<CompletionStage<T>> started = UserCode.call(() -> start(code::call));
        return Failures.unwrapped(started.thenCompose(Function.identity()).thenApply(result -> {
            ensureNotLost();
            return result;
        }));
    }

    /**
     * Runs code in the calling thread, unless the lease is over. A caller that records the work as done must check
     * {@link #isLost} afterwards.
     *
     * @param code the code
     * @param <E> the type of its exceptions
     * @return whether the code started
     * @throws E if the code fails
     */
    public <E extends Exception> boolean tryRun(Task<E> code) throws E {
        try (Call call = new Call(true)) {
            if (isOver()) {
                return false;
            }
            return recordingMdc(() -> {
                code.run();
                return true;
            });
        }
    }

    /**
     * Runs the code that stops the work. It runs even if the lease is over, and is not interrupted.
     *
     * @param code the code
     */
    public void runCleanup(Runnable code) {
        try (Call call = new Call(false)) {
            recordingMdc(() -> {
                code.run();
                return true;
            });
        }
    }

    private <T, E extends Exception> T recordingMdc(Code<T, E> code) throws E {
        try {
            return code.call();
        } catch (Throwable failure) {
            mdcOfFailure = MdcSnapshot.take();
            throw failure;
        }
    }

    /**
     * Reports a failure with the MDC that the code had when it threw, for recipes that log it in another thread.
     *
     * @param report logs the failure in the calling thread
     */
    public void reportFailure(Runnable report) {
        MdcSnapshot mdc = mdcOfFailure;
        if (mdc == null) {
            report.run();
        } else {
            mdc.run(report);
        }
    }

    /**
     * {@return a call of the calling thread, for frameworks that run the code themselves between two methods}
     *
     * @param interruptible whether the thread is certain to run the code until the call is closed
     */
    public Call enter(boolean interruptible) {
        return new Call(interruptible);
    }

    /**
     * Lets the running code continue under a lease that replaces one of its own, so that it is told of that lease's loss.
     *
     * @param successor the new lease
     */
    public void continueUnder(Lease successor) {
        leases.add(successor);
        entry.index();
        runner.watch(successor, this);
    }

    /** {@return the leases within a namespace, if the calling thread is certain to be running the code} */
    Stream<EnclosingLease> leasesOfCallingThread(Namespace namespace) {
        boolean isRunning =
                calls.stream().anyMatch(call -> call.interruptible && call.thread.equals(Thread.currentThread()));
        return leases.stream()
                .filter(lease -> isRunning)
                .flatMap(lease -> namespace.relative(runner.namespace().absolute(lease.path())).stream()
                        .map(path -> new EnclosingLease(path, lease, this)));
    }

    /**
     * Checks a call that needs a lock of this work. A {@code ForkJoinPool} runs other tasks in the holder's thread while the holder waits
     * for a future. Such a task must not enter the lock, and it cannot wait for it, because the holder is below it on the stack.
     *
     * @throws IllegalStateException if the caller is such a task
     */
    public void ensureSameTask() {
        long depth = TaskDepth.current();
        if (depth > 0
                && calls.stream()
                        .anyMatch(call -> call.thread.equals(Thread.currentThread()) && call.taskDepth < depth)) {
            throw new IllegalStateException("Another task of this thread holds " + String.join(", ", paths())
                    + ". It waits for a future or a subtask, and its ForkJoinPool runs this task inside that wait, so this"
                    + " task can neither enter the lock nor wait for it. Run these tasks in another kind of executor, such as"
                    + " one with virtual threads");
        }
    }

    /** {@return whether no more code can start} */
    public boolean isOver() {
        return closed || interrupted || leases.stream().anyMatch(Lease::isOver);
    }

    /** {@return whether the lease is lost, or was reported as lost at some time, so that the code may have stopped early} */
    public boolean isLost() {
        return leases.stream().anyMatch(lease -> lease.state() == LeaseState.LOST)
                || lossReported
                || outer != null && outer.isLost();
    }

    /** Throws a {@link LeaseLostException} if the work {@linkplain #isLost is lost}. */
    public void ensureNotLost() {
        if (isLost()) {
            throw lost("while the code ran");
        }
    }

    private LeaseLostException lost(String when) {
        String path = leases.stream()
                .filter(lease -> lease.state() == LeaseState.LOST)
                .findFirst()
                .orElse(leases.get(0))
                .path();
        return new LeaseLostException(path, "The lease " + path + " was lost " + when + ". The work is not complete");
    }

    /**
     * Interrupts the code when one of its present leases is lost, for recipes that can only decide this at the moment of the loss.
     *
     * @param isWanted makes the decision; must be fast
     */
    public void interruptOnLossIf(BooleanSupplier isWanted) {
        leases.forEach(lease -> SharedFuture.beforeCallers(lease.lost(), _ -> {
            if (isWanted.getAsBoolean()) {
                interrupt();
            }
        }));
    }

    /** Interrupts the calls that are running, once, and lets no more code start. The interrupt ends with its call. */
    public void interrupt() {
        lock.lock();
        try {
            if (interrupted) {
                return;
            }
            interruptedNanos = runner.clock().getAsLong();
            interrupted = true;
            for (Call call : calls) {
                if (call.interruptible) {
                    INTERRUPTED.add(call);
                    InterruptOrigin.interrupt(call.thread);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** {@return whether {@link #interrupt()} was called, also for the work whose lease this work borrows} */
    public boolean wasInterrupted() {
        return interrupted || outer != null && outer.wasInterrupted();
    }

    /** Lets no more code start. The work ends when the running calls have returned. Does not block. */
    @Override
    public void close() {
        closed = true;
        endIfIdle();
    }

    /** {@return a future that completes when this object is closed and all its calls have returned} */
    public CompletableFuture<Void> ended() {
        return ended;
    }

    private void endIfIdle() {
        if (closed && calls.isEmpty()) {
            ended.complete(null);
            entry.remove();
        }
    }

    boolean belongsTo(LeaseRunner candidate) {
        return runner == candidate;
    }

    @Override
    public List<String> paths() {
        return leases.stream().map(Lease::path).toList();
    }

    @Override
    public List<Thread> threads() {
        return calls.stream().map(call -> call.thread).toList();
    }

    @Override
    public Object group() {
        return runner.isSerial() ? runner : paths();
    }

    @Override
    public boolean isFinishing() {
        return runner.isFinishing();
    }

    @Override
    public boolean isHandler() {
        return runner.isForHandlers();
    }

    @Override
    public void lossReported() {
        lossReported = true;
    }

    /** One execution of the code by one thread. It is registered before the lease is checked, so it misses no interrupt. */
    public final class Call implements AutoCloseable {
        private final Thread thread = Thread.currentThread();
        private final @Nullable ClassLoader previousLoader = thread.getContextClassLoader();
        /** Work that borrows a lease saves this stack walk, because the enclosing call of the outer work has the depth. */
        private final long taskDepth = outer == null ? TaskDepth.current() : Long.MAX_VALUE;

        private final Runnable leave = entry.enter();
        private final boolean interruptible;
        private final BooleanSupplier otherInterrupts;

        private Call(boolean interruptible) {
            this.interruptible = interruptible;
            this.otherInterrupts = interruptible ? InterruptOrigin.watch() : () -> false;
            if (runner.classLoader() != null) {
                thread.setContextClassLoader(runner.classLoader());
            }
            calls.add(this);
        }

        /** Ends the call, once. Clears its interrupt, unless the application or an enclosing call sent one too. */
        @Override
        public void close() {
            lock.lock();
            try {
                calls.remove(this);
            } finally {
                lock.unlock();
            }
            leave.run();
            boolean isOwn = INTERRUPTED.remove(this);
            boolean clears =
                    (isOwn || outer != null && outer.wasInterrupted()) && thread.equals(Thread.currentThread());
            if (clears) {
                var _ = Thread.interrupted();
                if (isOwn && runner.isInCallersThread() && isLost()) {
                    awaitLateReport();
                }
            }
            boolean interruptedByOthers = otherInterrupts.getAsBoolean();
            if (clears && (interruptedByOthers || INTERRUPTED.stream().anyMatch(call -> call.thread.equals(thread)))) {
                InterruptOrigin.interrupt(thread);
            }
            if (runner.classLoader() != null) {
                thread.setContextClassLoader(previousLoader);
            }
            endIfIdle();
        }

        /**
         * The application may have interrupted its own thread during the code's cleanup, and the JDK reports that late. Waits no longer than
         * the cleanup took, so code that stops at once is not delayed.
         */
        private void awaitLateReport() {
            long cleanupNanos = runner.clock().getAsLong() - interruptedNanos;
            try {
                Blocking.get(new CompletableFuture<>(), Math.min(cleanupNanos, InterruptOrigin.REPORT_NANOS));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (TimeoutException | ExecutionException _) {
                // The time is over.
            }
        }
    }
}
