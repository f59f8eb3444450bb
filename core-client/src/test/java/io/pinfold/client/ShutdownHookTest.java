package io.pinfold.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.ClientObserver.Hold;
import io.pinfold.client.ClientObserver.HoldEnd;
import io.pinfold.client.net.NettyEnvironment;
import io.pinfold.internal.shutdown.Admission;
import io.pinfold.internal.shutdown.Admission.Operation;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.internal.shutdown.Shutdown;
import io.pinfold.internal.shutdown.ShutdownHook;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Closing the client when the JVM shuts down. */
class ShutdownHookTest {
    private static final Duration FOR_EVER = ChronoUnit.FOREVER.getDuration();

    private final CompletableFuture<SessionState> state = new CompletableFuture<>();
    private final ServerSocket silent = openServer();
    private final ClientCore core = new ClientCore(
                    PinfoldClient.builder("127.0.0.1:" + silent.getLocalPort())
                            .observer(new ClientObserver() {
                                @Override
                                public void sessionChanged(Session session, SessionState now) {
                                    state.complete(now);
                                }
                            })
                            .settings(),
                    new NettyEnvironment(null))
            .start();

    private static ServerSocket openServer() {
        try {
            return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterEach
    void close() throws IOException {
        core.close();
        silent.close();
    }

    private void end(String lease) {
        core.runtime().observer().leaseEnded(new Hold(lease, 1, Duration.ZERO, HoldEnd.RELEASED));
    }

    @Test
    void clientIsClosedWhenTheApplicationHasReleasedItsLeases() throws Exception {
        core.runtime().observer().leaseBegan("/a", 1);
        core.runtime().observer().leaseBegan("/b", 2);
        Thread hook = new Thread(() -> core.closeAfterLeases(FOR_EVER));
        hook.start();
        end("/a");
        core.runtime().observer().leaseBegan("/c", 3);
        end("/b");
        assertFalse(state.isDone(), "closed while a lease is held");

        end("/c");
        hook.join();

        assertEquals(SessionState.CLOSED, state.join());
    }

    @Test
    void clientIsClosedAfterTheGracePeriodWhateverIsHeld() {
        core.runtime().observer().leaseBegan("/a", 1);

        core.closeAfterLeases(Duration.ofMillis(1));

        assertEquals(SessionState.CLOSED, state.join());
    }

    @Test
    void applicationMayCloseTheClientMeanwhile() throws Exception {
        core.runtime().observer().leaseBegan("/a", 1);
        Thread hook = new Thread(() -> core.closeAfterLeases(FOR_EVER));
        hook.start();

        core.close();
        hook.join();

        assertEquals(SessionState.CLOSED, state.join());
    }

    @Test
    void hookIsRemovedWithItsClient() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        Thread kept = ShutdownHook.add("hook", () -> {}, end);
        Thread removed = ShutdownHook.add("hook", () -> {}, CompletableFuture.completedFuture(null));

        assertFalse(Runtime.getRuntime().removeShutdownHook(removed));
        assertTrue(Runtime.getRuntime().removeShutdownHook(kept));
        end.complete(null);
    }

    @Test
    void hookStopsRecipesAtOnceAndCallersAfterTheEarlierWorkAndLeases() throws Exception {
        Shutdown shutdown = core.runtime().shared(Shutdown.class, Shutdown::new);
        BlockingQueue<Phase> phases = new LinkedBlockingQueue<>();
        shutdown.listen(phases::add);
        Admission caller = shutdown.admission(Operation.LOCKED_WORK);
        core.runtime().observer().leaseBegan("/first", 1);
        core.runtime().observer().leaseBegan("/second", 2);
        Thread hook = new Thread(() -> core.closeAfterLeases(FOR_EVER));
        hook.start();

        assertEquals(Phase.GRACE, phases.take());
        assertFalse(shutdown.admission(Operation.HAND_OUT).isGranted());
        core.runtime().observer().leaseBegan("/later", 3);
        end("/first");
        assertTrue(caller.isGranted());
        end("/second");
        assertEquals(Phase.DRAINING, phases.take());
        assertFalse(caller.isGranted());

        end("/later");
        hook.join();
        assertEquals(List.of(Phase.FINISHING, Phase.ENDING_TERMS, Phase.STOPPING, Phase.CLOSED), List.copyOf(phases));
    }
}
