package io.pinfold.spring;

import io.pinfold.client.Blocking;
import io.pinfold.client.RecipeClient;
import io.pinfold.election.Leadership;
import io.pinfold.evidence.Checklist;
import io.pinfold.internal.shutdown.BoundedWait;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * The elections in which this instance of the application is a candidate, by the names that {@link LeaderOnly} gives
 * them. It is a candidate from the start of the application to its end, and releases its leaderships before other beans
 * stop. Thread-safe.
 */
public final class Leaders implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(Leaders.class);
    /** How long a shutdown lets running methods finish. It is the default of {@code closeAtShutdown()}. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final RecipeClient client;
    private final RecipePaths recipePaths;
    private final Map<String, LeaderCandidate> candidates = new ConcurrentHashMap<>();
    private final LeaderCalls calls = new LeaderCalls();
    private final InstantSource clock;
    private final Duration stopTimeout;
    private volatile boolean running;
    /** Whether a call has begun a campaign before the application started. */
    private volatile boolean campaignsEarly;

    private volatile boolean wasStopped;
    private boolean wasStarted;

    Leaders(RecipeClient client, RecipePaths recipePaths, InstantSource clock, Duration stopTimeout) {
        this.client = client;
        this.recipePaths = recipePaths;
        this.clock = clock;
        this.stopTimeout = stopTimeout;
    }

    /**
     * {@return the leadership of this instance, if it leads now} Its fencing token lets other systems refuse an old leader.
     *
     * <p>Calling this method makes the instance a candidate in the election, so call it only where the leader's work
     * can be done; elsewhere, use a {@link io.pinfold.election.LeaderObserver} with the {@link #path}.
     *
     * @param election the name of the election
     */
    public Optional<Leadership> leadership(String election) {
        return stand(election).leadership();
    }

    /**
     * {@return the path of an election, for a {@link io.pinfold.election.LeaderObserver}}
     *
     * @param election the name of the election
     */
    public String path(String election) {
        return recipePaths.election(election);
    }

    /** {@return the candidate of this instance, for work that the leader does} */
    LeaderCandidate candidate(String election) {
        LeaderCandidate found = stand(election);
        found.hasWork();
        return found;
    }

    /** {@return the candidate of this instance for a call, which needs an answer even while the application is starting} */
    LeaderCandidate campaigning(String election) {
        LeaderCandidate found = candidate(election);
        if (!running && !wasStopped) {
            campaignsEarly = true;
            found.campaign();
            if (wasStopped) {
                found.stop();
            }
        }
        return found;
    }

    /** {@return whether this instance runs beans as a leader, or stands by to run them} */
    boolean hasWorkLeft() {
        return running
                && candidates.values().stream().anyMatch(each -> each.beans().hasWorkLeft());
    }

    /** {@return the candidate of this instance, which campaigns if the application has started} */
    private LeaderCandidate stand(String election) {
        LeaderCandidate found = candidates.computeIfAbsent(
                election, name -> new LeaderCandidate(client, recipePaths.election(name), calls, clock));
        if (running) {
            found.start();
            if (!running) { // stopped meanwhile, perhaps before it was started
                found.stop();
            }
        }
        return found;
    }

    /** Answers whether the work of all leaders is done as far as this instance is concerned. */
    void answer(Checklist checks, String check) {
        checks.good(check); // there may be no candidates
        candidates.values().forEach(each -> each.answer(checks, check));
    }

    RecipePaths recipePaths() {
        return recipePaths;
    }

    /** Called before Spring starts all beans that do not run. */
    void refuseStartOfAllBeans() {
        candidates.values().forEach(each -> each.beans().refuseStart());
    }

    @Override
    public void start() {
        if (!wasStarted) {
            wasStarted = true;
            candidates.values().forEach(each -> each.beans().refuseIfStarted());
        }
        calls.resume();
        running = true;
        candidates.values().forEach(LeaderCandidate::start);
    }

    /** Like {@link #stop()}, and then runs the callback. */
    @Override
    public void stop(Runnable callback) {
        stop();
        callback.run();
    }

    /**
     * Lets running methods finish for up to two seconds, ends all leaderships, and waits for the leader's work. All of that takes
     * at most {@code spring.lifecycle.timeout-per-shutdown-phase}, of which the methods get at most half.
     */
    @Override
    public void stop() {
        wasStopped = true;
        if (!running && !campaignsEarly) {
            return;
        }
        running = false;
        campaignsEarly = false;
        long startNanos = System.nanoTime();
        long graceNanos = Math.min(GRACE.toNanos(), Blocking.toNanos(stopTimeout) / 2);
        var _ = BoundedWait.until(client.runtime()::nanoTime, Blocking::get, calls.drain(), graceNanos);
        candidates.values().forEach(LeaderCandidate::stop);
        for (LeaderCandidate each : candidates.values()) {
            if (!each.awaitStop(stopTimeout.minusNanos(System.nanoTime() - startNanos))) {
                LOG.warn(
                        "leader-works-on reason=its work has not ended within {}; no other instance leads until it does",
                        stopTimeout);
            }
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
