package io.pinfold.election;

import io.pinfold.client.RecipeClient;
import io.pinfold.framework.ForwardingLease;
import io.pinfold.framework.SharedFuture;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.mistakes.LeaseTracker;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A leadership to which only the application refers, so that the garbage collector finds out if it is forgotten. Thread-safe. */
final class TrackedLeadership extends ForwardingLease implements Leadership {
    private final Leadership leadership;
    private final LeaseTracker.Entry entry;

    /** To be called by the thread that campaigned. */
    TrackedLeadership(Leadership leadership, RecipeClient client, String path) {
        super(leadership);
        LeaseTracker tracker = LeaseRunner.shutdown(client.runtime()).tracker();
        LeaseTracker.Entry tracked = tracker.held(this, path, tracker.caller());
        this.leadership = leadership;
        this.entry = tracked;
        SharedFuture.beforeCallers(leadership.ended(), end -> tracked.end()); // must not refer to this object
    }

    @Override
    public void close() {
        entry.end();
        Reference.reachabilityFence(this);
        leadership.close();
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        close();
        return leadership.closeAsync();
    }

    @Override
    public String candidate() {
        return leadership.candidate();
    }

    @Override
    public String metadata() {
        return leadership.metadata();
    }

    @Override
    public CompletableFuture<TermEnd> ended() {
        return leadership.ended();
    }

    @Override
    public void proclaim(String metadata) {
        leadership.proclaim(metadata);
    }

    @Override
    public CompletableFuture<Void> proclaimAsync(String metadata) {
        return leadership.proclaimAsync(metadata);
    }

    @Override
    public boolean transferTo(String candidate, Duration timeout) throws InterruptedException {
        return leadership.transferTo(candidate, timeout);
    }

    @Override
    public CompletableFuture<Boolean> transferToAsync(String candidate, Duration timeout) {
        return leadership.transferToAsync(candidate, timeout);
    }
}
