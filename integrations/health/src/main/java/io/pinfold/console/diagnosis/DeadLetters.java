package io.pinfold.console.diagnosis;

import io.pinfold.Acl;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Retries dead letters for an operator, who does not know the application's settings of the queue. Stateless. */
public final class DeadLetters {
    private DeadLetters() {}

    /**
     * Moves dead letters back, whatever the capacity of their queue is. A move takes no more space on the server.
     *
     * @param acl the ACL that all the letters have. The new items get it too, or everyone could read them
     * @param key selects the letters; null selects all
     * @return the number of items that were moved
     */
    public static int retry(PinfoldClient client, String path, List<Acl> acl, @Nullable String key)
            throws InterruptedException {
        try (WorkQueue<byte[]> queue = unbounded(client, path, acl)) {
            return key == null ? queue.retryDeadLetters() : queue.itemsOf(key).retryDeadLetters();
        }
    }

    /** Like {@link #retry}, but moves only the dead letter with an ID. */
    public static int retryOne(PinfoldClient client, String path, List<Acl> acl, String id)
            throws InterruptedException {
        try (WorkQueue<byte[]> queue = unbounded(client, path, acl)) {
            return queue.retryDeadLetter(id);
        }
    }

    private static WorkQueue<byte[]> unbounded(PinfoldClient client, String path, List<Acl> acl) {
        return WorkQueue.builder(client, path, Codec.BYTES).maxItems(0).acl(acl).build();
    }
}
