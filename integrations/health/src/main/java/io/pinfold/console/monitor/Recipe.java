package io.pinfold.console.monitor;

import io.pinfold.Acl;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.Problem;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.console.diagnosis.RecipeLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A lock, election, semaphore, queue or job in a few numbers, for a list of many. Immutable.
 *
 * @param path its znode
 * @param stat the metadata of that znode
 * @param visibility who may see its path
 * @param kind which of them it is
 * @param size how many may hold it at once
 * @param holders how many hold it
 * @param waiters how many wait
 * @param holding who holds it, or has claimed an item, the longest first, up to {@value #MAX_HOLDERS}
 * @param waitingSinceMillis since when the first waiter waits, by the clock of the leader; 0 without one
 * @param waiterToken the token that the first waiter will have; all waiters have larger ones, and all holders smaller ones
 * @param waitingHolder a waiter with the session and the name of a holder; null if there is none
 * @param persistentPlace the path of a znode that is named like a place, but has no session; empty if there is none
 * @param queue what a queue holds; null for everything else
 * @param job the state of a job; null for everything else. A job has no holders or waiters, because its lock is a recipe of its own
 */
public record Recipe(
        String path,
        Stat stat,
        Visibility visibility,
        RecipeKind kind,
        int size,
        int holders,
        int waiters,
        List<ContenderInfo> holding,
        long waitingSinceMillis,
        long waiterToken,
        @Nullable ContenderInfo waitingHolder,
        String persistentPlace,
        @Nullable QueueCounts queue,
        @Nullable JobState job) {
    static final int MAX_HOLDERS = 100;

    /** {@return who holds it, and longest if several do; null if nobody does} */
    @Nullable
    public ContenderInfo first() {
        return holding.isEmpty() ? null : holding.get(0);
    }

    /** {@return whether the owner of one of its places waits} */
    public boolean isWaiting(String place, long token) {
        return kind == RecipeKind.SEMAPHORE
                ? ZnodePath.parent(place).equals(ZnodePath.child(path, RecipeLayout.LOCKS))
                : ZnodePath.parent(place).equals(path)
                        && RecipeLayout.kindsOf(List.of(ZnodePath.name(place))).contains(kind)
                        && waiterToken != 0
                        && token >= waiterToken
                        && holding.stream().noneMatch(holder -> holder.name().equals(ZnodePath.name(place)));
    }

    /** {@return the path of a holder's lock node or permit} */
    String pathOf(ContenderInfo holder) {
        return ZnodePath.child(
                kind == RecipeKind.SEMAPHORE ? ZnodePath.child(path, RecipeLayout.LEASES) : path, holder.name());
    }

    /** {@return who may see its path and its holders} */
    Visibility withHolders() {
        Visibility all = visibility;
        for (ContenderInfo holder : holding) {
            all = all.and(holder.acl());
        }
        return all;
    }

    /** {@return a copy that nobody may see, until its access control lists are read again} */
    public Recipe hidden() {
        return new Recipe(
                path,
                stat,
                Visibility.UNKNOWN,
                kind,
                size,
                holders,
                waiters,
                holding,
                waitingSinceMillis,
                waiterToken,
                waitingHolder,
                persistentPlace,
                queue,
                job);
    }

    /** {@return what its znodes alone show to be wrong, as far as a reader may read their places} */
    List<Problem> problems(Predicate<List<Acl>> mayRead) {
        List<Problem> problems = new ArrayList<>();
        if (waitingHolder != null && mayRead.test(waitingHolder.acl())) {
            problems.add(Problem.waitsForItself(waitingHolder.as("waiter")));
        }
        if (!persistentPlace.isEmpty()) {
            problems.add(Problem.persistentPlace(persistentPlace));
        }
        return problems;
    }

    /** {@return about how many znodes it takes to read this} */
    public int cost() {
        return holders + waiters + (queue == null ? 1 : queue.items());
    }

    /** {@return whether another one took it over since then} */
    public boolean hasOtherHolder(@Nullable Recipe before) {
        ContenderInfo now = first();
        ContenderInfo last = before == null ? null : before.first();
        return kind != RecipeKind.QUEUE && now != null && (last == null || last.token() != now.token());
    }
}
