package io.pinfold.locks;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.pinfold.ZnodePath;
import io.pinfold.client.Blocking;
import io.pinfold.client.RecipeClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * A limit of permits for each period, which processes on a network share.
 *
 * <pre>{@code
 * DistributedRateLimiter partner = DistributedRateLimiter.at(client, "/limits/partner", 100, Duration.ofSeconds(1));
 * partner.acquire();
 * }</pre>
 *
 * <p><b>Guarantee.</b> The servers decide on each permit during its call. By the leader's clock, no interval of the
 * period's length contains more granted permits than the limit. Faults can cost permits, but add none. A delayed reply
 * or a paused process can bring a permit to its caller later than that. No client's wall clock is read.
 *
 * <p><b>Precision.</b> Limits up to 33 are exact. With a larger one, up to a tenth of the permits can count for too long,
 * so a caller within 90 % of its limit is never refused. A client that was short of permits leaves newly freed ones to
 * other clients for up to 100 ms.
 *
 * <p><b>Order.</b> The callers of one client, name and limit are served in order, and share their requests. Limiters
 * on the same path count each other's permits, but each call is judged by the limit of its own limiter. A permit is never
 * returned: it is lost if its caller is interrupted, or its future cancelled, while the servers decide.
 *
 * <p><b>Failures.</b> A call fails with {@link IllegalStateException} if the name's znode has other data or a newer
 * format, and with a {@link io.pinfold.PinfoldException} if the client is closed or a server refuses the write, for
 * example at its data limit. The asynchronous forms throw only for bad arguments and for the function of the limits.
 *
 * <p><b>Idle names.</b> A client forgets a name a minute after its last request. A new name starts a sweep of the idle ones,
 * once in each minute or in each quarter of the period, whichever is longer.
 *
 * <p>Immutable and thread-safe. The object is cheap, and needs no closing. New znodes get the client's ACL.
 *
 * @since 3.0.0
 */
public final class DistributedRateLimiter {
    /**
     * The lane ends a short wait, and a caller waits longer than this for a server in any case. A timeout of zero in the
     * caller's own thread would only cost an exception in each call.
     */
    private static final Duration MIN_WAIT = Duration.ofMillis(250);

    private final RateLanes lanes;
    private final RateName name;
    private final RateLimit.Source limits;

    private DistributedRateLimiter(RateLanes lanes, RateName name, RateLimit.Source limits) {
        this.lanes = lanes;
        this.name = name;
        this.limits = limits;
    }

    /**
     * {@return a limiter with the same limit for each name}
     *
     * @param client the client
     * @param path the znode of the limiter; created with its parents if it is missing
     * @param limit the number of permits in a period, at least 0
     * @param period whole milliseconds, at most a century; limiters with different periods share no permits
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static DistributedRateLimiter at(RecipeClient client, String path, int limit, Duration period) {
        if (limit < 0) {
            throw new IllegalArgumentException("The limit of " + path + " must not be negative, but is " + limit);
        }
        return create(client, path, new RateLimit.Fixed(limit), period);
    }

    /**
     * {@return a limiter whose limit depends on the name, and may change}
     *
     * @param client the client
     * @param path the znode of the limiter; created with its parents if it is missing
     * @param limits returns the limit of a name, at least 0. It is asked once in each call, in the caller's thread, and
     *     its latest answer also applies to this function's waiting callers of that name. While callers wait, it is also
     *     asked once a minute on the client's callback executor; then a lower answer or an exception is ignored
     * @param period whole milliseconds, at most a century; limiters with different periods share no permits
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static DistributedRateLimiter at(
            RecipeClient client, String path, ToIntFunction<String> limits, Duration period) {
        return create(client, path, new RateLimit.Computed(requireNonNull(limits, "limits")), period);
    }

    private static DistributedRateLimiter create(
            RecipeClient client, String path, RateLimit.Source limits, Duration period) {
        requireNonNull(client, () -> "The client for " + path + " is null");
        long millis = toMillis(requireNonNull(period, "period"));
        if (millis < 1 || !period.equals(Duration.ofMillis(millis))) {
            throw new IllegalArgumentException("The period of " + path
                    + " must be a whole number of milliseconds, from 1 ms to a century, but is " + period);
        }
        return new DistributedRateLimiter(RateLanes.of(client), RateName.empty(ZnodePath.check(path), millis), limits);
    }

    /**
     * {@return the limiter for a name, which has permits of its own} Names do not nest, so the result is the same for all
     * names of this limiter.
     *
     * @param name any text; the limiter that {@code at} returns has the empty name
     */
    public DistributedRateLimiter named(String name) {
        return new DistributedRateLimiter(lanes, this.name.sibling(requireNonNull(name, "name")), limits);
    }

    /** {@return the path of the limiter's znode} */
    public String path() {
        return name.limiter();
    }

    /**
     * Waits for a permit, also through outages.
     *
     * @throws IllegalArgumentException if the limit is 0, or is lowered to 0 during the wait
     * @throws InterruptedException if the thread is interrupted
     */
    public void acquire() throws InterruptedException {
        acquire(1);
    }

    /**
     * Waits for several permits, also through outages. They are granted together.
     *
     * @param permits at least 1
     * @throws IllegalArgumentException if that exceeds the limit, or if the limit is lowered below it during the wait
     * @throws InterruptedException if the thread is interrupted
     */
    public void acquire(int permits) throws InterruptedException {
        RateLimit limit = limitFor(permits);
        Blocking.failIfInterrupted();
        requireGrant(lanes.ask(name, permits, limit, RateCallers.FOREVER).await(), permits);
    }

    /**
     * {@return whether a permit was free}
     *
     * @throws io.pinfold.ConnectionLostException if no server answered
     * @throws InterruptedException if the thread is interrupted
     */
    public boolean tryAcquire() throws InterruptedException {
        return decide().isGranted();
    }

