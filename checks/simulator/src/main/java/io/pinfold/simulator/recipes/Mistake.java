package io.pinfold.simulator.recipes;

import java.util.Optional;

/** Mistakes in programs with recipes, injected to show that the checkers find them. */
public enum Mistake {
    /** A lock admits two programs at a time. */
    TWO_LET_IN(RecipeFamily.LOCKS),
    /** A program that lost its lock continues until it wants to release it. */
    LOSS_OVERLOOKED(RecipeFamily.LOCKS),
    /** Tokens count the grants of a process, not those of the ensemble. */
    OWN_COUNT_AS_TOKEN(RecipeFamily.LOCKS),
    /** A cancelled program continues to wait, and keeps its grant. */
    FORGOTTEN(RecipeFamily.LOCKS),
    /** Transactions do not check the lease. */
    UNGUARDED_WRITES(RecipeFamily.LOCKS),
    /** The protected resource accepts writes with old tokens. */
    OLD_TOKENS_TAKEN(RecipeFamily.LOCKS),
    /** A reader does not wait for writers. */
    WRITERS_OVERLOOKED(RecipeFamily.READ_WRITE),
    /** A writer that becomes a reader releases the lock in between. */
    DOWNGRADED_WITH_A_GAP(RecipeFamily.READ_WRITE),
    /** A program that needs several permits holds some while it waits for others. */
    ONE_PERMIT_BY_ONE(RecipeFamily.SEMAPHORE),
    /** Several programs count and acquire permits at the same time. */
    TURN_NOT_AWAITED(RecipeFamily.SEMAPHORE),
    /** Several locks are acquired in any order. */
    LOCKED_IN_OWN_ORDER(RecipeFamily.LOCK_SET),
    /** A run is recorded after other programs were admitted. */
    RECORDED_WHEN_OVER(RecipeFamily.JOBS),
    /** An election admits two leaders at a time. */
    TWO_LEADERS(RecipeFamily.ELECTION),
    /** A leader reports that it has stopped, but continues. */
    BODY_GOES_ON(RecipeFamily.ELECTION),
    /** A candidate that lost its leadership does not campaign again. */
    STOOD_ONCE(RecipeFamily.ELECTION),
    /** An observer receives events out of order. */
    SEEN_OUT_OF_ORDER(RecipeFamily.ELECTION),
    /** An item is put again when the answer is late. */
    PUT_AGAIN(RecipeFamily.QUEUE),
    /** An item counts as put as soon as it is sent. */
    PUT_BELIEVED(RecipeFamily.QUEUE),
    /** The effect of an item is written before the acknowledgement, not with it. */
    EFFECT_APART(RecipeFamily.QUEUE),
    /** Related items are put without their key. */
    KEY_FORGOTTEN(RecipeFamily.QUEUE),
    /** Items are put without the key that prevents duplicates. */
    DEDUP_KEY_FORGOTTEN(RecipeFamily.QUEUE),
    /** Items that belong in one transaction are put one by one. */
    PUT_APART(RecipeFamily.QUEUE),
    /** An item that cannot be handled is acknowledged instead of rejected. */
    THROWN_AWAY(RecipeFamily.QUEUE),
    /** Items are delivered more often than allowed. */
    LIMIT_RAISED(RecipeFamily.QUEUE),
    /** A dead letter is put back first and acknowledged afterwards. */
    MOVED_IN_TWO_STEPS(RecipeFamily.QUEUE),
    /** An item counts as cancelled although a consumer holds it. */
    CANCEL_BELIEVED(RecipeFamily.QUEUE),
    /** Stored retry delays are ended although no operator has asked for that. */
    DELAY_CUT_SHORT(RecipeFamily.QUEUE),
    /** An item is reported as postponed, but is given back as a failure. */
    FAILED_INSTEAD_OF_POSTPONED(RecipeFamily.QUEUE),
    /** Related items of a backlog are put without their key. */
    BATCH_KEY_FORGOTTEN(RecipeFamily.BATCHES),
    /** The locks for items differ from those of programs with Curator. */
    LOCKED_ELSEWHERE(RecipeFamily.QUEUE),
    /** An item is cancelled and put again, instead of being replaced. */
    CANCELLED_AND_PUT(RecipeFamily.REPLACE),
    /** A number is read and then written without a version check. */
    COUNTED_BLINDLY(RecipeFamily.COUNTER),
    /** A program with Curator writes its number without a version check. */
    WRITTEN_OVER(RecipeFamily.COUNTER),
    /** Ids are derived from an outdated value of the counter. */
    IDS_GUESSED(RecipeFamily.COUNTER),
    /** A listener sometimes misses a change. */
    STEP_MISSED(RecipeFamily.CONFIG),
    /** The latest snapshot is reported with an older zxid. */
    PICTURE_MISDATED(RecipeFamily.CONFIG),
    /** The first result of a cache is used for ever. */
    ANSWER_KEPT(RecipeFamily.CONFIG),
    /** A value is set without a version check. */
    VERSION_FORGOTTEN(RecipeFamily.CONFIG),
    /** The file with the last configuration is searched for at the wrong path. */
    LAST_GOOD_MISLAID(RecipeFamily.CONFIG),
    /** A znode with the wanted name is deleted to free the name. */
    NAME_TAKEN_OVER(RecipeFamily.GROUP),
    /** An instance registers only once, and not again in the next session. */
    REGISTERED_ONCE(RecipeFamily.REGISTRY),
    /** A resource is used for a while after it was revoked. */
    USED_AFTER_REVOKING(RecipeFamily.PARTITION),
    /** Waiting programs use another barrier. */
    BARRIER_NOT_MINDED(RecipeFamily.BARRIER),
    /** A program with Curator takes every event for the raising of the barrier. */
    NEWS_BELIEVED(RecipeFamily.BARRIER),
    /** The double barrier is configured for too few programs. */
    ENTERED_TOO_EARLY(RecipeFamily.DOUBLE_BARRIER),
    /** A program leaves without waiting for the others. */
    LEFT_WITHOUT_WAITING(RecipeFamily.DOUBLE_BARRIER),
    /** A program with Curator takes every event for the sign that all have arrived. */
    WOKEN_UP(RecipeFamily.DOUBLE_BARRIER),
    /** A program with Curator leaves although the last other program is still inside. */
    LAST_ONE_OVERLOOKED(RecipeFamily.DOUBLE_BARRIER),
    /** The cyclic barrier is configured for too few programs. */
    ROUND_TOO_SMALL(RecipeFamily.CYCLIC_BARRIER),
    /** The latch is configured for too few names. */
    LATCH_TOO_SMALL(RecipeFamily.LATCH),
    /** A program asks for one permit and uses two. */
    PERMITS_UNDERSTATED(RecipeFamily.RATE_LIMITER);

    private final RecipeFamily family;

    Mistake(RecipeFamily family) {
        this.family = family;
    }

    /** {@return the family with this mistake} */
    public RecipeFamily family() {
        return family;
    }

    /**
     * {@return the mistake with that name, if there is one}
     *
     * @param name the {@link #name}
     */
    public static Optional<Mistake> named(String name) {
        for (Mistake mistake : values()) {
            if (mistake.name().equals(name)) {
                return Optional.of(mistake);
            }
        }
        return Optional.empty();
    }
}
