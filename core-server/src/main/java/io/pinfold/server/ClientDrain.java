package io.pinfold.server;

import io.pinfold.server.transport.NodeLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the engine's drain of TLS clients, and enforces its time limit, which also holds if the node loop hangs. Stateless. */
final class ClientDrain {
    private static final Logger LOG = LoggerFactory.getLogger(PinfoldServer.class);

    private ClientDrain() {}

    /**
     * Blocks until the member may stop, the limit has passed, or the thread is interrupted.
     *
     * @param closed completes if the server is closed meanwhile, for example because its disk has failed
     */
    static void run(NodeLoop node, int memberId, Duration limit, CompletableFuture<Boolean> closed) {
        long limitNanos = TimeUnit.NANOSECONDS.convert(limit);
        CountDownLatch end = new CountDownLatch(1);
        var unused = closed.thenRun(end::countDown);
        LOG.info("draining member={} limit={}s", memberId, limit.toSeconds());
        node.inputLater(engine -> engine.drain(limitNanos, end::countDown));
        try {
            if (!end.await(limitNanos, TimeUnit.NANOSECONDS)) {
                LOG.warn(
                        "drain-incomplete member={} limit={}s reason=not all TLS clients have moved in time, so the rest"
                                + " reconnect at once and may lose their leases. Raise PINFOLD_DRAIN_SECONDS, and with it the"
                                + " time that systemd or Kubernetes waits for the process",
                        memberId,
                        limit.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
