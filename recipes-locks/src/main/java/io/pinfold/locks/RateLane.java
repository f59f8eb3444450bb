package io.pinfold.locks;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Node;
import io.pinfold.client.Watcher;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.OwnWrites;
import io.pinfold.locks.RateCallers.Batch;
import io.pinfold.locks.RateCallers.Caller;
import io.pinfold.locks.RateEstimate.LeaderClock;
import io.pinfold.locks.format.RateLog;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Serves the callers of one client for one name and one limit of a rate limiter. One write asks for all callers that fit.
 *
 * <p>The limit depends only on {@link #write}: it replaces the version of the log that it has read, and its callers get
 * their permits only if {@link RateLog} grants the request. Everything else decides when to write.
 *
 * <p>The fastest client would win every compare-and-set. A client that loses one therefore draws a ticket, which is a
 * version of the name's znode, and writes after the previous ticket. A write without a ticket fails while a ticket waits.
 *
 * <p>Confined to its executor, except for {@link #isHopeless}, {@link #refusal} and the accessors. Times are milliseconds of the
 * client's monotonic clock.
 */
final class RateLane {
    /** How long a lane outlives its last request, and trusts its estimate of the leader's time. */
    private static final long MAX_IDLE_MILLIS = Duration.ofMinutes(1).toMillis();
    /**
     * A ticket is skipped if the log stalls for this time. A turn takes one round trip, or two if the client has to wait for
     * earlier tickets and must read again, so this is enough for round trips of 250 ms.
     */
    private static final Duration TURN_TIMEOUT = Duration.ofMillis(600);
    /** The longest time for which a client leaves scarce permits to others. */
    private static final long MAX_JITTER_MILLIS = 100;
    /** The time that a write for a caller near its cutoff may lose to the writes of other clients. */
    private static final long CONFLICT_MARGIN_MILLIS = 100;
    /** The refusals which show that another client has deleted or created the name meanwhile. */
    private static final Set<ErrorCode> REPLACED =
            Set.of(ErrorCode.NO_NODE, ErrorCode.NODE_EXISTS, ErrorCode.NOT_EMPTY);

    /**
     * What the lanes of a client share.
     *
     * @param recheck asks the sources of a lane's callers whether their limits were raised
     * @param removal forgets a lane that has ended
     */
    record Context(
            ClientRuntime runtime,
            Executor executor,
            Attempts.Scheduler timers,
            AsyncClient async,
            RateLogFinder finder,
            RandomGenerator random,
            Consumer<RateLane> recheck,
            Consumer<RateLane> removal) {}

    private final Context context;
    private final RateName name;
    private final RateCallers callers;
    /** The requests of the present round, or the timer of the next one. */
    private final Attempts attempts;
    /** The timer and the request of {@link #maintain}. Calls do not restart the timer, which would be expensive. */
    private final Attempts maintenance;

    private volatile @Nullable RateEstimate estimate;
    /**
     * Whether a caller has found too few permits in the estimate. Only then does the jitter apply, because it would otherwise
     * refuse callers that stay within their limit.
     */
    private volatile boolean isScarce;
    /** The limit of all waiting callers. None of them asks for more. */
    private volatile int limit;
    /** Whether a round of requests is under way, which ends with {@link #finishRound}. */
    private boolean isInRound;
    /** Whether this client has made the last two writes, as far as it knows. It then writes without a read. */
    private boolean isOnlyWriter;

    private long lastRoundEnd;
    private long lastWriteMillis;

    RateLane(Context context, RateName name) {
        this.context = context;
        this.name = name;
        this.callers = new RateCallers(permits -> refusal(permits, limit));
        this.attempts = new Attempts(context.timers());
        this.maintenance = new Attempts(context.timers());
        this.lastRoundEnd = now();
        maintain();
    }

    RateName name() {
        return name;
    }

    int limit() {
        return limit;
    }

    RateCallers callers() {
        return callers;
    }

    /** {@return whether permits that do not exceed the limit cannot be free in time} */
    boolean isHopeless(int permits, int callersLimit, long timeoutMillis) {
        return millisUntilWrite(permits, callersLimit) > timeoutMillis;
    }

    RateDecision refusal(int permits, int callersLimit) {
        if (permits > callersLimit) {
            return RateDecision.refused(name.period());
        }
        RateEstimate last = estimate;
        return RateDecision.refused(last == null ? 0 : last.minMillisUntilFree(permits, callersLimit, now()));
    }

    /** Changes the limit of all waiting callers. */
    void setLimit(int latest) {
        if (latest != limit) {
            limit = latest;
            callers.all().stream().filter(caller -> caller.permits() > latest).forEach(callers::refuse);
            plan();
        }
    }

    void add(Caller caller) {
        if (caller.permits() > limit) {
            callers.refuse(caller);
            return;
        }
        Caller first = callers.first();
        callers.add(caller);
        long wait = first == null || isInRound ? 0 : millisUntilWrite(first.permits(), limit);
        if (wait > 0) {
            delay(caller, wait); // the lane sleeps, and a new plan would cost a look at each caller
        } else {
            plan();
        }
    }

    /** A caller that leaves may have been in the way of a smaller request. */
    void withdraw(Caller caller) {
        callers.remove(caller);
        Caller first = callers.first();
        if (first == null || first.permits() < caller.permits()) {
            plan();
        }
    }

    /** Moves the callers whose limit has changed to the lane for their new limit. */
    void handOver(RateLimit.Source source, RateLane successor) {
        if (callers.hasAnyOf(source)) {
            callers.removeAllOf(source).forEach(successor::add);
            plan();
        }
    }

    void end(Throwable cause) {
        close();
        callers.all().forEach(caller -> caller.result().fail(cause));
    }

    /** Refuses the callers whose permits cannot be free in time. Then it begins a round, or sleeps until they are free. */
    private void plan() {
        if (isInRound) {
            return;
        }
        attempts.cancel();
        for (Caller first = callers.first(); first != null; first = callers.first()) {
            long wait = millisUntilWrite(first.permits(), limit);
            if (wait == 0) {
                beginRound();
                return;
            }
            if (delay(first, wait)) {
                callers.all().forEach(caller -> delay(caller, wait));
                attempts.later(Duration.ofMillis(wait), this::plan);
                return;
            }
        }
    }

    private boolean delay(Caller caller, long wait) {
        long writeAt = now() + wait;
        return callers.delay(caller, writeAt, writeAt + 2 * lastWriteMillis + CONFLICT_MARGIN_MILLIS);
    }

    private long millisUntilWrite(int permits, int callersLimit) {
        RateEstimate last = estimate;
        return last == null ? 0 : millisUntilWrite(last, permits, callersLimit, now());
    }

    private long millisUntilWrite(RateEstimate last, int permits, int callersLimit, long now) {
        if (!isScarce) {
            if (last.millisUntilFree(permits, callersLimit, now) == 0) {
                return 0;
            }
            isScarce = true;
        }
        return last.millisUntilFree(permits, callersLimit, now - last.jitter());
    }

    private void beginRound() {
        isInRound = true;
        RateEstimate last = estimate;
        // Only its own writes correct a client's estimate. If that is late, the client loses every race and never
        // writes.
        if (last == null || last.clock() == null || now() - last.clock().sentAt() > MAX_IDLE_MILLIS) {
            estimate = null;
            readAndWrite();
        } else if (isOnlyWriter) {
            write(last, null, this::readAndWrite); // no race was lost, and a ticket would slow down all others
        } else {
            readAndWrite();
        }
    }

    private void readAndWrite() {
        RateEstimate before = estimate;
        read(null, last -> {
            isOnlyWriter = before == null ? last.version() == 0 : last.version() == before.version();
            write(last, null, () -> drawTicket(last));
        });
    }

    private void read(@Nullable Watcher watcher, Consumer<RateEstimate> next) {
        RateEstimate last = estimate;
        var path = last == null ? context.finder().findOrCreate(name) : completedFuture(last.path());
        then(
                path.thenCompose(found -> context.async().get(found, watcher)),
                node -> next.accept(last != null && isUnchanged(last, node) ? last : learnFromRead(last, node)));
    }

    private static boolean isUnchanged(RateEstimate last, Node node) {
        return last.version() == node.version()
                && last.log().time() == node.stat().mtime();
    }

    private RateEstimate learnFromRead(@Nullable RateEstimate last, Node node) {
        LeaderClock clock = last == null || last.clock() == null
                ? null
                : last.clock().notBefore(node.stat().mtime(), now());
        return learn(node.path(), node.data(), node.stat(), clock);
    }

    private RateEstimate learn(String path, byte @Nullable [] data, Stat stat, @Nullable LeaderClock clock) {
        long jitter = context.random().nextLong(1 + Math.min(name.period() / RateLog.SLOTS, MAX_JITTER_MILLIS));
        RateLog log = RateLog.read(path, data, stat.mtime(), name.period());
        RateEstimate learned = new RateEstimate(path, stat.version(), log, clock, jitter);
        estimate = learned;
        isScarce = false;
        return learned;
    }

    private void write(RateEstimate last, @Nullable Integer ticket, Runnable onConflict) {
        attempts.cancel();
        long sentAt = now();
        Batch batch = callers.nextBatch(limit, permits -> millisUntilWrite(last, permits, limit, sentAt) == 0);
        if (batch.permits() == 0 && ticket == null) { // the holder of a ticket writes anyway, to pass the turn on
            finishRound();
            return;
        }
        int served = ticket == null ? last.log().servedTicket() : ticket;
        byte[] data = last.log().request(batch.permits(), limit, served);
        Op noTicketWaits = ticket == null ? Op.check(name.path(), served) : Op.check(name.path());
        var reply = context.async().multi(List.of(Op.set(last.path(), data, last.version()), noTicketWaits));
        then(Failures.ifRefused(reply, ErrorCode.BAD_VERSION, List.of()), results -> {
            if (results.isEmpty()) {
                isOnlyWriter = false;
                onConflict.run();
                return;
            }
            Stat stat = ((OpResult.DataSet) results.getFirst()).stat();
            lastWriteMillis = now() - sentAt;
            attempts.succeeded();
            LeaderClock clock = new LeaderClock(sentAt, stat.mtime() - sentAt);
            RateLog log = learn(last.path(), data, stat, clock).log();
            if (log.isGranted() && batch.permits() > 0) {
                callers.grant(batch, log.limit() - log.used());
                // If a write takes longer than permits need to become free, the lane never sleeps.
                batch.passedOver().stream().filter(callers::contains).forEach(caller -> delay(caller, 1));
            }
            // Callers that have come back meanwhile are queued in the executor, and should join the next write.
            context.executor().execute(this::finishRound);
        });
    }

    /** The ticket stops the other writers, so the read travels with it, and they wait for only one round trip. */
    private void drawTicket(RateEstimate before) {
        attempts.cancel();
        CompletableFuture<Stat> drawn = context.async().set(name.path(), null);
        CompletableFuture<Void> changed = new CompletableFuture<>();
        read(
                _ -> changed.complete(null),
                last -> then(drawn, stat -> {
                    int ticket = stat.version();
                    if (ticket - before.log().servedTicket() > 0) {
                        takeTurn(ticket, last, changed);
                    } else { // a restore has begun the versions again, and the log must follow them
                        write(before, ticket, () -> awaitTurn(ticket));
                    }
                }));
    }

    private void awaitTurn(int ticket) {
        attempts.cancel();
        CompletableFuture<Void> changed = new CompletableFuture<>();
        read(_ -> changed.complete(null), last -> takeTurn(ticket, last, changed));
    }

    private void takeTurn(int ticket, RateEstimate last, CompletableFuture<Void> changed) {
        Runnable inTurn = () -> write(last, ticket, () -> awaitTurn(ticket));
        int position = ticket - last.log().servedTicket();
        if (position < 1) { // the ticket was skipped, and is void
            write(last, null, () -> drawTicket(last));
        } else if (position == 1) {
            inTurn.run();
        } else {
            attempts.later(TURN_TIMEOUT, inTurn);
            then(changed, _ -> awaitTurn(ticket));
        }
    }

    private void finishRound() {
        isInRound = false;
        lastRoundEnd = now();
        plan();
    }

    /** Continues the round after a request. A write with an unknown outcome grants nothing, and its callers ask again. */
    private <T> void then(CompletableFuture<T> request, Consumer<T> next) {
        var _ = attempts.await(request).thenAccept(next).exceptionally(failure -> {
            PinfoldException cause = Failures.causeOf(failure);
            if (FailureKind.of(cause).isOutage() || REPLACED.contains(cause.code())) {
                estimate = null;
                attempts.retrySoon(this::finishRound);
            } else {
                end(
                        Failures.innermost(failure) instanceof PinfoldException
                                ? OwnWrites.reported(cause)
                                : Failures.innermost(failure));
            }
            return null;
        });
    }

    /**
     * Removes an idle lane. If all workers of a process wait, no call brings a raised limit, and no write finds that the name
     * was deleted, so a lane with callers looks for both.
     */
    private void maintain() {
        boolean hasCallers = callers.first() != null;
        long idle = isInRound || hasCallers ? 0 : now() - lastRoundEnd;
        if (idle >= MAX_IDLE_MILLIS) {
            close();
            return;
        }
        maintenance.cancel();
        maintenance.later(Duration.ofMillis(MAX_IDLE_MILLIS - idle), this::maintain);
        if (hasCallers) {
            context.recheck().accept(this);
            startOverIfDeleted();
        }
    }

    /** This is not a round, because a failure must leave the estimate with which the lane refuses callers in an outage. */
    private void startOverIfDeleted() {
        RateEstimate last = estimate;
        if (last != null && !isInRound) {
            var _ = maintenance.await(context.async().exists(last.path())).thenAccept(log -> {
                if (log.isEmpty() && !isInRound) {
                    estimate = null;
                    plan();
                }
            });
        }
    }

    private void close() {
        attempts.close();
        maintenance.close();
        context.removal().accept(this);
    }

    private long now() {
        return NANOSECONDS.toMillis(context.runtime().nanoTime());
    }
}
