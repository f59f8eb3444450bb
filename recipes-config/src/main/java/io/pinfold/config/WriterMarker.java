package io.pinfold.config;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Created;
import io.pinfold.client.Node;
import io.pinfold.framework.AbandonedMarkers;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * A writer's own znode below the value. Each transaction writes its number into it. It is persistent, so it outlives
 * the writer's session. Other writers delete abandoned markers after a day.
 *
 * <p>It is created before the value is read. If the value is deleted and created again, the marker is missing, so no
 * transaction can take the new value for the old one.
 *
 * <p>Confined to its writer.
 */
final class WriterMarker {
    private static final String PREFIX = "_pinfold-writer-";

    private final String path;
    private long number;
    private int version;

    WriterMarker(String parent, String guid) {
        this.path = ZnodePath.child(parent, PREFIX + guid);
    }

    String path() {
        return path;
    }

    CompletableFuture<Created> create(AsyncClient async) {
        return async.create(path, data(), CreateOptions.of(CreateMode.PERSISTENT));
    }

    /** {@return the number of transactions so far} */
    long number() {
        return number;
    }

    void nextNumber() {
        number++;
    }

    /** {@return the operation that lets a transaction take effect at most once, and records it} */
    Op op() {
        return Op.set(path, data(), version);
    }

    /** Records that the transaction took effect. */
    void written() {
        version = Stat.nextVersion(version);
    }

    /** {@return whether the transaction took effect, according to the znode} */
    boolean says(Node node) {
        return Arrays.equals(node.data(), data());
    }

    /** Deletes abandoned markers in the background. */
    static void deleteAbandoned(AsyncClient async, String parent, long now) {
        AbandonedMarkers.delete(async, parent, name -> name.startsWith(PREFIX), now);
    }

    private byte[] data() {
        return Long.toString(number).getBytes(US_ASCII);
    }
}
