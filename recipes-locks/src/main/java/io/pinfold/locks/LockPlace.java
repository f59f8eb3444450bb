package io.pinfold.locks;

import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Place;
import io.pinfold.framework.PlaceNames;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A place in the queue of a lock. Immutable.
 *
 * @param path the path of its znode
 * @param name the last element of the path
 * @param sequence the sequence number in the name, which determines the order
 * @param owner the name of the owner; empty after a request for revocation, and for other programs that store none
 * @param sessionId the id of the session that owns the znode
 * @param fencingToken the fencing token of the lease, or of the waiter's future lease
 * @param since when it joined the queue, by the clock of the ensemble's leader; not suitable for ordering
 * @param revocationRequested whether another client asked the owner to release the lock
 */
public record LockPlace(
        String path,
        String name,
        int sequence,
        String owner,
        long sessionId,
        long fencingToken,
        Instant since,
        boolean revocationRequested) {

    /** {@return the places in a directory, in the order of the queue} */
    static CompletableFuture<List<LockPlace>> readAll(RecipeClient client, String directory, PlaceNames names) {
        return Place.readAll(client, directory, names)
                .thenApply(places -> places.stream().map(LockPlace::of).toList());
    }

    static LockPlace of(Place place) {
        boolean revoked = LockRevocation.isRevocation(place.data());
        return new LockPlace(
                place.path(),
                place.name(),
                place.sequence(),
                revoked ? "" : place.text(),
                place.stat().ephemeralOwner(),
                place.stat().czxid(),
                Instant.ofEpochMilli(place.stat().ctime()),
                revoked);
    }
}
