package io.pinfold.election;

import io.pinfold.BadVersionException;
import io.pinfold.LeaseLostException;
import io.pinfold.NoNodeException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LivePlaces;
import io.pinfold.framework.PlaceNames;
import io.pinfold.internal.Futures;
import io.pinfold.internal.SyncedRead;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The leader's own znode with its data. Changes are written one after the other, and each expects the version of the
 * previous one, so a delayed write cannot undo a newer one. After a lost reply, a read shows the outcome, because no
 * other client writes here. Nothing is written while a latch of Curator is next in the queue, see {@link
 * CuratorLatchWaitingException}.
 *
 * <p>Thread-safe: {@code said} is replaced as a whole; the rest is confined to {@code executor}.
 */
final class LeaderZnode {
    private record Change(UnaryOperator<CandidateData> change, CompletableFuture<Void> done) {}

    private final ElectionLayout layout;
    private final Lease lease;
    private final AsyncClient async;
    private final LivePlaces livePlaces;
    private final Executor executor;
    private volatile CandidateData said;

    // Confined to {@code executor}.
    private final Queue<Change> changes = new ArrayDeque<>();
    private int version;
    private boolean writing;
    /** Set while it is unknown whether the current change was written. */
    private @Nullable OutcomeUnknownException unanswered;

    /**
     * Creates the object.
     *
     * @param executor runs one task at a time
     */
    LeaderZnode(ElectionLayout layout, Lease lease, CandidateData said, RecipeClient client, Executor executor) {
        this.layout = layout;
        this.lease = lease;
        this.said = said;
        this.async = client.async(executor);
        this.livePlaces = LivePlaces.of(client);
        this.executor = executor;
    }

    CandidateData said() {
        return said;
    }

    /** {@return a future that completes on {@code executor} when the change is written} */
    CompletableFuture<Void> change(UnaryOperator<CandidateData> change) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        executor.execute(() -> {
            changes.add(new Change(change, done));
            writeNext();
        });
        return done;
    }

    private void writeNext() {
        Change next = writing ? null : changes.poll();
        if (next == null) {
            return;
        }
        writing = true;
        write(next, next.change().apply(said));
    }

    private void write(Change change, CandidateData wanted) {
        try {
            lease.ensureHeld();
        } catch (LeaseLostException lost) {
            over(change, lost);
            return;
        }
        if (layout != ElectionLayout.LATCH) {
            set(change, wanted); // selectors set another watch after each change
            return;
        }
        String directory = ZnodePath.parent(lease.path());
        async.children(directory, null)
                .thenCompose(listing -> livePlaces.among(async, directory, latchBehind(listing.names())))
                .whenComplete((latches, thrown) -> {
                    Throwable failure = thrown == null ? null : Failures.innermost(thrown);
                    if (failure != null) {
                        over(change, failure instanceof NoNodeException ? leaderNoMore() : failure);
                    } else if (latches.isEmpty()) {
                        set(change, wanted);
                    } else {
                        over(change, new CuratorLatchWaitingException(latches.get(0), lease.path()));
                    }
                });
    }

    /** {@return the next place in the queue if it may belong to a latch of Curator; otherwise nothing} */
    private List<String> latchBehind(List<String> children) {
        List<String> queue = layout.names().inOrder(children);
        int next = queue.indexOf(ZnodePath.name(lease.path())) + 1;
        return next > 0 && next < queue.size() && !PlaceNames.isOurs(queue.get(next))
                ? List.of(queue.get(next))
                : List.of();
    }

    private void set(Change change, CandidateData wanted) {
        async.set(lease.path(), wanted.bytes(), version).whenComplete((stat, failure) -> {
            if (failure == null) {
                written(change, wanted, stat.version());
            } else if (failure instanceof NoNodeException) {
                over(change, leaderNoMore());
            } else if (failure instanceof OutcomeUnknownException unknown) {
                unanswered = unknown;
                readAndContinue(change, wanted);
            } else if (failure instanceof BadVersionException) {
                readAndContinue(change, wanted);
            } else {
                over(change, failure);
            }
        });
    }

    private void readAndContinue(Change change, CandidateData wanted) {
        Failures.unwrapped(SyncedRead.get(async, lease.path())).whenComplete((node, failure) -> {
            if (node != null && node.version() != version && Arrays.equals(node.data(), wanted.bytes())) {
                written(change, wanted, node.version());
            } else if (node != null) {
                version = node.version();
                write(change, wanted);
            } else {
                over(change, failure instanceof NoNodeException ? leaderNoMore() : failure);
            }
        });
    }

    private void written(Change change, CandidateData now, int itsVersion) {
        version = itsVersion;
        said = now;
        over(change, null);
    }

    private void over(Change change, @Nullable Throwable failure) {
        writing = false;
        Throwable outcome = failure instanceof PinfoldException last && !(last instanceof LeaseLostException)
                ? IdempotentWrite.outcome(unanswered, last)
                : failure;
        unanswered = null;
        Futures.complete(change.done(), null, outcome);
        writeNext();
    }

    LeaseLostException leaderNoMore() {
        return new LeaseLostException(lease.path(), "The leader " + lease.path() + " no longer leads");
    }
}
