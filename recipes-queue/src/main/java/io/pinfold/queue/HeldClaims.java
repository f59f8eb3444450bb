package io.pinfold.queue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The claims of this consumer that have not ended. Confined to the queue's executor. */
final class HeldClaims {
    private final Set<Claim> all = new LinkedHashSet<>();
    /** A damaged claim can share its item and its marker with a newer one. */
    private final Map<String, List<Claim>> byZnode = new HashMap<>();
    /** The claims that are being returned. There may be thousands of others, which wait for a delay. */
    private final Set<Claim> returning = new LinkedHashSet<>();

    private final Set<Claim> storing = new HashSet<>();

    private Set<Claim> heldAtLastCall = Set.of();

    void add(Claim claim) {
        all.add(claim);
        for (String path : claim.requiredZnodes()) {
            byZnode.computeIfAbsent(path, absent -> new ArrayList<>(1)).add(claim);
        }
    }

    void update(Claim claim) {
        if (claim.isReturning()) {
            returning.add(claim);
        } else {
            returning.remove(claim);
        }
        if (claim.isStoring()) {
            storing.add(claim);
        } else {
            storing.remove(claim);
        }
    }

    void remove(Claim claim) {
        all.remove(claim);
        returning.remove(claim);
        storing.remove(claim);
        for (String path : claim.requiredZnodes()) {
            byZnode.computeIfPresent(path, (same, claims) -> claims.remove(claim) && claims.isEmpty() ? null : claims);
        }
    }

    /**
     * {@return whether this process is releasing an item; callers must not be told that there is none before that is
     * done}
     */
    boolean isReturning() {
        return returning.stream().anyMatch(Claim::isReturning);
    }

    /** {@return whether a claim is going to end as soon as its retry delay is stored} */
    boolean isStoring() {
        return !storing.isEmpty();
    }

    /** Tells the claims that need a znode that it was deleted. */
    void deleted(String path) {
        List.copyOf(byZnode.getOrDefault(path, List.of())).forEach(Claim::damaged);
    }

    List<Claim> all() {
        return List.copyOf(all);
    }

    /** {@return the claims on which handlers have been working since the previous call} */
    List<Claim> longHeld() {
        Set<Claim> previous = heldAtLastCall;
        List<Claim> held = all.stream().filter(Claim::isHeld).toList();
        heldAtLastCall = new HashSet<>(held);
        return held.stream().filter(previous::contains).toList();
    }
}
