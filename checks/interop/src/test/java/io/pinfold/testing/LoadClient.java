package io.pinfold.testing;

import io.pinfold.BadVersionException;
import io.pinfold.ConnectionLostException;
import io.pinfold.CreateMode;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Created;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A client that continues through all faults of an ensemble. Its own thread changes a register by compare-and-set,
 * reads it after a sync, and creates znodes in bursts, until it is stopped. {@link #stop} throws an error if the client
 * saw an inconsistency.
 */
final class LoadClient {
    static final String REGISTER = "/register";
    static final String FIRST = "first";
    private static final int BATCH = 20;
    private static final int CHANGES = 10;

    private final String name;
    private final PinfoldClient client;
    private final RegisterHistory history;
    private final AtomicInteger progress;
    private final List<String> created = new ArrayList<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final long session;
    private volatile boolean stopping;
    private int lastVersion;
    private int writes;
    private int creates;

    private LoadClient(
            String name,
            String connectString,
            Duration sessionTimeout,
            RegisterHistory history,
            AtomicInteger progress) {
        this.name = name;
        this.history = history;
        this.progress = progress;
        this.client = PinfoldClient.builder(connectString)
                .sessionTimeout(sessionTimeout)
                .build();
        client.create("/live/" + name, null, CreateMode.EPHEMERAL);
        this.session = client.session().id();
    }

    /** Starts a client that records its operations and counts the successful ones. */
    static LoadClient start(
            String name,
            String connectString,
            Duration sessionTimeout,
            RegisterHistory history,
            AtomicInteger progress) {
        LoadClient load = new LoadClient(name, connectString, sessionTimeout, history, progress);
        Thread thread = new Thread(load::run, name);
        thread.setDaemon(true);
        thread.start();
        return load;
    }

    /**
     * Waits for the last calls, and throws an error if the client has failed. The session stays open until
     * {@link #close}.
     */
    void stop() {
        stopping = true;
        end.join();
    }

    void close() {
        client.close();
    }

    String name() {
        return name;
    }

    /** {@return the session that this client opened at the beginning} */
    long session() {
        return session;
    }

    /** {@return whether the client still has the same session} */
    boolean keptItsSession() {
        return client.session().id() == session;
    }

    /** {@return the paths whose creation was acknowledged; read this only after {@link #stop}} */
    List<String> created() {
        return created;
    }

    private void run() {
        try {
            while (!stopping) {
                for (int i = 0; i < CHANGES; i++) {
                    changeRegister();
                }
                createSome();
            }
            end.complete(null);
        } catch (RuntimeException | AssertionError e) {
            end.completeExceptionally(e);
        }
    }

    private void changeRegister() {
        try {
            long began = System.nanoTime();
            client.sync(REGISTER);
            Node node = client.get(REGISTER);
            int version = node.stat().version();
            history.read(began, System.nanoTime(), version, new String(node.data(), StandardCharsets.UTF_8));
            notBefore(version);
            write(version);
            progress.incrementAndGet();
        } catch (ConnectionLostException | OperationTimeoutException e) {
            // these exceptions mean that the call had no effect
        }
    }

    private void write(int expected) {
        String value = name + ":" + writes++;
        long began = System.nanoTime();
        try {
            int version = client.set(REGISTER, value.getBytes(StandardCharsets.UTF_8), expected)
                    .version();
            history.wrote(began, System.nanoTime(), version, value);
            notBefore(version);
        } catch (BadVersionException e) {
            history.refused(began, System.nanoTime(), expected);
        } catch (OutcomeUnknownException e) {
            history.perhapsWrote(began, expected + 1, value);
        }
    }

    /** A session never sees an older state than before, whatever server it is connected to. */
    private void notBefore(int version) {
        if (version < lastVersion) {
            throw new AssertionError(name + " saw version " + version + " after version " + lastVersion);
        }
        lastVersion = version;
    }

    private void createSome() {
        List<CompletableFuture<Created>> underWay = new ArrayList<>();
        for (int i = 0; i < BATCH; i++) {
            String path = "/load/" + name + "-" + creates++;
            underWay.add(client.async()
                    .create(path, path.getBytes(StandardCharsets.UTF_8), CreateOptions.of(CreateMode.PERSISTENT)));
        }
        for (CompletableFuture<Created> each : underWay) {
            try {
                created.add(each.join().path());
                progress.incrementAndGet();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof ConnectionLostException
                        || e.getCause() instanceof OperationTimeoutException
                        || e.getCause() instanceof OutcomeUnknownException)) {
                    throw e;
                }
            }
        }
    }
}
