package io.pinfold.console.monitor;

import io.pinfold.Acl;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.PathDiagnoser;
import io.pinfold.console.diagnosis.Problem;
import io.pinfold.console.diagnosis.WaitGraph;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.QuotaUse;
import io.pinfold.server.tree.Znode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One pass through the tree: the metrics of its recipes and quotas, and their conditions. Its memory does not depend on their number.
 * Used by one thread at a time: the node loop during the walk, then the monitor.
 */
final class TreeSurvey implements TreeWalk.Visitor, Scan {
    private static final double NEARLY_USED = 0.9;
    private static final int MAX_LISTED_OF_A_KIND = 5;
    private static final int MAX_SILENT = 100;
    /** The search for deadlocks keeps this many holders. */
    private static final int MAX_STALLED_HOLDERS = 2_000;
    /** A lock that changes hands faster is not part of a deadlock. */
    private static final long STALLED_MILLIS = 1_000;

    private static final String TOO_LONG =
            "Locks, queues and quotas with paths of more than " + TreeCursor.MAX_PATH_BYTES
                    + " bytes are not checked; shorten these paths, or add a znode above them to pinfold.alarmIgnoredPaths.";
    private static final String DEADLOCKS_UNKNOWN =
            "Deadlocks cannot be ruled out: too many locks have waiters, or their holders own too many znodes.";

    /**
     * A cycle of waits. Threads that share their sessions make cycles come and go, but a deadlock stays the same. Immutable.
     *
     * @param visibility who may see its locks
     * @param since when its last wait began
     * @param firstSeenNanos when a survey first found it, by {@link System#nanoTime}
     * @param hasLasted whether the surveys have found it for the alarm delay
     */
    record Deadlock(Problem problem, Visibility visibility, Instant since, long firstSeenNanos, boolean hasLasted) {}

    /** The conditions of one kind that are not listed, with the start of the oldest. */
    private record LeftOut(int count, Instant since) {
        LeftOut plus(LeftOut other) {
            return new LeftOut(count + other.count, since.isBefore(other.since) ? since : other.since);
        }
    }

    /**
     * What a survey found. Immutable.
     *
     * @param startNanos when it began, by {@link System#nanoTime}
     * @param conditions what may be an alarm
     * @param tokens see {@link AlarmedPaths}
     * @param deadlocks the deadlock that each lock is part of, by path
     * @param silentMillis for how long holders have been silent, by their tokens
     * @param hasIgnoredFullQuota whether a subtree that raises no alarms has nearly used its quota
     * @param metrics in the format of Prometheus
     */
    record Result(
            long startNanos,
            List<Alarm> conditions,
            List<String> unchecked,
            Map<AlarmKind, Set<String>> tokens,
            Map<String, Deadlock> deadlocks,
            Map<Long, Long> silentMillis,
            boolean hasIgnoredFullQuota,
            RecipeTotals totals,
            String metrics) {}

    private final long startNanos = System.nanoTime();
    private final RecipeRules rules;
    private final Predicate<List<Acl>> isPublic;
    private final Map<Long, Long> silentAtLeader;
    private final TreeWalk walk = new TreeWalk(this);
    private final RecipeMetrics metrics = new RecipeMetrics();
    private final Map<String, Recipe> stalled = new HashMap<>();
    private final Map<Long, Long> silentMillis = new HashMap<>();
    /** The oldest of each kind; the youngest of them is the first. */
    private final Map<AlarmKind, PriorityQueue<Alarm>> conditions = new EnumMap<>(AlarmKind.class);

    private final Map<AlarmKind, LeftOut> leftOut = new EnumMap<>(AlarmKind.class);
    private final Map<AlarmKind, Set<String>> tokens = new EnumMap<>(AlarmKind.class);
    private final Set<String> unchecked = new LinkedHashSet<>();
    private int stalledHolders;
    private boolean isAbandoned;
    private boolean hasIgnoredFullQuota;
    private @Nullable Znode root;
    private @Nullable RecipeScan reading;
    private @Nullable SessionWaits waits;
    private long nowMillis;
    private long nowNanos;

    /**
     * Prepares a survey.
     *
     * @param isPublic whether everybody may read a znode
     * @param silentAtLeader what the leader said last about silent holders: no other member knows when a client was heard
     */
    TreeSurvey(RecipeRules rules, Predicate<List<Acl>> isPublic, Map<Long, Long> silentAtLeader) {
        this.rules = rules;
        this.isPublic = isPublic;
        this.silentAtLeader = silentAtLeader;
    }

    /**
     * Runs a slice on the node loop.
     *
     * @param leaderMillis the time by the clock of the leader
     * @param engineNanos the time on the engine's clock
     * @return whether there is more to do
     */
    boolean slice(EngineView view, long leaderMillis, long engineNanos) {
        nowMillis = leaderMillis;
        nowNanos = engineNanos;
        Znode now = view.znode(ZnodePath.ROOT);
        isAbandoned = root != null && !root.equals(now);
        root = now;
        return !isAbandoned && slice(view);
    }

