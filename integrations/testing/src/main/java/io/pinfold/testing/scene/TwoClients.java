package io.pinfold.testing.scene;

import io.pinfold.Stat;
import io.pinfold.client.ClientBuilder;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Two clients on one server of any kind: {@code client} has a network that can fail, {@code other} has not. Each test
 * has its own path. Confined to the thread of a test.
 */
@Timeout(180)
@ExtendWith(Servers.Provider.class)
public abstract class TwoClients {
    /** Timeout of sessions that must not expire: longer than any pause of a busy machine. */
    protected static final Duration SESSION = Duration.ofSeconds(15);
    /** Timeout of sessions that are meant to expire. */
    protected static final Duration MOMENT = Duration.ofMillis(600);

    private static final int[] LATE_MILLIS = {10, 1, 4, 1};
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long LOOK_EVERY_NANOS = 5_000_000;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private Servers servers;
    /** The path of this test. */
    protected String path = "";
    /** The port of the server. */
    protected int port;
    /** The proxy between the server and {@link #client}. */
    protected FaultProxy network;
    /** The client whose network can fail. */
    protected PinfoldClient client;
    /** The client without faults. */
    protected PinfoldClient other;

    /** For subclasses with tests. */
    protected TwoClients() {}

    /** {@return the kind of server} */
    protected abstract Servers.Kind kind();

    /** {@return the timeout of both sessions} */
    protected Duration session() {
        return SESSION;
    }

    @BeforeEach
    final void connect(TestInfo test, Servers all) {
        servers = all;
        path = "/" + getClass().getSimpleName() + '/'
                + test.getTestMethod().orElseThrow().getName();
        port = servers.port(kind());
        network = open(FaultProxy.to(port));
        client = connect(network.connectString());
        other = connect("127.0.0.1:" + port);
        client.awaitConnected(PATIENCE); // on a busy machine, that may take longer than a call without a timeout waits
    }

    @AfterEach
    final void closeAll() throws Exception {
        network.restore();
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    /** {@return the argument, which is closed after the test} */
    protected final <T extends AutoCloseable> T open(T closeable) {
        opened.add(closeable);
        return closeable;
    }

    /** {@return another client} */
    protected final PinfoldClient connect(String connectString) {
        return connect(connectString, session());
    }

    /** {@return a client that reaches no server: its connections are refused} */
    protected final PinfoldClient connectToNobody() {
        FaultProxy refusing = open(FaultProxy.to(port));
        refusing.refuse(true);
        return connect(refusing.connectString());
    }

    /** {@return a client whose session expires soon after its network fails} */
    protected final PinfoldClient mortal(Duration sessionTimeout) {
        return connect(network.connectString(), sessionTimeout);
    }

    /** {@return a client of a busy process: its callbacks run long after the server's replies, with different delays} */
    protected final PinfoldClient connectBusy() {
        AtomicInteger turn = new AtomicInteger();
        Executor late = task -> CompletableFuture.delayedExecutor(
                        LATE_MILLIS[turn.getAndIncrement() % LATE_MILLIS.length], TimeUnit.MILLISECONDS)
                .execute(task);
        return open(building("127.0.0.1:" + port, session()).callbacks(late).build());
    }

    private PinfoldClient connect(String connectString, Duration sessionTimeout) {
        return open(building(connectString, sessionTimeout).build());
    }

    private static ClientBuilder building(String connectString, Duration sessionTimeout) {
        return PinfoldClient.builder(connectString)
                .sessionTimeout(sessionTimeout)
                .operationTimeout(CALL);
    }

    /** Expires the session of {@code client} on the server, and waits for that. */
    protected final void endSession() {
        endSession(sign());
    }

    /** {@return the path of an ephemeral znode of the session of {@code client}} */
    protected final String sign() {
        client.awaitConnected(PATIENCE);
        String sign = path + "-session-" + client.session().id();
        client.create(sign, new byte[0], CreateOptions.EPHEMERAL.withParents());
        return sign;
    }

    /** Expires the session that owns the ephemeral znode. */
    protected final void endSession(String sign) {
        long session = other.exists(sign).orElseThrow().ephemeralOwner();
        boolean told = servers.expire(kind(), session);
        if (!told) {
            network.isolate();
        }
        eventually(() -> other.exists(sign).isEmpty());
        network.restore();
    }

    /** {@return the result of the future; fails if it takes too long} */
    protected static <T> T get(CompletableFuture<T> future)
            throws ExecutionException, InterruptedException, TimeoutException {
        return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** Checks a condition every few milliseconds, and fails if it is not true in time. */
    protected static void eventually(Callable<Boolean> condition) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!isSo(condition)) {
            if (System.nanoTime() - end > 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("The condition was not true within " + PATIENCE.toSeconds() + " s");
            }
            LockSupport.parkNanos(LOOK_EVERY_NANOS);
        }
    }

    private static boolean isSo(Callable<Boolean> condition) {
        try {
            return condition.call();
        } catch (Exception e) { // code of the test may throw anything
            throw new AssertionError("The condition could not be checked", e);
        }
    }

    /** Waits until a znode has this number of children; a missing znode has none. */
    protected final void awaitChildren(String parent, int count) {
        // One read, because the server may delete an empty container at any moment.
        eventually(() -> other.exists(parent).map(Stat::numChildren).orElse(0) == count);
    }
}
