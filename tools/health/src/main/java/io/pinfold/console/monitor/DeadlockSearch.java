package io.pinfold.console.monitor;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.Participant;
import io.pinfold.console.diagnosis.Problem;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.console.diagnosis.WaitGraph;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Finds the deadlocks among the locks that a survey saw with waiters. Used by one thread at a time. */
final class DeadlockSearch {
    private static final int MOST_LOCKS = 1_000;

    private record Contended(Recipe recipe, Set<List<Acl>> acls) {}

    /** A deadlock, and the access control lists of the znodes that it reveals. Immutable. */
    record Deadlock(Problem problem, Set<List<Acl>> acls) {}

    /**
     * What was found. Immutable.
     *
     * @param alarms one for each deadlock
     * @param byPath the one that each lock is part of
     * @param isComplete whether all locks were searched
     */
    record Result(List<Alarm> alarms, Map<String, Deadlock> byPath, boolean isComplete) {}

    private final Map<String, Contended> locks = new TreeMap<>();
    private boolean isComplete = true;

    /**
     * Adds a lock or a semaphore with waiters.
     *
     * @param acls the lists of the znodes that its path and its holders reveal
     */
    void add(Recipe recipe, Set<List<Acl>> acls) {
        if (locks.size() < MOST_LOCKS && recipe.holding().size() == recipe.holders()) {
            locks.put(recipe.path(), new Contended(recipe, acls));
        } else {
            isComplete = false;
        }
    }

    /** {@return the sessions that may be part of a deadlock} */
    Set<Long> holders() {
        Set<Long> sessions = new HashSet<>();
        locks.values().forEach(lock -> lock.recipe.holding().forEach(holder -> sessions.add(holder.sessionId())));
        return sessions;
    }

    /**
     * {@return the deadlocks}
     *
     * @param places those of the {@link #holders}
     */
    Result find(SessionPlaces places) {
        WaitGraph graph = new WaitGraph();
        Map<Long, List<Acl>> aclsOfWaiters = new HashMap<>();
        places.byPath().forEach((path, place) -> {
            String parent = ZnodePath.parent(path);
            Contended lock = locks.getOrDefault(parent, locks.get(ZnodePath.parent(parent)));
            if (lock != null && waitsFor(lock.recipe, path, place) && isUnchanged(lock.recipe, places)) {
                List<Participant> holders = lock.recipe.holding().stream()
                        .map(each -> each.as("holder"))
                        .toList();
                graph.add(new WaitGraph.Wait(lock.recipe.kind(), lock.recipe.path(), place.as("waiter"), holders));
                aclsOfWaiters.put(place.token(), place.acl());
            }
        });
        List<Alarm> alarms = new ArrayList<>();
        Map<String, Deadlock> byPath = new HashMap<>();
        for (WaitGraph.Chain cycle : graph.cycles()) {
            Alarm alarm = alarm(cycle, aclsOfWaiters);
            alarms.add(alarm);
            Deadlock deadlock = new Deadlock(cycle.problem(), alarm.acls());
            cycle.links().forEach(link -> byPath.put(link.waiting().path(), deadlock));
        }
        return new Result(alarms, byPath, isComplete && places.isWhole());
    }

    private static boolean waitsFor(Recipe recipe, String path, ContenderInfo place) {
        return (recipe.kind() == RecipeKind.SEMAPHORE || ZnodePath.parent(path).equals(recipe.path()))
                && recipe.isWaiting(path, place.token());
    }

    /** The locks were read one after the other, so a cycle among them may never have existed at one moment. */
    private static boolean isUnchanged(Recipe recipe, SessionPlaces places) {
        return recipe.kind() == RecipeKind.SEMAPHORE
                || recipe.holding().stream()
                        .allMatch(holder -> places.byPath().containsKey(ZnodePath.child(recipe.path(), holder.name())));
    }

    private Alarm alarm(WaitGraph.Chain cycle, Map<Long, List<Acl>> aclsOfWaiters) {
        Set<Long> sessions = new HashSet<>();
        Set<List<Acl>> acls = new HashSet<>();
        for (WaitGraph.Link link : cycle.links()) {
            sessions.add(link.holder().session());
            acls.addAll(Objects.requireNonNull(locks.get(link.waiting().path())).acls);
            acls.add(Objects.requireNonNull(
                    aclsOfWaiters.get(link.waiting().waiter().token())));
        }
        String path = cycle.links().get(0).waiting().path();
        return Alarm.of(AlarmKind.DEADLOCK, path, cycle.since(), cycle.problem())
                .revealing(sessions, acls);
    }
}