    /** {@return whether it has no result, because a snapshot replaced the tree} */
    boolean isAbandoned() {
        return isAbandoned;
    }

    @Override
    public boolean step(EngineView view) {
        if (waits != null) {
            return waits.step(view);
        }
        if (reading != null) {
            if (!reading.step(view)) {
                Recipe recipe = reading.result();
                reading = null;
                if (recipe != null && recipe.job() == null) {
                    check(view, recipe);
                }
            }
        } else if (!walk.step(view)) {
            List<Long> holders = stalled.values().stream()
                    .flatMap(recipe -> recipe.holding().stream())
                    .map(ContenderInfo::sessionId)
                    .toList();
            waits = new SessionWaits(holders, stalled::get, visibility -> true);
        }
        return true;
    }

    @Override
    public void candidate(EngineView view, String path) {
        reading = new RecipeScan(view, path, null, nowMillis);
    }

    private void check(EngineView view, Recipe recipe) {
        metrics.add(recipe, recipe.visibility().allows(isPublic), nowMillis);
        boolean isHolderSilent = recipe.queue() == null && checkSilence(view, recipe);
        if (rules.isIgnored(recipe.path())) {
            return;
        }
        if (recipe.kind().isBlocking()
                && recipe.waiters() > 0
                && nowMillis - recipe.waitingSinceMillis() >= STALLED_MILLIS) {
            stalledHolders += Math.max(1, recipe.holding().size());
            if (stalledHolders <= MAX_STALLED_HOLDERS && recipe.holding().size() == recipe.holders()) {
                stalled.put(recipe.path(), recipe);
            } else {
                unchecked.add(DEADLOCKS_UNKNOWN);
            }
        }
        for (RecipeRules.Condition condition : rules.conditions(recipe, nowMillis)) {
            if (condition.kind() != AlarmKind.LONG_WAIT || !isHolderSilent) { // one cause raises one alarm
                add(recipe.path(), recipe.stat(), alarm(recipe, condition));
            }
        }
    }

    private static Alarm alarm(Recipe recipe, RecipeRules.Condition condition) {
        Visibility visibility = recipe.queue() == null ? recipe.withHolders() : recipe.visibility();
        Problem all = condition.problem();
        for (Problem more : recipe.problems(visibility.acls()::contains)) {
            all = new Problem(all.name(), all.cause() + "; " + more.cause(), more.remedy());
        }
        return Alarm.of(condition.kind(), recipe.path(), Instant.ofEpochMilli(condition.sinceMillis()), all)
                .revealing(Set.of(), visibility);
    }

    /** {@return whether others wait for a silent holder} */
    private boolean checkSilence(EngineView view, Recipe recipe) {
        boolean isBlocking = false;
        for (ContenderInfo holder : recipe.holding()) {
            long silent = silence(view, holder);
            if (silent > 0 && recipe.waiters() > 0 && !isBlocking && !rules.isIgnored(recipe.path())) {
                Problem problem = Problem.silentHolder(holder.as("holder"), silent);
                add(
                        recipe.path(),
                        recipe.stat(),
                        Alarm.of(
                                        AlarmKind.HOLDER_SILENT,
                                        recipe.path(),
                                        Instant.ofEpochMilli(nowMillis - silent),
                                        problem)
                                .revealing(Set.of(holder.sessionId()), recipe.withHolders()));
                isBlocking = true;
            }
        }
        return isBlocking;
    }

    /** Records a holder that has been silent for too long. {@return for how long; 0 if it has not} */
    private long silence(EngineView view, ContenderInfo holder) {
        long endNanos = view.sessionEndNanos(holder.sessionId());
        Integer timeout = view.sessions().timeoutMillis(holder.sessionId());
        if (timeout == null) {
            return 0;
        }
        long silent = endNanos < 0
                ? silentAtLeader.getOrDefault(holder.token(), 0L)
                : timeout - TimeUnit.NANOSECONDS.toMillis(endNanos - nowNanos);
        if (silent <= timeout / 2) { // clients send something three times in each timeout at least
            return 0;
        }
        if (silentMillis.size() < MAX_SILENT) {
            silentMillis.put(holder.token(), silent);
        }
        if (silentMillis.size() == MAX_SILENT) { // also on a follower, which gets no more than these from the leader
            unchecked.add("Some silent holders may be missing: at least " + MAX_SILENT + " holders are silent.");
        }
        return silent;
    }

