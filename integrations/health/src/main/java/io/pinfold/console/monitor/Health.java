package io.pinfold.console.monitor;

import io.pinfold.Acl;
import io.pinfold.evidence.MemberPhrases;
import io.pinfold.server.admin.MemberInfo;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a member has found out about its ensemble. That is healthy only if all three lists are empty. Immutable.
 *
 * @param alarms what needs an operator, the worst first
 * @param pending what is wrong now, but has not been for long enough to be an alarm, such as a member that restarts
 * @param unchecked what could not be checked and why, as sentences
 * @param totals the sums over all recipes; null if they are not known
 */
public record Health(
        List<Alarm> alarms,
        List<Alarm> pending,
        List<String> unchecked,
        @Nullable RecipeTotals totals) {
    /** The verdict that the console and {@code pinfold status} show, the worst first. Only the console waits for the alarm delay before a missing member counts as degraded. */
    public enum State {
        CRITICAL,
        DEGRADED,
        /** Something is wrong, but not for long enough to be an alarm. */
        PENDING,
        UNKNOWN,
        HEALTHY;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * {@return the verdict}
     *
     * @param members the state of the members at this moment, which the last check may not have seen yet
     */
    public State state(State members) {
        if (!alarms.isEmpty()) {
            return alarms.stream().anyMatch(alarm -> alarm.kind().isCritical()) ? State.CRITICAL : State.DEGRADED;
        }
        State own = !pending.isEmpty() ? State.PENDING : unchecked.isEmpty() ? State.HEALTHY : State.UNKNOWN;
        return own.compareTo(members) < 0 ? own : members;
    }

    /** {@return the latest result of a member, with paths that not everybody may read; never blocks} */
    public static Health of(MemberInfo member) {
        return member.monitor().get() instanceof MemberMonitor monitor
                ? monitor.health()
                : unknown(MemberPhrases.about(member.memberId()) + "runs no health checks.");
    }

    /** {@return the result of a member that checked nothing, for a reason in a sentence} */
    public static Health unknown(String reason) {
        return new Health(List.of(), List.of(), List.of(reason), null);
    }

    /** {@return what several members have found out, with each condition once} */
    public static Health merge(Collection<Health> members) {
        Map<String, Alarm> alarms = new HashMap<>();
        Map<String, Alarm> pending = new HashMap<>();
        Set<String> unchecked = new LinkedHashSet<>();
        for (Health member : members) {
            member.alarms.forEach(alarm -> alarms.putIfAbsent(alarm.key(), alarm));
            member.pending.forEach(alarm -> pending.putIfAbsent(alarm.key(), alarm));
            unchecked.addAll(member.unchecked);
        }
        pending.keySet().removeAll(alarms.keySet());
        return new Health(sorted(alarms.values()), sorted(pending.values()), List.copyOf(unchecked), null);
    }

    static List<Alarm> sorted(Collection<Alarm> alarms) {
        return alarms.stream().sorted(Alarm.ORDER).toList();
    }

    /** {@return the same without the paths that a reader may not read} */
    public Health visibleTo(Predicate<List<Acl>> mayRead) {
        return new Health(visible(alarms, mayRead), visible(pending, mayRead), unchecked, totals);
    }

    /** Hidden alarms of a kind look alike, so the oldest stands for all. */
    private static List<Alarm> visible(List<Alarm> all, Predicate<List<Acl>> mayRead) {
        Set<String> keys = new HashSet<>();
        return all.stream()
                .map(alarm -> alarm.visibleTo(mayRead))
                .filter(alarm -> keys.add(alarm.key()))
                .toList();
    }

    /** {@return the same, of which nothing can be relied on any more} */
    Health outdated(String reason) {
        return new Health(alarms, pending, List.of(reason), null);
    }
}
