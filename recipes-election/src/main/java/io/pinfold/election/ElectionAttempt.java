package io.pinfold.election;

import static java.util.Objects.requireNonNull;

import io.pinfold.NoAuthException;
import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.client.ClientRuntime.Cancellable;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.SessionState;
import io.pinfold.client.Subscription;
import io.pinfold.framework.Contention;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.framework.PlaceTerms;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.ClosedClient;
import io.pinfold.internal.Timers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One campaign, which may queue several times: a candidate leaves the queue while it is not healthy, and goes to the
 * end when the leader wants another successor. It also stays out of the queue while it waits for Curator's selectors.
 *
 * <p>Confined to {@code executor}, except for {@code pending}.
 */
final class ElectionAttempt {
    /** A candidate that watched the last selector instead would lead in the moment in which that one queues again. */
    private static final Duration SELECTOR_POLL_INTERVAL = Duration.ofSeconds(5);

    /** One place in the queue. Thread-safe. */
    private static final class Attempt {
        private final SelectorsFirst ranking = new SelectorsFirst();
        private volatile boolean left;
        private @Nullable Contention contention;
    }

    private final RecipeClient client;
    private final ElectionSettings settings;
    private final Consumer<ElectionState> onState;
    private final Consumer<PinfoldException> onRefused;
    private final SerialExecutor executor;
    private final PendingAcquire<Lease> pending;
    /** Completes when a server has accepted the candidate. */
    private final CompletableFuture<Void> entered = new CompletableFuture<>();
    /** Completes when a server has answered that other candidates come first. */
    private final CompletableFuture<Void> standby = new CompletableFuture<>();
    /** Completes when the znodes of a withdrawn campaign are deleted. */
    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    private @Nullable Attempt attempt;
    private boolean leaving;
    private boolean unhealthy;
    private Cancellable selectorPoll = () -> {};
    private Subscription gate = () -> {};
    private Subscription sessions = () -> {};

    /**
     * Creates a campaign that has not started.
     *
     * @param onState called with the state, campaigning or unhealthy; must be fast, because it runs between the
     *     campaign's own steps
     * @param onRefused called likewise when a server refuses the candidate for the moment, for example because its disk is
     *     full
     */
    ElectionAttempt(
            RecipeClient client,
            ElectionSettings settings,
            Consumer<ElectionState> onState,
            Consumer<PinfoldException> onRefused) {
        this.client = client;
        this.settings = settings;
        this.onState = onState;
        this.onRefused = onRefused;
        this.executor = new SerialExecutor(client.runtime().callbackExecutor());
        this.pending = new PendingAcquire<>(client, settings.path(), Lease::close, () -> {});
        pending.result().whenComplete((lease, failure) -> executor.execute(this::cleanUp));
    }

    /** {@return this campaign, which has started} */
    ElectionAttempt start() {
        executor.executeInline(this::begin);
        return this;
    }

    /** {@return the wait for the leadership} */
    PendingAcquire<Lease> pending() {
        return pending;
    }

    /** {@return a future that completes when a server has accepted the candidate} */
    CompletableFuture<Void> entered() {
        return entered;
    }

    /** {@return a future that completes when a server has answered that other candidates come first} */
    CompletableFuture<Void> standby() {
        return standby;
    }

    /** {@return a future that completes when all znodes of the campaign and of its lease are deleted} */
    CompletableFuture<Void> gone() {
        return gone;
    }

    private void begin() {
        sessions = client.addSessionListener((session, state) -> endWithClient(), executor);
        endWithClient();
        if (settings.startDelay().isZero()) {
            open();
        } else {
            pending.queued(); // the start delay
            Cancellable late = Timers.schedule(client.runtime(), settings.startDelay(), executor, this::open);
            pending.result().whenComplete((lease, failure) -> late.cancel());
        }
    }

    /** Outside the queue nothing else tells that the client was closed. */
    private void endWithClient() {
        if (client.session().state() == SessionState.CLOSED) {
            pending.fail(ClosedClient.failure(client.session(), settings.path()));
        }
    }

    private void open() {
        if (pending.isDone()) {
            return; // it was withdrawn during the start delay
        }
        if (settings.health() == null) {
            enter();
        } else {
            gate = HealthMonitor.watch(
                    client.runtime(), settings, healthy -> executor.execute(() -> onHealth(healthy)));
            Timers.schedule(client.runtime(), settings.healthInterval(), executor, this::onSlowCheck);
        }
    }

