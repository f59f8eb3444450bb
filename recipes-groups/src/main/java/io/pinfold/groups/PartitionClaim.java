package io.pinfold.groups;

import io.pinfold.LeaseLostException;
import io.pinfold.ZnodePath;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.UserCode;
import io.pinfold.framework.BackgroundWork;
import io.pinfold.framework.Contention;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.PlaceTerms;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.framework.SharedFuture;
import io.pinfold.internal.HolderListeners;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.lease.LeasedWork;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The claim of this member on one resource of a {@link Partitioner}: requests it, assigns it to the user, and releases it
 * after the user has stopped. Confined to the partitioner's executor.
 */
final class PartitionClaim {
    private static final PlaceNames NAMES = new PlaceNames("lock-");

    /**
     * What all claims of a member share. Immutable.
     *
     * @param client the client whose session owns the resources
     * @param path the path of the partitioner
     * @param member the id of this member
     * @param executor runs the steps of the partitioner
     * @param callbacks runs the user's listeners
     * @param runner checks the leases for the listeners
     * @param owned the resources that are assigned and not yet revoked; thread-safe
     * @param onAssigned the user's listener for new resources
     * @param onRevoking the user's listener for resources to stop using
     */
    record Context(
            RecipeClient client,
            String path,
            String member,
            SerialExecutor executor,
            HolderListeners callbacks,
            LeaseRunner runner,
            OwnedResources owned,
            Consumer<Partition> onAssigned,
            Consumer<Partition> onRevoking) {}

    /** One period of ownership. */
    private static final class Owned {
        final Partition partition;
        final LeasedWork work;
        /** Whether its revocation has begun. Late callbacks of this period then have no effect. */
        boolean revoked;
        /** Whether the user has the resource; confined to the executor of the listeners. */
        boolean assigned;

        Owned(Partition partition, LeasedWork work) {
            this.partition = partition;
            this.work = work;
        }
    }

    private final Context context;
    private final Predicate<String> isMine;
    private final String resource;
    private final BackgroundWork work;
    private @Nullable Contention attempt;
    private @Nullable Owned lease;

    /** Completes when the resource is neither owned nor requested; replaced for each new request. */
    private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);

    PartitionClaim(Context context, String resource, Predicate<String> isMine) {
        this.context = context;
        this.resource = resource;
        this.isMine = isMine;
        this.work = new BackgroundWork(context.client(), directory(), context.executor());
    }

    private String directory() {
        return ZnodePath.child(context.path(), "resources/" + resource);
    }

    /** Acquires or releases the resource, as the current members require. */
    void acquireOrRelease() {
        boolean wanted = isMine.test(resource);
        if (!wanted) {
            work.succeeded();
        }
        if (wanted && attempt == null && lease == null) {
            ask();
        } else if (!wanted && lease != null) {
            revoke(lease);
        } else if (!wanted && attempt != null) {
            attempt.withdraw();
        }
    }

    /** {@return a future that completes when the resource is neither owned nor requested} */
    CompletableFuture<Void> idle() {
        return idle;
    }

    private void ask() {
        idle = new CompletableFuture<>();
        PlaceTerms options = PlaceTerms.exclusive(directory(), NAMES)
                .withData(context.member().getBytes(StandardCharsets.UTF_8));
        Contention mine = Contention.enter(context.client(), options);
        attempt = mine;
        mine.onRefused(cause -> context.executor().execute(() -> {
            if (attempt == mine) {
                work.stall(cause);
            }
        }));
        mine.onQueued(() -> context.executor().execute(() -> {
            if (attempt == mine) {
                work.succeeded();
            }
        }));
        mine.result()
                .whenComplete((held, failure) -> context.executor().execute(() -> {
                    attempt = null;
                    if (failure == null) {
                        granted(held.orElseThrow());
                        return;
                    }
                    idle.complete(null);
                    if (Failures.innermost(failure) instanceof CancellationException) {
                        acquireOrRelease(); // the request was withdrawn, but the members may have changed again
                    } else {
                        work.tryAgain(failure, this::acquireOrRelease);
                    }
                }));
    }

    private void granted(Lease granted) {
        work.succeeded();
        Owned place =
                new Owned(new Partition(resource, granted), context.runner().begin(granted));
        lease = place;
        assign(place);
        SharedFuture.beforeCallers(granted.lost(), why -> {
            context.callbacks()
                    .notice(() -> end(place)); // the partitioner's steps may be waiting for a callback thread
            context.executor().execute(() -> revoke(place));
        });
        acquireOrRelease();
    }

    /**
     * Lets the user begin. If that fails, or the lease counts as lost for a moment, nobody works on the resource, so it is
     * repeated while the lease lasts.
     */
    private void assign(Owned place) {
        context.callbacks()
                .execute(() -> UserCode.call(() -> begin(place))
                        .whenComplete((begun, failure) -> context.executor().execute(() -> {
                            if (place.revoked) {
                                return;
                            }
                            if (failure == null) {
                                work.succeeded();
                            } else {
                                place.work.reportFailure(() -> work.tryAgain(failure, () -> assignAgain(place)));
                            }
                        })));
    }

    private void assignAgain(Owned place) {
        if (!place.revoked) {
            assign(place);
        }
    }

    /** Runs the user's listener, like {@link #end}. */
    private boolean begin(Owned place) {
        try {
            boolean started = place.work.tryRun(() -> {
                place.assigned = true;
                context.owned().add(place.partition);
                context.onAssigned().accept(place.partition);
            });
            if (!started) {
                throw new LeaseLostException(
                        directory(), "The lease of " + resource + " was lost before its assignment");
            }
            return true;
        } catch (Throwable failure) {
            context.owned().remove(resource);
            throw failure;
        }
    }

    /** Lets the owner stop, and then releases the resource. */
    private void revoke(Owned place) {
        if (place.revoked) {
            return;
        }
        place.revoked = true;
        work.succeeded();
        context.callbacks().execute(() -> {
            try {
                end(place);
            } finally {
                context.executor().execute(() -> giveBack(place));
            }
        });
    }

    private void end(Owned place) {
        if (place.assigned) {
            place.assigned = false;
            Runnable listener = () -> context.onRevoking().accept(place.partition);
            context.owned().revoke(resource, () -> place.work.runCleanup(listener));
        }
    }

    private void giveBack(Owned place) {
        lease = null;
        CompletableFuture<Void> now = idle;
        place.partition.lease().closeAsync().whenComplete((done, failure) -> now.complete(null));
        place.work.close();
        acquireOrRelease();
    }
}
