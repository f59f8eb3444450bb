package io.pinfold.runner;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.UserCode;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.locks.JobGuard;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** A way to let Pinfold run code under a lease, for {@link RunnerContractTest}. */
public interface RunnerUser {
    Duration FOREVER = Duration.ofDays(365_000);

    /** The application's code. */
    @FunctionalInterface
    interface Code {
        void run() throws Exception;

        default void runUnchecked() {
            try {
                run();
            } catch (Exception e) {
                throw Failures.rethrown(e);
            }
        }
    }

    /** What a test needs of a recipe that was started. */
    class Started {
        /** Closes the recipe, or stops the Spring context. */
        public final CompletableFuture<Code> closer = new CompletableFuture<>();
        /** Completes when code that runs at the end is sure to be called. */
        public final CompletableFuture<Void> holds = new CompletableFuture<>();
        /** The result for the caller; null if there is no caller. */
        public CompletableFuture<?> result;
        /** Whether the servers have the work as done; null if nothing is recorded. */
        public BooleanSupplier recorded;

        /** Whether any method of the recipe says that this process holds, owns or leads; null if it has no such method. */
        public volatile BooleanSupplier saysHeld;

        /** Counts the calls of the listener that stops what the code has started. */
        public final AtomicInteger stops = new AtomicInteger();

        /** Closes the application around the recipe. */
        public Code application = () -> {};
        /** The lease that the code has received; of a set, the last one. */
        volatile Lease lease;

        void run(Lease received, Code code) {
            lease = received;
            saysHeld = received::isHeld;
            code.runUnchecked();
        }
    }

    /** When a recipe calls the listener that stops what the code has started. */
    enum Stop {
        /** The recipe has no such listener. */
        NONE,
        ONLY_AFTER_A_RETURN,
        ALSO_AFTER_AN_EXCEPTION
    }

    String CALLBACK_BLOCKED = "callback-blocked";
    String LEADER_WORKS_ON = "leader-works-on";

    String name();

    Stop stop();

    /** {@return which of the two warnings above are logged if the code hangs, and its lease ends meanwhile} */
    Set<String> warningsOfAHang();

    /** {@return whether the code is interrupted when its lease is lost} */
    boolean interrupts();

    /** {@return whether the code runs when the recipe is closed or the lease is lost} */
    default boolean runsAtTheEnd() {
        return name().startsWith("STOP_");
    }

    /** Starts the recipe below a root, and fills in {@code started}. Does not wait for the code. */
    void start(PinfoldClient client, PinfoldClient operator, String root, Code code, Started started) throws Exception;

    static boolean hasRun(PinfoldClient operator, String path) {
        return JobGuard.builder(operator, path)
                .period(FOREVER)
                .build()
                .inspect()
                .lastSlot()
                .isPresent();
    }

    static void inThread(Started started, Code call) {
        started.result = inThread(call);
    }

    /** {@return the outcome of a call in a new thread; an interrupt that is left over counts as a failure} */
    static CompletableFuture<Object> inThread(Code call) {
        Callable<Object> checked = Executors.callable(() -> {
            try {
                call.runUnchecked();
            } finally {
                requireNoInterrupt();
            }
        });
        return UserCode.callOn(task -> new Thread(task).start(), checked);
    }

    private static void requireNoInterrupt() {
        if (Thread.interrupted()) {
            throw new AssertionError("The interrupt outlived the code");
        }
    }
}