    /** The caller's timeout must not wait for a check that hangs. */
    private void onSlowCheck() {
        if (attempt == null) {
            pending.queued();
        }
    }

    private void enter() {
        if (pending.isDone() || attempt != null || leaving || unhealthy) {
            return;
        }
        onState.accept(ElectionState.CAMPAIGNING);
        Attempt begun = new Attempt();
        attempt = begun;
        PlaceTerms terms = settings.options().withOnPredecessorRead(data -> {
            if (!standsByForSelector(begun)) {
                executor.execute(() -> onPredecessor(begun, data));
            }
        });
        Contention contention =
                Contention.enter(client, settings.selectorCheck() == null ? terms : terms.withRanking(begun.ranking));
        begun.contention = contention;
        contention.onRefused(cause -> {
            pending.delayed(cause);
            onRefused.accept(cause);
        });
        contention.onQueued(this::onQueued);
        contention.result().whenComplete((lease, failure) -> onAnswer(begun, lease, failure));
    }

    private void onQueued() {
        entered.complete(null);
        standby.complete(null);
        pending.queued();
    }

    private void onAnswer(Attempt answered, @Nullable Optional<Lease> lease, @Nullable Throwable failure) {
        if (lease != null) {
            entered.complete(null);
            pending.grant(lease.orElseThrow());
        } else if (!answered.left && failure != null) {
            boolean isHidden = Failures.innermost(failure) instanceof NoAuthException;
            if (!isHidden || !standsByForSelector(answered)) {
                pending.fail(failure);
            }
        }
    }

    /** {@return whether the predecessor that has just been read is a selector} If so, the candidate leaves the queue. */
    private boolean standsByForSelector(Attempt waiting) {
        Optional<String> selector = waiting.ranking.selector();
        selector.ifPresent(name -> executor.execute(() -> {
            requireNonNull(settings.selectorCheck()).warnOnce(settings.path());
            onQueued();
            if (waiting == attempt) {
                leave(() -> enterWhenGone(ZnodePath.child(settings.path(), name)));
            }
        }));
        return selector.isPresent();
    }

    /** Polls with a read, because observers take even a short-lived znode of this candidate for that of the leader. */
    private void enterWhenGone(String selector) {
        if (pending.isDone() || attempt != null) {
            return;
        }
        selectorPoll.cancel();
        selectorPoll = Timers.schedule(client.runtime(), SELECTOR_POLL_INTERVAL, executor, () -> {
            var _ = client.async(executor).exists(selector, null).whenComplete((stat, _) -> {
                if (stat != null && stat.isPresent()) {
                    enterWhenGone(selector);
                } else {
                    enter();
                }
            });
        });
    }

    private void onPredecessor(Attempt waiting, byte[] data) {
        String successor = CandidateData.of(data).successor();
        if (waiting == attempt && !successor.isEmpty() && !successor.equals(settings.candidate())) {
            leave(this::enter); // the leader has chosen another successor
        }
    }

    private void onHealth(boolean healthy) {
        unhealthy = !healthy;
        if (healthy) {
            enter();
        } else if (!pending.isDone()) {
            onState.accept(ElectionState.UNHEALTHY);
            pending.queued();
            leave(this::enter);
        }
    }

    /** Leaves the queue, and runs the next step when the old znode is deleted. */
    private void leave(Runnable next) {
        Attempt over = attempt;
        if (over == null || over.contention == null || pending.isDone()) {
            return;
        }
        attempt = null;
        leaving = true;
        over.left = true;
        over.contention.withdraw();
        over.contention
                .deleted()
                .thenRun(() -> executor.execute(() -> {
                    leaving = false;
                    if (pending.isDone()) {
                        gone.complete(null);
                    } else {
                        next.run();
                    }
                }));
    }

    private void cleanUp() {
        selectorPoll.cancel();
        gate.close();
        sessions.close();
        if (attempt != null && attempt.contention != null) {
            attempt.left = true;
            attempt.contention.withdraw(); // has no effect after the grant of the lease
            attempt.contention.deleted().thenRun(() -> gone.complete(null));
        } else if (!leaving) {
            gone.complete(null);
        }
    }
}
