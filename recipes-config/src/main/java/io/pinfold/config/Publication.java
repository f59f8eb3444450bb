package io.pinfold.config;

import io.pinfold.framework.Failures;
import io.pinfold.framework.Waiting;
import io.pinfold.internal.lease.AcceptedCalls;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Keys that were {@linkplain ConfigTree#publish published} together, with their previous state. Immutable. */
public final class Publication {
    private final ConfigWrites writes;
    private final SortedSet<String> keys;
    private final List<ConfigWrites.Undo> back;

    Publication(ConfigWrites writes, SortedSet<String> keys, List<ConfigWrites.Undo> back) {
        this.writes = writes;
        this.keys = Collections.unmodifiableSortedSet(new TreeSet<>(keys));
        this.back = List.copyOf(back);
    }

    /** {@return the published keys, sorted} */
    public SortedSet<String> keys() {
        return keys;
    }

    /**
     * Restores the previous state of the keys in one transaction, and deletes those that did not exist. Waits for the
     * server. Keys that were created only as parents remain. If a key was deleted and created again while the request is in flight,
     * and has the same version, it is taken for the published one. If the publication created the key and its reply was
     * lost, so is a key that was created again earlier with the same data.
     *
     * @throws io.pinfold.BadVersionException if a key was changed since, or has new keys below it; nothing is changed
     * @throws io.pinfold.OutcomeUnknownException if it is unknown whether the keys were restored; another call is safe,
     *     because the change takes effect at most once
     * @throws io.pinfold.PinfoldException if the change fails; nothing is changed
     */
    public void undo() {
        Waiting.forChange(() -> Failures.unwrapped(writes.undo(back)), writes.root());
    }

    /** {@return a future that completes like {@link #undo}, on the client's callback executor} */
    public CompletableFuture<Void> undoAsync() {
        return AcceptedCalls.beforeClosing(writes.client().runtime(), writes.root(), writes.undo(back));
    }

    @Override
    public String toString() {
        return "Publication" + keys;
    }
}
