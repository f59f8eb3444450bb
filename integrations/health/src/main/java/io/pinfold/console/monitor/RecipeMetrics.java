package io.pinfold.console.monitor;

import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.server.tree.QuotaUse;
import java.util.List;

/**
 * The metrics of the recipes and quotas of one survey. Not thread-safe.
 *
 * <p>A lock gets its own label only after a client has waited for it for a second or held it for a minute.
 */
final class RecipeMetrics {
    private static final String HOLDERS = "pinfold_lock_holders";
    private static final String WAITERS = "pinfold_lock_waiters";
    private static final String LONGEST_WAIT = "pinfold_lock_longest_wait_seconds";
    private static final String LEADERS = "pinfold_election_leaders";
    private static final String CANDIDATES = "pinfold_election_candidates";
    private static final String ITEMS = "pinfold_queue_items";
    private static final String OLDEST_ITEM = "pinfold_queue_oldest_item_seconds";
    private static final String DEAD_LETTERS = "pinfold_queue_dead_letters";

    /** Locks with a name for each order or user come and go; each label would be a new time series. */
    private static final int LABEL_AFTER_WAIT_SECONDS = 1;

    private static final int LABEL_AFTER_HOLD_SECONDS = 60;
    private static final double MILLIS_PER_SECOND = 1000;

    private final PathGauges locks = new PathGauges(HOLDERS, WAITERS, LONGEST_WAIT);
    private final PathGauges elections = new PathGauges(LEADERS, CANDIDATES, "pinfold_election_longest_wait_seconds");
    private final PathGauges queues = new PathGauges(
            ITEMS, "pinfold_queue_claimed_items", "pinfold_queue_delayed_items", OLDEST_ITEM, DEAD_LETTERS);
    private final PathGauges quotas = new PathGauges(
            "pinfold_quota_znodes",
            "pinfold_quota_znodes_limit",
            "pinfold_quota_bytes",
            "pinfold_quota_bytes_limit",
            "pinfold_quota_used_ratio");

    void add(Recipe recipe, boolean isPublic, long nowMillis) {
        QueueCounts queue = recipe.queue();
        double wait = secondsSince(recipe.waitingSinceMillis(), nowMillis);
        if (queue != null) {
            queues.add(
                    recipe.path(),
                    isPublic,
                    queue.items() + queue.dead(),
                    queue.items(),
                    queue.claimed(),
                    queue.delayed(),
                    secondsSince(queue.dueSinceMillis(), nowMillis),
                    queue.dead());
        } else if (recipe.kind() == RecipeKind.ELECTION) {
            elections.add(recipe.path(), isPublic, recipe.waiters(), recipe.holders(), recipe.waiters(), wait);
        } else {
            ContenderInfo holder = recipe.first();
            boolean lasts = wait >= LABEL_AFTER_WAIT_SECONDS
                    || holder != null && secondsSince(holder.sinceMillis(), nowMillis) >= LABEL_AFTER_HOLD_SECONDS;
            locks.add(recipe.path(), isPublic && lasts, wait, recipe.holders(), recipe.waiters(), wait);
        }
    }

    void add(String path, boolean isPublic, QuotaUse use) {
        double ratio = Math.max(ratio(use.count(), use.countLimit()), ratio(use.bytes(), use.bytesLimit()));
        quotas.add(
                path,
                isPublic,
                ratio,
                (double) use.count(),
                (double) Math.max(0, use.countLimit()),
                (double) use.bytes(),
                (double) Math.max(0, use.bytesLimit()),
                ratio);
    }

    /** {@return the share of a limit that is used; 0 without a limit, and for a limit that allows nothing} */
    static double ratio(long used, long limit) {
        return limit > 0 ? (double) used / (double) limit : 0;
    }

    private static double secondsSince(long sinceMillis, long nowMillis) {
        return sinceMillis == 0 ? 0 : (double) Math.max(0, nowMillis - sinceMillis) / MILLIS_PER_SECOND;
    }

    RecipeTotals totals() {
        return new RecipeTotals(
                Math.round(locks.total(HOLDERS)),
                Math.round(locks.total(WAITERS)),
                Math.round(locks.total(LONGEST_WAIT) * MILLIS_PER_SECOND),
                Math.round(elections.total(LEADERS)),
                Math.round(elections.total(CANDIDATES)),
                Math.round(queues.total(ITEMS)),
                Math.round(queues.total(OLDEST_ITEM) * MILLIS_PER_SECOND),
                Math.round(queues.total(DEAD_LETTERS)));
    }

    /** {@return all in the format of Prometheus} */
    String text() {
        StringBuilder text = new StringBuilder();
        List.of(locks, elections, queues, quotas).forEach(gauges -> gauges.write(text));
        return text.toString();
    }
}
