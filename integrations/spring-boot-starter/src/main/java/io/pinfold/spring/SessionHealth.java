package io.pinfold.spring;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.config.ConfigTree;
import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;
import io.pinfold.framework.StalledWork;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How the application stands with its servers, whether its background work succeeds and its configuration is up to date,
 * and whether it does the leader's work when it leads. Immutable.
 *
 * @param result whether all is well
 * @param details the state of the session, and what else is not well
 */
record SessionHealth(Verdict.Result result, Map<String, String> details) {
    private static final String SESSION = "session";
    private static final String MEMBER = "member";
    private static final String LEADER = "leader";
    private static final String STALLED = "stalled";
    private static final String CONFIG = "config";

    static SessionHealth of(
            PinfoldClient client, Leaders leaders, @Nullable EmbeddedServers embedded, @Nullable ConfigTree config) {
        SessionState state = client.sessionState();
        String session = state.name().toLowerCase(Locale.ROOT);
        String obstacle = embedded == null ? "" : embedded.notReadyReason();
        Checklist work = new Checklist(LEADER);
        leaders.answer(work, LEADER);

        Checklist all = new Checklist(SESSION, MEMBER, LEADER, STALLED, CONFIG);
        Map<String, String> details = new LinkedHashMap<>(Map.of(SESSION, session));
        if (state == SessionState.CONNECTED) { // a server that only serves reads grants no locks
            all.good(SESSION);
        } else {
            all.bad(SESSION, session);
        }
        if (obstacle.isEmpty()) {
            all.good(MEMBER);
        } else {
            all.bad(MEMBER, obstacle);
            details.put(MEMBER, obstacle);
        }
        leaders.answer(all, LEADER);
        if (!work.verdict().isGood()) {
            details.put(LEADER, work.verdict().reason());
        }
        String stalled = StalledWork.of(client).stream()
                .map(one -> one.path() + " since " + one.since() + ": " + one.reason())
                .collect(Collectors.joining("; "));
        if (stalled.isEmpty()) {
            all.good(STALLED);
        } else {
            all.bad(STALLED, stalled);
            details.put(STALLED, stalled);
        }
        if (config == null || config.freshness().live()) {
            all.good(CONFIG);
        } else if (config.isRootLost()) { // not BAD, because all instances would go out of service together
            String missing = "the servers do not have " + config.root() + ", so the last known settings stay in use";
            all.unknown(CONFIG, missing);
            details.put("config-root-missing", missing);
        } else {
            String stale = "changes are not being received: " + config;
            all.bad(CONFIG, stale);
            details.put(CONFIG, stale);
        }
        if (leaders.recipePaths().unnamed()) { // harmless for the only application of an ensemble
            details.put("root", RecipePaths.UNNAMED);
        }
        return new SessionHealth(all.verdict().result(), details);
    }

    /** A rejected setting is not {@code BAD}, because one typo would then take all instances out of service. */
    SessionHealth with(@Nullable LiveProperties live) {
        List<String> beans = live == null ? List.of() : live.rejectingBeans();
        if (beans.isEmpty()) {
            return this;
        }
        Map<String, String> more = new LinkedHashMap<>(details);
        more.put(
                "config-rejected",
                "the beans " + beans + " keep their previous values, and new instances cannot start");
        return new SessionHealth(result == Verdict.Result.GOOD ? Verdict.Result.UNKNOWN : result, more);
    }
}
