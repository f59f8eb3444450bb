package io.pinfold.console.monitor;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.Problem;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.server.admin.MonitorProvider.Limits;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One pass through the tree: the metrics of its recipes and quotas, and their conditions. Its memory does not depend on their number.
 * Used by one thread at a time: the node loop during the walk, then the monitor.
 */
final class TreeSurvey implements TreeWalk.Visitor {
    private static final double NEARLY_USED = 0.9;
    private static final int MOST_OF_A_KIND = 5;
    private static final int MOST_SILENT = 100;
    private static final String TOO_LONG = "Locks, queues and quotas with paths of more than " + TreeWalk.LONGEST_PATH
            + " bytes are not checked; shorten these paths, or add a znode above them to pinfold.alarmIgnoredPaths.";
    /** A lock that changes hands faster is in no deadlock. */
    private static final long STALLED_MILLIS = 1_000;

    /**
     * What a survey found. Immutable.
     *
     * @param conditions what may be an alarm
     * @param deadlocks the deadlock that each lock is part of, by path
     * @param silentMillis for how long holders have been silent, by their tokens
     * @param metrics in the format of Prometheus
     */
    record Result(
            List<Alarm> conditions,
            List<String> unchecked,
            Map<String, DeadlockSearch.Deadlock> deadlocks,
            Map<Long, Long> silentMillis,
            RecipeTotals totals,
            String metrics) {}

    private final Limits limits;
    private final Predicate<List<Acl>> isPublic;
    private final Map<Long, Long> silentAtLeader;
    private final TreeWalk walk = new TreeWalk(this);
    private final RecipeMetrics metrics = new RecipeMetrics();
    private final DeadlockSearch deadlocks = new DeadlockSearch();
    private final Map<Long, Long> silentMillis = new HashMap<>();
    /** The oldest of each kind; the youngest of them is the first. */
    private final Map<AlarmKind, PriorityQueue<Alarm>> conditions = new EnumMap<>(AlarmKind.class);

    private final Map<AlarmKind, Integer> leftOut = new EnumMap<>(AlarmKind.class);
    private final Set<String> unchecked = new LinkedHashSet<>();
    private @Nullable SessionPlaces places;
    private long nowMillis;
    private long nowNanos;

    /**
     * Prepares a survey.
     *
     * @param isPublic whether everybody may read a znode
     * @param silentAtLeader what the leader said last about silent holders: no other member knows when a client was heard
     */
    TreeSurvey(Limits limits, Predicate<List<Acl>> isPublic, Map<Long, Long> silentAtLeader) {
        this.limits = limits;
        this.isPublic = isPublic;
        this.silentAtLeader = silentAtLeader;
    }

    /**
     * Takes a short step on the node loop.
     *
     * @param leaderMillis the time by the clock of the leader
     * @param engineNanos the time on the engine's clock
     * @return whether there is more to do
     */
    boolean step(EngineView view, long leaderMillis, long engineNanos) {
        nowMillis = leaderMillis;
        nowNanos = engineNanos;
        if (!walk.step(view, nowMillis)) {
            places = SessionPlaces.of(view, deadlocks.holders());
        }
        return places == null;
    }

    @Override
    public void recipe(EngineView view, Recipe recipe) {
        Set<List<Acl>> acls = aclsDownTo(view, recipe.path());
        metrics.add(recipe, acls.stream().allMatch(isPublic), nowMillis);
        recipe.holding().forEach(holder -> acls.add(holder.acl()));
        recipe.holding().forEach(holder -> checkSilence(view, recipe, holder, acls));
        QueueCounts queue = recipe.queue();
        if (queue != null) {
            checkQueue(recipe.path(), queue, acls);
        } else if (recipe.kind() != RecipeKind.ELECTION && hasPassed(recipe.waitingSinceMillis(), STALLED_MILLIS)) {
            checkWait(recipe, acls);
        }
    }

    /** A path reveals the names of all znodes above it. */
    private static Set<List<Acl>> aclsDownTo(EngineView view, String path) {
        Set<List<Acl>> acls = new HashSet<>();
        for (String at = path; ; at = ZnodePath.parent(at)) {
            Znode node = view.znode(at);
            if (node != null) {
                acls.add(node.acl());
            }
            if (at.equals(ZnodePath.ROOT)) {
                return acls;
            }
        }
    }

    private boolean hasPassed(long sinceMillis, long millis) {
        return sinceMillis != 0 && nowMillis - sinceMillis >= millis;
    }

    private void checkSilence(EngineView view, Recipe recipe, ContenderInfo holder, Set<List<Acl>> acls) {
        long endNanos = view.sessionEndNanos(holder.sessionId());
        Integer timeout = view.sessions().timeoutMillis(holder.sessionId());
        if (timeout == null) {
            return;
        }
        long silent = endNanos < 0
                ? silentAtLeader.getOrDefault(holder.token(), 0L)
                : timeout - TimeUnit.NANOSECONDS.toMillis(endNanos - nowNanos);
        if (silent <= timeout / 2) { // clients send something three times in each timeout at least
            return;
        }
        if (silentMillis.size() < MOST_SILENT) {
            silentMillis.put(holder.token(), silent);
        }
        if (recipe.waiters() > 0) {
            Problem problem = Problem.silentHolder(holder.as("holder"), silent);
            add(Alarm.of(AlarmKind.HOLDER_SILENT, recipe.path(), Instant.ofEpochMilli(nowMillis - silent), problem)
                    .revealing(Set.of(holder.sessionId()), acls));
        }
    }

