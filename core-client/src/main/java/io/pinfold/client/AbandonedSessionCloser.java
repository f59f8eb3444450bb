package io.pinfold.client;

import io.pinfold.client.net.ClientEnvironment;
import io.pinfold.client.session.AbandonedSession;
import io.pinfold.client.session.Call.Loss;
import io.pinfold.client.session.ClientSession;
import io.pinfold.client.session.SaslExchange;
import io.pinfold.client.session.ServerAddress;
import io.pinfold.client.session.SessionEvents;
import io.pinfold.client.session.SessionOptions;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a session that the client gave up during an outage, so that the application does not wait behind its own ephemeral znodes. It
 * tries the servers on a connection of its own until one answers, and sends nothing but the request to close. It resumes the session
 * only once, because that restarts the timeout. Confined to the client's loop.
 */
final class AbandonedSessionCloser implements ServerConnector.Driver, SessionEvents {
    private static final Logger LOG = LoggerFactory.getLogger(PinfoldClient.class);

    private final ClientCore client;
    private final ClientEnvironment environment;
    private final AbandonedSession abandoned;
    private final Consumer<AbandonedSessionCloser> onEnd;
    private final @Nullable SaslExchange login;
    private final ClientSession session;
    private ClientEnvironment.Cancellable timer = () -> {};
    private boolean isResumed;

    AbandonedSessionCloser(ClientCore client, AbandonedSession abandoned, Consumer<AbandonedSessionCloser> onEnd) {
        ClientSettings settings = client.settings();
        this.client = client;
        this.environment = client.environment();
        this.abandoned = abandoned;
        this.onEnd = onEnd;
        this.login = settings.login() == null ? null : settings.login().get();
        SessionOptions options = new SessionOptions(
                settings.servers().servers(),
                abandoned.timeoutMillis(),
                settings.maxReplyBytes(),
                environment.randomLong(),
                login,
                false);
        this.session = new ClientSession(options, new ServerConnector(environment, login, this), this);
    }

    void start() {
        session.resume(abandoned.id(), abandoned.password());
        session.refuseCalls();
        wakeAt(abandoned.closableNanos(), () -> {
            session.copyCredentials(client.session());
            session.start(environment.nanoTime());
        });
    }

    /** The client is closed, so the session is left to its timeout. */
    void stop() {
        session.abort();
        endTurn();
    }

    private void wakeAt(long nanos, Runnable task) {
        timer.cancel();
        timer = environment.schedule(nanos - environment.nanoTime(), () -> submit(task));
    }

    @Override
    public ClientSession session() {
        return session;
    }

    @Override
    public void submit(Runnable task) {
        client.submit(() -> {
            if (!session.hasEnded()) {
                task.run();
                endTurn();
            }
        });
    }

    @Override
    public void endTurn() {
        long now = environment.nanoTime();
        if (isResumed) {
            session.close(now, now + TimeUnit.MILLISECONDS.toNanos(abandoned.timeoutMillis()));
        }
        session.flush();
        if (session.hasEnded()) {
            timer.cancel();
        } else {
            wakeAt(session.wakeAtNanos(), () -> session.tick(environment.nanoTime()));
        }
    }

    @Override
    public void failed(RuntimeException bug) {
        client.failed(bug);
    }

    @Override
    public void attached(
            ServerAddress address, long id, byte[] password, int timeoutMillis, boolean isNew, boolean readOnly) {
        isResumed = true;
        LOG.info(
                "closing-former-session client={} session=0x{}",
                client.settings().name(),
                Long.toHexString(id));
    }

    @Override
    public void ended(Loss why, String reason) {
        if (login != null) {
            login.close();
        }
        onEnd.accept(this);
    }

    // The application has been told that this session is over, so nothing else about it is reported.

    @Override
    public void heartbeatSent(long nowNanos) {}

    @Override
    public void heartbeatAnswered(long sentNanos) {}

    @Override
    public void heartbeatUnconfirmed(long sentNanos, boolean isWriteInFlight) {}

    @Override
    public boolean needsProof() {
        return false;
    }

    @Override
    public void bytesReceived(long nowNanos) {}

    @Override
    public void suspended(String reason) {}

    @Override
    public void expired(String reason) {}
}
