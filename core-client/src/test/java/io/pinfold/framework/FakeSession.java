package io.pinfold.framework;

import io.pinfold.PinfoldException;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.internal.core.SessionInternals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A session that the test keeps alive. Confined to one thread. */
final class FakeSession implements Session, SessionInternals {
    static final Duration LIFE = Duration.ofSeconds(9);

    private final VirtualTime time;
    private final long id;
    private long provenAt;
    SessionState state = SessionState.CONNECTED;
    /** Whether the wall clock has jumped since the last answer. */
    boolean inDoubt;

    /** Whether a lease must wait for a write that confirms the session. */
    boolean lacksProof;

    Duration life = LIFE;
    final List<Runnable> clockStepListeners = new ArrayList<>();

    FakeSession(VirtualTime time, long id) {
        this.time = time;
        this.id = id;
        prove();
    }

    @Override
    public boolean prepareLease() {
        return !lacksProof;
    }

    @Override
    public boolean isOpening() {
        return false;
    }

    @Override
    public String withPause(String reason) {
        return reason;
    }

    @Override
    public Optional<PinfoldException> stopFailure(String path) {
        return Optional.empty();
    }

    @Override
    public byte[] passwordForClosing() {
        throw new UnsupportedOperationException();
    }

    /** Simulates an answer of the server at this moment. */
    void prove() {
        provenAt = time.nanoTime();
    }

    /** Simulates a step of the wall clock that the session notices, or the answer that ends the doubt. */
    void reportDoubt(boolean doubt) {
        inDoubt = doubt;
        List.copyOf(clockStepListeners).forEach(Runnable::run);
        time.settle();
    }

    @Override
    public void addClockStepListener(Runnable listener) {
        clockStepListeners.add(listener);
    }

    @Override
    public void removeClockStepListener(Runnable listener) {
        clockStepListeners.remove(listener);
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public Duration timeout() {
        return Duration.ofSeconds(10);
    }

    @Override
    public SessionState state() {
        return state;
    }

    @Override
    public Duration stateAge() {
        return Duration.ZERO;
    }

    @Override
    public Duration silence() {
        return Duration.ofNanos(time.nanoTime() - provenAt);
    }

    @Override
    public boolean isInDoubt() {
        return inDoubt;
    }

    @Override
    public Duration remaining() {
        if (state == SessionState.EXPIRED || state == SessionState.CLOSED || inDoubt) {
            return Duration.ZERO;
        }
        long left = provenAt + life.toNanos() - time.nanoTime();
        return left <= 0 ? Duration.ZERO : Duration.ofNanos(left);
    }
}
