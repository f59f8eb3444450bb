package io.pinfold.client;

import io.pinfold.internal.shutdown.Shutdown;
import io.pinfold.mistakes.MistakeLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** The client's part in its {@link Shutdown}: the end of the session. Thread-safe. */
final class SessionCloser implements Shutdown.Client {
    private static final MistakeLog LOG = new MistakeLog(PinfoldClient.class);
    /** How long the server may take to confirm the end of the session. */
    private static final Duration MAX_CLOSE_TIME = Duration.ofSeconds(2);
    /** How much longer the loop may take to finish. */
    private static final Duration LOOP_MARGIN = Duration.ofMillis(500);

    private final ClientCore core;

    SessionCloser(ClientCore core) {
        this.core = core;
    }

    @Override
    public long nanoTime() {
        return core.environment().nanoTime();
    }

    @Override
    public void get(CompletableFuture<?> event, long nanos)
            throws ExecutionException, TimeoutException, InterruptedException {
        Blocking.get(event, nanos);
    }

    @Override
    public boolean isCutOff() {
        Session session = core.currentSession();
        return session.id() != 0 && session.remaining().isZero(); // a new client may still get its first session
    }

    @Override
    public void warnOfHeldLeases(Duration grace) {
        LOG.warn(
                "leases-held-at-shutdown client={} grace={} reason=its leases are lost, and the client closes."
                        + " Close them, and any Partitioner, in a shutdown hook; more time helps only work that ends by itself."
                        + " If this process is a leader, also use the election's closeAtShutdown()",
                core.settings().name(),
                grace);
    }

    @Override
    public void stop(Supplier<CompletableFuture<?>> stopped, Duration timeout) {
        long limitNanos = closeTime().toNanos();
        Runnable endSession = () -> core.session().close(nanoTime(), nanoTime() + limitNanos);
        core.submit(() -> {
            core.announceClosed(); // no code starts after this, because it checks its lease first
            CompletableFuture<?> code = stopped.get();
            if (code.isDone()) {
                endSession.run();
            } else {
                core.session().refuseCalls();
                var _ = code.thenRun(() -> core.submit(endSession));
                core.environment().schedule(timeout.toNanos(), () -> core.submit(endSession));
            }
        });
    }

    @Override
    public void awaitEnd() {
        try {
            Blocking.get(core.ended(), closeTime().plus(LOOP_MARGIN).toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the loop goes on closing
        } catch (TimeoutException e) {
            LOG.warn("close-incomplete client={}", core.settings().name());
        } catch (ExecutionException e) {
            throw new IllegalStateException("The end of the client was reported as a failure", e);
        }
    }

    private Duration closeTime() {
        Duration timeout = core.currentSession().timeout();
        return timeout.compareTo(MAX_CLOSE_TIME) < 0 ? timeout : MAX_CLOSE_TIME;
    }
}