    /**
     * {@return whether a permit was granted in time}
     *
     * @param timeout as for {@link #tryAcquire(int, Duration)}
     * @throws io.pinfold.ConnectionLostException if no server answered
     * @throws InterruptedException if the thread is interrupted
     */
    public boolean tryAcquire(Duration timeout) throws InterruptedException {
        return tryAcquire(1, timeout);
    }

    /**
     * {@return whether all permits were granted in time} The result is false as soon as they cannot be free in time, and
     * if they exceed the limit.
     *
     * @param permits at least 1
     * @param timeout how long to wait for the permits; as for locks, it does not limit the wait for a server's answer
     * @throws io.pinfold.ConnectionLostException if no server answered
     * @throws InterruptedException if the thread is interrupted
     */
    public boolean tryAcquire(int permits, Duration timeout) throws InterruptedException {
        return decide(permits, timeout).isGranted();
    }

    /**
     * Takes a permit like {@link #tryAcquire()}, and tells a refused caller how long to wait.
     *
     * @return the decision
     * @throws io.pinfold.ConnectionLostException if no server answered
     * @throws InterruptedException if the thread is interrupted
     */
    public RateDecision decide() throws InterruptedException {
        return decide(1, Duration.ZERO);
    }

    /**
     * Takes permits like {@link #tryAcquire(int, Duration)}, and tells a refused caller how long to wait. That costs no
     * further request.
     *
     * @param permits at least 1
     * @param timeout how long to wait for the permits
     * @return the decision
     * @throws io.pinfold.ConnectionLostException if no server answered
     * @throws InterruptedException if the thread is interrupted
     */
    public RateDecision decide(int permits, Duration timeout) throws InterruptedException {
        long millis = toMillis(requireNonNull(timeout, "timeout"));
        RateLimit limit = limitFor(permits);
        Blocking.failIfInterrupted();
        return decisionOf(
                lanes.isHopeless(name, permits, limit, millis)
                        ? Optional.empty()
                        : lanes.ask(name, permits, limit, millis)
                                .await(timeout.compareTo(MIN_WAIT) < 0 ? MIN_WAIT : timeout),
                permits,
                limit);
    }

    /** {@return a future that completes like {@link #acquire()}} Cancelling it withdraws the request. */
    public CompletableFuture<Void> acquireAsync() {
        return acquireAsync(1);
    }

    /**
     * {@return a future that completes like {@link #acquire(int)}} Cancelling it withdraws the request.
     *
     * @param permits at least 1
     */
    public CompletableFuture<Void> acquireAsync(int permits) {
        return lanes.ask(name, permits, limitFor(permits), RateCallers.FOREVER).toFuture(grant -> {
            requireGrant(grant, permits);
            return null;
        });
    }

    /**
     * {@return a future of the result of {@link #tryAcquire(Duration)}} Cancelling it withdraws the request.
     *
     * @param timeout how long to wait for a permit
     */
    public CompletableFuture<Boolean> tryAcquireAsync(Duration timeout) {
        return tryAcquireAsync(1, timeout);
    }

    /**
     * {@return a future of the result of {@link #tryAcquire(int, Duration)}} Cancelling it withdraws the request.
     *
     * @param permits at least 1
     * @param timeout how long to wait for the permits
     */
    public CompletableFuture<Boolean> tryAcquireAsync(int permits, Duration timeout) {
        return decideAsync(permits, timeout, RateDecision::isGranted);
    }

    /**
     * {@return a future of the result of {@link #decide(int, Duration)}} Cancelling it withdraws the request.
     *
     * @param permits at least 1
     * @param timeout how long to wait for the permits
     */
    public CompletableFuture<RateDecision> decideAsync(int permits, Duration timeout) {
        return decideAsync(permits, timeout, Function.identity());
    }

    /** The result is not a dependent stage, whose cancellation would leave the request in place. */
    private <T> CompletableFuture<T> decideAsync(int permits, Duration timeout, Function<RateDecision, T> result) {
        long millis = toMillis(requireNonNull(timeout, "timeout"));
        RateLimit limit = limitFor(permits);
        Function<Optional<RateDecision>, T> map = answer -> result.apply(decisionOf(answer, permits, limit));
        return lanes.isHopeless(name, permits, limit, millis)
                ? completedFuture(map.apply(Optional.empty()))
                : lanes.ask(name, permits, limit, millis).within(timeout).toFuture(map);
    }

    @Override
    public String toString() {
        return "DistributedRateLimiter[" + name.path() + ']';
    }

    private RateLimit limitFor(int permits) {
        if (permits < 1) {
            throw new IllegalArgumentException(
                    "The number of permits of " + path() + " must be at least 1, not " + permits);
        }
        int limit = limits.limitOf(name.text());
        if (limit < 0) {
            throw new IllegalArgumentException(
                    "The limit of " + name.path() + " must not be negative, but is " + limit);
        }
        return new RateLimit(limits, limit);
    }

    /** A wait has no answer if the lane was not asked, or if the caller's own timer has ended it. */
    private RateDecision decisionOf(Optional<RateDecision> answer, int permits, RateLimit limit) {
        return answer.orElseGet(() -> lanes.refusal(name, permits, limit));
    }

    private void requireGrant(Optional<RateDecision> answer, int permits) {
        if (!answer.orElseThrow().isGranted()) {
            throw new IllegalArgumentException("A request for " + permits + (permits == 1 ? " permit" : " permits")
                    + " exceeds the limit of the rate limiter " + name.path() + ", so it can never be granted");
        }
    }

    private static long toMillis(Duration duration) {
        return NANOSECONDS.toMillis(Blocking.toNanos(duration));
    }
}