    @Override
    public void quota(EngineView view, String path, QuotaUse use) {
        Znode limits = view.znode(TreeWalk.QUOTAS + path + "/" + TreeWalk.QUOTA_LIMITS);
        // The subtree of a quota may be missing; its path then reveals the ancestors that exist.
        Znode nearest = view.znode(path);
        for (String at = path; nearest == null; nearest = view.znode(at)) {
            at = ZnodePath.parent(at);
        }
        Visibility visibility = Visibility.of(nearest).and(Visibility.of(Objects.requireNonNull(limits)));
        metrics.add(path, visibility.allows(isPublic), use);
        double znodes = RecipeMetrics.ratio(use.count(), use.countLimit());
        double bytes = RecipeMetrics.ratio(use.bytes(), use.bytesLimit());
        boolean isNearlyUsed = Math.max(znodes, bytes) >= NEARLY_USED;
        if (rules.isIgnored(path)) {
            hasIgnoredFullQuota |= isNearlyUsed;
        } else if (isNearlyUsed) {
            String used = znodes >= bytes
                    ? use.count() + " of the " + use.countLimit() + " znodes"
                    : use.bytes() + " of the " + use.bytesLimit() + " bytes";
            add(
                    path,
                    nearest.stat(),
                    Alarm.of(
                                    AlarmKind.QUOTA_NEARLY_USED,
                                    path,
                                    Instant.ofEpochMilli(nowMillis),
                                    "the subtree uses " + used + " that its quota allows",
                                    "delete what is not needed, or raise the limit with setquota")
                            .revealing(Set.of(), visibility));
        }
    }

    @Override
    public void tooLong(String parent) {
        if (!rules.isIgnored(parent)) {
            unchecked.add(TOO_LONG);
        }
    }

    private void add(String path, Stat stat, Alarm condition) {
        addToken(condition.kind(), path, stat);
        list(condition);
    }

    private void list(Alarm condition) {
        PriorityQueue<Alarm> oldest =
                conditions.computeIfAbsent(condition.kind(), kind -> new PriorityQueue<>(Alarm.ORDER.reversed()));
        oldest.add(condition);
        if (oldest.size() > MAX_LISTED_OF_A_KIND) {
            leftOut.merge(condition.kind(), new LeftOut(1, oldest.remove().since()), LeftOut::plus);
        }
    }

    private void addToken(AlarmKind kind, String path, Stat stat) {
        Set<String> known = tokens.computeIfAbsent(kind, any -> new HashSet<>());
        known.add(known.size() < AlarmedPaths.MAX_TOKENS ? AlarmedPaths.token(path, stat) : AlarmedPaths.MORE);
    }

    private Map<String, Deadlock> findDeadlocks(SessionWaits found, Map<String, Deadlock> earlier) {
        long seenNanos = System.nanoTime();
        Map<String, Deadlock> byPath = new HashMap<>();
        for (WaitGraph.Chain cycle : found.graph().cycles()) {
            Set<Long> sessions = new HashSet<>();
            Visibility visibility = Visibility.PUBLIC;
            for (WaitGraph.Link link : cycle.links()) {
                sessions.add(link.holder().session());
                visibility = visibility.and(found.visibilityOf(link.waiting()));
            }
            String path = cycle.links().get(0).waiting().path();
            Deadlock before = earlier.get(path);
            long firstSeen = before != null && before.since.equals(cycle.since()) ? before.firstSeenNanos : seenNanos;
            boolean hasLasted = seenNanos - firstSeen >= rules.limits().delay().toNanos();
            Deadlock deadlock = new Deadlock(cycle.problem(), visibility, cycle.since(), firstSeen, hasLasted);
            for (WaitGraph.Link link : cycle.links()) {
                Recipe lock = Objects.requireNonNull(stalled.get(link.waiting().path()));
                byPath.merge(
                        lock.path(),
                        deadlock,
                        (one, other) -> one.firstSeenNanos - other.firstSeenNanos <= 0 ? one : other);
                addToken(AlarmKind.DEADLOCK, lock.path(), lock.stat());
                tokens.getOrDefault(AlarmKind.LONG_WAIT, new HashSet<>())
                        .remove(AlarmedPaths.token(lock.path(), lock.stat()));
            }
            list(Alarm.of(AlarmKind.DEADLOCK, path, cycle.since(), cycle.problem())
                    .revealing(sessions, visibility));
        }
        if (!found.graph().gaps().isEmpty()) {
            unchecked.add(DEADLOCKS_UNKNOWN);
        }
        return byPath;
    }

    /**
     * {@return what was found, after the last step} Not on the node loop.
     *
     * @param previous the result of the survey before; null if there is none
     */
    Result result(@Nullable Result previous) {
        Map<String, Deadlock> deadlocks =
                waits == null ? Map.of() : findDeadlocks(waits, previous == null ? Map.of() : previous.deadlocks);
        List<Alarm> all = new ArrayList<>();
        conditions.values().forEach(all::addAll);
        // One cause raises one alarm.
        all.removeIf(alarm -> alarm.kind() == AlarmKind.LONG_WAIT && deadlocks.containsKey(alarm.subject()));
        leftOut.forEach((kind, others) -> all.add(Alarm.of(
                kind,
                Alarm.OTHER_PATHS,
                others.since,
                "the same is true of " + PathDiagnoser.counted(others.count, "more path", "more paths"),
                "resolve the listed alarms, and the next ones will be listed")));
        return new Result(
                startNanos,
                all,
                List.copyOf(unchecked),
                tokens,
                deadlocks,
                silentMillis,
                hasIgnoredFullQuota,
                metrics.totals(),
                metrics.text());
    }
}
