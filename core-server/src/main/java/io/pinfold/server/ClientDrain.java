package io.pinfold.server;

import io.pinfold.server.transport.NodeLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the engine's drain of TLS clients, and enforces its time limit, which also holds if the node loop hangs. Stateless. */
final class ClientDrain {
    private static final Logger LOG = LoggerFactory.getLogger(PinfoldServer.class);

    private ClientDrain() {}

    /**
     * Blocks until the member may stop, the limit has passed, or the thread is interrupted.
     *
     * @param closing completes if the server begins to close meanwhile, for example because its disk has failed
     */
    static void run(NodeLoop node, int memberId, Duration limit, CompletableFuture<Boolean> closing) {
        long limitNanos = TimeUnit.NANOSECONDS.convert(limit);
        CompletableFuture<String> end = new CompletableFuture<>();
        var _ = closing.thenRun(() -> end.complete(""));
        LOG.info("draining member={} limit={}s", memberId, limit.toSeconds());
        node.inputLater(engine -> engine.drain(limitNanos, end::complete));
        try {
            String obstacle = end.get(limitNanos, TimeUnit.NANOSECONDS);
            if (!obstacle.isEmpty()) {
                warn(
                        memberId,
                        obstacle,
                        "Unless you are stopping all members, check that the others serve, and that the clients can reach them");
            }
        } catch (TimeoutException | ExecutionException e) {
            warn(
                    memberId,
                    "the limit of " + limit.toSeconds() + " s has passed",
                    "Raise PINFOLD_DRAIN_SECONDS, and with it the time that systemd or Kubernetes waits for the process");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void warn(int memberId, String cause, String advice) {
        LOG.warn(
                "drain-incomplete member={} reason={}, so the remaining TLS clients reconnect at once and may lose their leases. {}",
                memberId,
                cause,
                advice);
    }
}
