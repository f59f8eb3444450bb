package io.pinfold.server.consensus;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Keeps the configuration files from replacing a peer address that works by one that does not. This rule is not part of Raft, and only
 * delays a change. When the files agree on a new address for a member, the leader lets each other voter probe it:
 *
 * <ol>
 *   <li>If the member answers all of them at the new address, that address is stored.
 *   <li>A voter for which only the old address works objects until the new one works too. So an outage of the DNS lifts no objection.
 *   <li>Otherwise there is no evidence either way, because the member only dials out, or the voters run a release without probes. Such
 *       an address is stored last, because an objection to another one shows that the files are wrong.
 * </ol>
 *
 * <p>A member never probes itself, because its own name often resolves differently on its own host. Confined to its {@link
 * MembershipChange}.
 */
final class AddressChecks {
    private static final long FIRST_PAUSE_NANOS = 1_000_000_000L;
    private static final long MAX_PAUSE_NANOS = 8_000_000_000L;
    /** A member counts as one that only dials out if probes that begin this far apart find it at neither address. */
    private static final long SILENCE_NANOS = 3_000_000_000L;

    private static final long NEVER = Long.MAX_VALUE;

    private enum Verdict {
        PENDING,
        CONFIRMED,
        UNUSABLE,
        NO_EVIDENCE
    }

    private final Replica replica;
    private final IntPredicate isHeard;
    private final Map<Integer, Check> checks = new TreeMap<>();
    private List<Integer> voters = List.of();

    /** @param isHeard whether the leader has recently heard from a member */
    AddressChecks(Replica replica, IntPredicate isHeard) {
        this.replica = replica;
        this.isHeard = isHeard;
    }

    /**
     * Checks the new addresses of exactly these members from now on.
     *
     * @param remainingVoters the present voters whose files have those addresses
     */
    void check(List<Integer> moving, List<Integer> remainingVoters) {
        voters = moving.isEmpty() ? List.of() : remainingVoters;
        checks.keySet().retainAll(moving);
        moving.forEach(member -> checks.computeIfAbsent(member, Check::new));
        advance();
    }

    void clear() {
        checks.clear();
        voters = List.of();
    }

    /** The peer may have restarted on another host or with another file, so the results that involve it are outdated. */
    void onLinkChanged(int peer) {
        if (voters.contains(peer)) {
            clear();
        } else {
            checks.remove(peer);
        }
    }

    /** Starts the probes that are due, and evaluates complete rounds. {@return whether a verdict has changed} */
    boolean advance() {
        if (checks.isEmpty()) {
            return false;
        }
        boolean hasChanged = false;
        for (Check check : checks.values()) {
            Verdict before = check.verdict;
            check.advance();
            hasChanged |= check.verdict != before;
        }
        return hasChanged;
    }

    /** {@return whether the line of a member may be replaced by the one in the files} */
    boolean permits(int member) {
        Check check = checks.get(member);
        return check == null || check.verdict == Verdict.CONFIRMED || (!isPending() && !has(Verdict.UNUSABLE));
    }

    /** {@return whether an address has no verdict yet} */
    boolean isPending() {
        return has(Verdict.PENDING);
    }

    private boolean has(Verdict verdict) {
        return checks.values().stream().anyMatch(check -> check.verdict == verdict);
    }

    /** {@return the members whose new address does not work, each with the rest of a sentence that names it and the error} */
    Map<Integer, String> unusable() {
        Map<Integer, String> unusable = new TreeMap<>();
        checks.values().stream()
                .filter(check -> check.verdict == Verdict.UNUSABLE)
                .forEach(check -> unusable.put(check.member, check.describe()));
        return unusable;
    }

    /** The probes of one member, in rounds. A round ends when each voter that was asked has answered. */
    private final class Check {
        private final int member;
        /** The results of the present round, by voter. */
        private final Map<Integer, ProbeResult> results = new TreeMap<>();
        /** The problems of the voters that object. */
        private final TreeMap<Integer, String> objections = new TreeMap<>();

        private Verdict verdict = Verdict.PENDING;
        private boolean isProbing;
        private int asked;
        /** When the present round began, or the next one is due. */
        private long roundNanos = replica.now;

        private long pauseNanos = FIRST_PAUSE_NANOS;
        /** When the first of the consecutive rounds without evidence began. */
        private long silentSinceNanos = NEVER;

        Check(int member) {
            this.member = member;
        }

        void advance() {
            if (!isProbing && roundNanos <= replica.now) {
                beginRound();
            }
            if (isProbing && results.size() == asked) {
                endRound();
            }
        }

        private void beginRound() {
            isProbing = true;
            roundNanos = replica.now;
            results.clear();
            asked = 0;
            for (int voter : voters) {
                if (voter != member
                        && replica.effects.probeAddress(voter, member, result -> results.put(voter, result))) {
                    asked++;
                }
            }
        }

        private void endRound() {
            isProbing = false;
            results.forEach((voter, result) -> {
                switch (result.outcome()) {
                    case NEW_WORKS -> objections.remove(voter);
                    case ONLY_OLD_WORKS -> objections.put(voter, result.problem());
                    case NEITHER_WORKS -> objections.replace(voter, result.problem());
                }
            });
            if (results.values().stream().allMatch(ProbeResult.SUCCESS::equals)) {
                // For its own address, the leader may hand over, and a successor without probes would store all others
                // too.
                verdict = member == replica.self && asked < voters.size() - 1 ? Verdict.NO_EVIDENCE : Verdict.CONFIRMED;
                roundNanos = NEVER;
                return;
            }
            // A member that is paused or cut off answers nowhere either.
            boolean isSilent = objections.isEmpty() && isHeard.test(member);
            silentSinceNanos = isSilent ? Math.min(silentSinceNanos, roundNanos) : NEVER;
            if (objections.isEmpty()) {
                verdict = silentSinceNanos <= roundNanos - SILENCE_NANOS ? Verdict.NO_EVIDENCE : Verdict.PENDING;
            } else if (verdict != Verdict.UNUSABLE) {
                verdict = Verdict.UNUSABLE;
                replica.effects.notice(ClusterWarning.ADDRESS_UNUSABLE, "member " + member + " " + describe());
            }
            roundNanos = replica.now + pauseNanos;
            pauseNanos = Math.min(MAX_PAUSE_NANOS, 2 * pauseNanos);
        }

        String describe() {
            Map.Entry<Integer, String> first = objections.firstEntry();
            return "keeps its stored address, because member " + first.getKey()
                    + " cannot use the one in the configuration files, " + first.getValue();
        }
    }
}
