package io.pinfold.framework;

import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.RecipeClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Predicts which parents of a lock node are missing, so that one transaction can create them together with the node. A wrong
 * prediction only costs a round trip.
 *
 * <p>It remembers the directories that a client has used most recently. For each, it stores how many levels below it existed on the
 * last path that the client had not seen before. Thread-safe.
 */
final class KnownDirectories {
    static final int CAPACITY = 2_000;
    /** Ancestors further up are neither remembered nor predicted. */
    private static final int MAX_LEVELS = 8;

    /**
     * @param ancestor the nearest known directory; if there is none, the first unknown one
     * @param unknown the directories below it, from the top down
     * @param existing how many of those are expected to exist
     */
    record Prediction(String ancestor, List<String> unknown, int existing) {
        List<String> missing() {
            return unknown.subList(existing, unknown.size());
        }
    }

    private final ReentrantLock lock = new ReentrantLock();
    /** In the order of access. */
    private final Map<String, Integer> existingLevels = new LinkedHashMap<>(16, 0.75f, true);

    static KnownDirectories of(RecipeClient client) {
        return client.runtime().shared(KnownDirectories.class, KnownDirectories::new);
    }

    Prediction predict(String directory) {
        List<String> unknown = new ArrayList<>();
        lock.lock();
        try {
            for (String at = directory; ; at = ZnodePath.parent(at)) {
                Integer existing = existingLevels.get(at);
                if (existing != null) {
                    return new Prediction(at, unknown, Math.min(unknown.size(), existing));
                }
                unknown.add(0, at);
                if (at.equals(ZnodePath.ROOT) || unknown.size() == MAX_LEVELS) {
                    return new Prediction(at, unknown, unknown.size());
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** The transaction has created the missing directories, so they have no other children. */
    void confirmed(Prediction prediction) {
        prediction.missing().forEach(directory -> put(directory, 0));
    }

    /** The server has rejected the transaction. Unless one of the directories exists, the reason may apply to all later ones. */
    void refuted(Prediction prediction, PinfoldException cause) {
        int existing = cause instanceof TransactionFailedException failed && failed.code() == ErrorCode.NODE_EXISTS
                ? prediction.existing + failed.failedOp() + 1
                : MAX_LEVELS;
        put(prediction.ancestor, existing);
    }

    /**
     * A lock node was created without a transaction.
     *
     * @param isFirst whether it is the first child that its directory has had
     */
    void used(Prediction prediction, boolean isFirst) {
        if (!prediction.unknown.isEmpty() && prediction.missing().isEmpty()) {
            put(prediction.ancestor, isFirst ? 0 : MAX_LEVELS);
        }
        prediction.unknown.forEach(directory -> put(directory, MAX_LEVELS));
    }

    private void put(String directory, int existing) {
        lock.lock();
        try {
            existingLevels.put(directory, existing);
            if (existingLevels.size() > CAPACITY) {
                existingLevels.remove(existingLevels.keySet().iterator().next());
            }
        } finally {
            lock.unlock();
        }
    }
}
