package io.pinfold.queue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The claims of this consumer that have not ended, by the paths of their znodes. Tells each claim when one of its znodes
 * was deleted. Confined to the queue's executor.
 */
final class HeldClaims {
    private final Map<String, Claim> byPath = new HashMap<>();

    void add(Claim claim) {
        byPath.put(claim.path(), claim);
    }

    void remove(Claim claim) {
        byPath.remove(claim.path());
    }

    /**
     * {@return whether this process is releasing an item; callers must not be told that there is none before that is
     * done}
     */
    boolean isReturning() {
        return byPath.values().stream().anyMatch(Claim::isReturning);
    }

    /** The znode of a claim was deleted. */
    void claimGone(String path) {
        Claim claim = byPath.get(path);
        if (claim != null) {
            claim.damaged();
        }
    }

    /** The marker of an item or a key was deleted. */
    void markerGone(String path) {
        damage(claim -> claim.markerPath().equals(path));
    }

    /** An item was deleted. */
    void itemGone(String path) {
        damage(claim -> claim.itemPath().equals(path));
    }

    private void damage(Predicate<Claim> which) {
        List.copyOf(byPath.values()).stream().filter(which).forEach(Claim::damaged);
    }

    /** The client has reconnected, and deletions may have been missed. */
    void checkAll() {
        List.copyOf(byPath.values()).forEach(Claim::checkZnodes);
    }
}
