package io.pinfold.console.history;

import io.pinfold.console.monitor.Alarm;
import io.pinfold.console.monitor.Health;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/** Adds to the history which alarms are raised and cleared. All viewers share the history, so it contains no paths. Not thread-safe. */
final class AlarmEvents {
    private final History history;
    private final Set<String> raised = new TreeSet<>();

    /** Continues with the alarms that the history shows as raised, so that a restart neither repeats nor forgets one. */
    AlarmEvents(History history) {
        this.history = history;
        Set<String> seen = new HashSet<>();
        for (Event event : history.events(Event.Lane.ALARMS)) {
            if (seen.add(event.detail()) && event.kind() == Event.Kind.ALARM_RAISED) {
                raised.add(event.detail());
            }
        }
    }

    /** Records how the alarms differ from those of the last call, and adds their number to a point if it is known. */
    void update(Health health, long atMillis, Point point) {
        Set<String> now = new TreeSet<>();
        for (Alarm alarm : health.alarms()) {
            now.add(alarm.kind() + (alarm.kind().concernsMembers() ? " (" + alarm.subject() + ")" : ""));
        }
        for (String alarm : now) {
            if (raised.add(alarm)) {
                history.add(Event.of(atMillis, Event.Kind.ALARM_RAISED, 0, alarm));
            }
        }
        if (health.totals() != null) { // a member that has not checked yet clears no alarm
            raised.stream()
                    .filter(alarm -> !now.contains(alarm))
                    .forEach(alarm -> history.add(Event.of(atMillis, Event.Kind.ALARM_CLEARED, 0, alarm)));
            raised.retainAll(now);
        }
        if (!now.isEmpty() || health.unchecked().isEmpty()) {
            point.add(Measure.ALARMS, health.alarms().size());
        }
    }
}