    private void checkWait(Recipe recipe, Set<List<Acl>> acls) {
        if (!isIgnored(recipe.path())) {
            deadlocks.add(recipe, acls);
        }
        boolean isExplained = recipe.holding().stream().anyMatch(holder -> silentMillis.containsKey(holder.token()));
        if (isExplained
                || !hasPassed(recipe.waitingSinceMillis(), limits.longestWait().toMillis())) {
            return;
        }
        ContenderInfo holder = recipe.first();
        String cause = counted(recipe.waiters(), "waiter", "waiters") + ", the first for "
                + HealthText.duration(nowMillis - recipe.waitingSinceMillis()) + ", behind "
                + (holder == null ? "no holder" : holder.as("holder").title());
        String remedy = "find out what the holder is doing, for example with a thread dump, and restart it if it hangs;"
                + " if such waits are normal here, add the path to pinfold.alarmIgnoredPaths";
        for (Problem problem : recipe.problems(acls::contains)) {
            cause += "; " + problem.cause();
            remedy = problem.remedy();
        }
        Set<Long> sessions =
                recipe.holding().stream().map(ContenderInfo::sessionId).collect(Collectors.toSet());
        add(Alarm.of(
                        AlarmKind.LONG_WAIT,
                        recipe.path(),
                        Instant.ofEpochMilli(recipe.waitingSinceMillis()),
                        cause,
                        remedy)
                .revealing(sessions, acls));
    }

    private void checkQueue(String path, QueueCounts queue, Set<List<Acl>> acls) {
        int waiting = queue.items() - queue.claimed() - queue.delayed();
        if (waiting > 0
                && hasPassed(queue.dueSinceMillis(), limits.longestWait().toMillis())) {
            String cause = counted(waiting, "item waits", "items wait") + ", the oldest for "
                    + HealthText.duration(nowMillis - queue.dueSinceMillis()) + ", and ";
            String remedy;
            if (queue.isPaused()) {
                cause += "the queue is paused";
                remedy = "resume the queue";
            } else if (queue.claimed() == 0) {
                cause += "no consumer has claimed one";
                remedy = "start the consumers, or read their logs";
            } else {
                cause += "consumers work on " + queue.claimed();
                remedy = "add consumers, or find out why they are slow";
            }
            add(Alarm.of(AlarmKind.QUEUE_BACKLOG, path, Instant.ofEpochMilli(queue.dueSinceMillis()), cause, remedy)
                    .revealing(Set.of(), acls));
        }
        if (queue.dead() > 0) {
            add(Alarm.of(
                            AlarmKind.DEAD_LETTERS,
                            path,
                            Instant.ofEpochMilli(nowMillis),
                            counted(queue.dead(), "item was", "items were") + " given up",
                            "look for queue-handler-failed in the logs of the consumers and remove the cause; then retry"
                                    + " the items on the console's page Queues, or take them from deadLetters()")
                    .revealing(Set.of(), acls));
        }
    }

    @Override
    public void quota(EngineView view, String path, QuotaUse use) {
        Set<List<Acl>> acls = aclsDownTo(view, path);
        acls.addAll(aclsDownTo(view, "/zookeeper/quota" + path + "/zookeeper_limits"));
        metrics.add(path, acls.stream().allMatch(isPublic), use);
        double znodes = RecipeMetrics.ratio(use.count(), use.countLimit());
        double bytes = RecipeMetrics.ratio(use.bytes(), use.bytesLimit());
        if (Math.max(znodes, bytes) >= NEARLY_USED) {
            String used = znodes >= bytes
                    ? use.count() + " of the " + use.countLimit() + " znodes"
                    : use.bytes() + " of the " + use.bytesLimit() + " bytes";
            add(Alarm.of(
                            AlarmKind.QUOTA_NEARLY_USED,
                            path,
                            Instant.ofEpochMilli(nowMillis),
                            "the subtree uses " + used + " that its quota allows",
                            "delete what is not needed, or raise the limit with setquota")
                    .revealing(Set.of(), acls));
        }
    }

    @Override
    public void tooLong(String parent) {
        if (!isIgnored(parent)) {
            unchecked.add(TOO_LONG);
        }
    }

    private static String counted(int count, String one, String many) {
        return count + " " + (count == 1 ? one : many);
    }

    private boolean isIgnored(String path) {
        return limits.ignoredPaths().stream().anyMatch(top -> Alarm.isWithin(path, top));
    }

    private void add(Alarm condition) {
        if (isIgnored(condition.subject())) {
            return;
        }
        PriorityQueue<Alarm> oldest =
                conditions.computeIfAbsent(condition.kind(), kind -> new PriorityQueue<>(Alarm.ORDER.reversed()));
        oldest.add(condition);
        if (oldest.size() > MOST_OF_A_KIND) {
            oldest.remove();
            leftOut.merge(condition.kind(), 1, Integer::sum);
        }
    }

    /** {@return what was found, after the last step. Beside the node loop} */
    Result result() {
        DeadlockSearch.Result cycles = deadlocks.find(Objects.requireNonNull(places));
        cycles.alarms().forEach(this::add);
        List<Alarm> all = new ArrayList<>();
        conditions.values().forEach(all::addAll);
        // One cause raises one alarm.
        all.removeIf(
                alarm -> alarm.kind() == AlarmKind.LONG_WAIT && cycles.byPath().containsKey(alarm.subject()));
        leftOut.forEach((kind, count) -> all.add(Alarm.of(
                kind,
                Alarm.OTHER_PATHS,
                Instant.ofEpochMilli(nowMillis),
                "the same is true of " + counted(count, "more path", "more paths"),
                "deal with those that are listed; the next ones then take their places")));
        if (!cycles.isComplete()) {
            unchecked.add(
                    "Deadlocks cannot be ruled out: too many locks have waiters, or their holders have too many znodes.");
        }
        return new Result(all, List.copyOf(unchecked), cycles.byPath(), silentMillis, metrics.totals(), metrics.text());
    }
}
