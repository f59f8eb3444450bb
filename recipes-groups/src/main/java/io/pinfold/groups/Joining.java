package io.pinfold.groups;

import static java.util.Objects.requireNonNull;

import io.pinfold.NodeExistsException;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.UserCode;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.framework.OwnedNode;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.framework.Presence;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates the membership of a process, whether or not it watches the group. Immutable. */
record Joining<T>(RecipeClient client, String group, Codec<T> codec) {

    /**
     * Starts to join.
     *
     * @param waits whether to wait while another member has the id
     */
    private PendingAcquire<Membership<T>> begin(String id, T payload, boolean waits) {
        requireNonNull(id, "id");
        String path = ChildPath.of(group, id);
        CompletableFuture<OwnedNode> node = new CompletableFuture<>();
        PendingAcquire<Membership<T>> joining =
                new PendingAcquire<>(client, path, Membership::close, () -> node.thenAccept(OwnedNode::close));
        UserCode.<byte[]>call(() -> codec.encode(payload)).whenComplete((data, failure) -> {
            if (failure != null) {
                joining.fail(failure);
                return;
            }
            OwnedNode.Builder builder = OwnedNode.builder(client, path).data(data);
            OwnedNode own = (waits ? builder.waitWhileOccupied() : builder).build();
            node.complete(own);
            own.onPresence(now -> {
                if (now == Presence.OCCUPIED) {
                    joining.queued();
                }
            });
            own.created().whenComplete((stat, refusal) -> {
                if (refusal == null) {
                    joining.grant(new Membership<>(own, codec));
                } else {
                    RuntimeException cause = Failures.causeOf(refusal);
                    joining.fail(cause instanceof NodeExistsException ? new DuplicateMemberException(id, path) : cause);
                }
            });
        });
        return joining;
    }

    /**
     * Joins, and waits for the membership.
     *
     * @param timeout how long to wait while another member has the id; null fails at once
     */
    Membership<T> await(String id, T payload, @Nullable Duration timeout) throws InterruptedException {
        PendingAcquire<Membership<T>> joining = begin(id, payload, timeout != null);
        return orTaken(timeout == null ? joining.await() : joining.await(timeout), id);
    }

    /**
     * Joins without blocking.
     *
     * @param timeout how long to wait while another member has the id; null fails at once
     * @param map converts the membership for the caller
     */
    <R> CompletableFuture<R> toFuture(
            String id, T payload, @Nullable Duration timeout, Function<Membership<T>, R> map) {
        PendingAcquire<Membership<T>> joining = begin(id, payload, timeout != null);
        if (timeout != null) {
            joining.within(timeout);
        }
        return joining.toFuture(joined -> map.apply(orTaken(joined, id)));
    }

    /** {@return the membership; throws an exception if there is none} */
    private Membership<T> orTaken(Optional<Membership<T>> joined, String id) {
        return joined.orElseThrow(() -> new DuplicateMemberException(id, ChildPath.of(group, id)));
    }
}
