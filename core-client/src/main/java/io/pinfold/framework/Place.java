package io.pinfold.framework;

import io.pinfold.ErrorCode;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.internal.Futures;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A contender's znode in a queue, as a client read it. Immutable; the data array must not be changed.
 *
 * @param path the znode
 * @param sequence the number in its name
 * @param data the data that the contender stored
 * @param stat the znode's metadata; {@code czxid} is the contender's fencing token when it holds the place
 */
public record Place(String path, int sequence, byte[] data, Stat stat) {
    /** {@return the last element of the path} */
    public String name() {
        return ZnodePath.name(path);
    }

    /** {@return the data as UTF-8 text; invalid bytes are replaced} */
    public String text() {
        return new String(data, StandardCharsets.UTF_8);
    }

    /**
     * {@return the places of a queue in order, the holder of an exclusive place first; empty if the directory does not
     * exist}
     *
     * <p>Takes two round trips: a listing, then all places at once. A place that is deleted in between is omitted, so
     * the result may not show a single moment. Completes on the client's callback executor.
     *
     * @param client the client for the requests
     * @param directory path of the znode whose children are the queue
     * @param names the names of the places
     */
    public static CompletableFuture<List<Place>> readAll(RecipeClient client, String directory, PlaceNames names) {
        AsyncClient async = client.async(new SerialExecutor(client.runtime().callbackExecutor()));
        CompletableFuture<List<String>> listing =
                async.children(directory, null).thenApply(children -> names.inOrder(children.names()));
        return Failures.unwrapped(Failures.ifRefused(listing, ErrorCode.NO_NODE, List.of())
                .thenCompose(queue -> Futures.map(queue, name -> read(async, ZnodePath.child(directory, name), names)))
                .thenApply(places -> places.stream().flatMap(Optional::stream).toList()));
    }

    private static CompletableFuture<Optional<Place>> read(AsyncClient async, String path, PlaceNames names) {
        return Failures.ifRefused(
                async.get(path, null)
                        .thenApply(node -> Optional.of(of(node, names))
                                .filter(place -> place.stat().isEphemeral())),
                ErrorCode.NO_NODE,
                Optional.empty());
    }

    /**
     * {@return the place of a znode in a queue}
     *
     * @param node the znode
     * @param names the names of the places
     */
    public static Place of(Node node, PlaceNames names) {
        byte[] data = node.data();
        int sequence = names.sequence(ZnodePath.name(node.path())).orElseThrow();
        return new Place(node.path(), sequence, data == null ? new byte[0] : data, node.stat());
    }
}
