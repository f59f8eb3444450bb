package io.pinfold.console.monitor;

import io.pinfold.console.diagnosis.Diagnosis;
import io.pinfold.console.diagnosis.Participant;
import io.pinfold.console.diagnosis.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a member tells other members over its links, and {@code pinfold status} and {@code pinfold why} in the four-letter word {@code load}.
 * Immutable.
 *
 * @param health without the paths that not everybody may read, and without totals
 * @param silentMillis for how long holders have been silent, by their tokens, which reveal neither a path nor a session
 * @param appliedZxid the last change that the member had at its last check
 * @param clockMillis its clock when it answered
 */
public record MemberReport(Health health, Map<Long, Long> silentMillis, long appliedZxid, long clockMillis) {
    private static final String ALARM = "Alarm ";
    private static final String PENDING = "Pending ";
    private static final String UNCHECKED = "Unchecked ";
    private static final String SILENT = "Silent ";
    private static final String APPLIED = "Applied";
    /** The last line, so an answer that has it is whole. */
    private static final String CLOCK = "Clock ms";

    private static final int FIELDS = 5;

    /** {@return the lines} */
    String toLines() {
        List<String> lines = new ArrayList<>();
        health.alarms().forEach(alarm -> lines.add(ALARM + lines.size() + ": " + fields(alarm)));
        health.pending().forEach(alarm -> lines.add(PENDING + lines.size() + ": " + fields(alarm)));
        health.unchecked().forEach(reason -> lines.add(UNCHECKED + lines.size() + ": " + reason));
        silentMillis.forEach((token, millis) -> lines.add(SILENT + token + ": " + millis));
        lines.add(APPLIED + ": " + appliedZxid);
        lines.add(CLOCK + ": " + clockMillis);
        return String.join("\n", lines) + "\n";
    }

    private static String fields(Alarm alarm) {
        return alarm.kind() + "\t" + alarm.subject() + "\t" + alarm.since().toEpochMilli() + "\t" + alarm.cause() + "\t"
                + alarm.nextStep();
    }

    /**
     * {@return the report in an answer; empty if it has none that is whole, as that of an older server}
     *
     * @param facts the lines of the answer, by the name before each colon
     */
    public static Optional<MemberReport> parse(Map<String, String> facts) {
        List<Alarm> alarms = new ArrayList<>();
        List<Alarm> pending = new ArrayList<>();
        List<String> unchecked = new ArrayList<>();
        Map<Long, Long> silent = new HashMap<>();
        try {
            facts.forEach((name, value) -> {
                if (name.startsWith(ALARM)) {
                    alarm(value).ifPresentOrElse(alarms::add, () -> unchecked.add(unknown(value)));
                } else if (name.startsWith(PENDING)) {
                    alarm(value).ifPresent(pending::add);
                } else if (name.startsWith(UNCHECKED)) {
                    unchecked.add(value);
                } else if (name.startsWith(SILENT)) {
                    silent.put(Long.parseLong(name.substring(SILENT.length())), Long.parseLong(value));
                }
            });
            return Optional.of(new MemberReport(
                    new Health(alarms, pending, unchecked, null),
                    silent,
                    Long.parseLong(facts.getOrDefault(APPLIED, "")),
                    Long.parseLong(facts.getOrDefault(CLOCK, ""))));
        } catch (NumberFormatException e) {
            return Optional.empty(); // the caller says that there is no report
        }
    }

    private static Optional<Alarm> alarm(String line) {
        String[] fields = line.split("\t", -1);
        return Stream.of(AlarmKind.values())
                .filter(kind -> fields.length >= FIELDS && kind.toString().equals(fields[0]))
                .findFirst()
                .map(kind -> new Alarm(
                        kind,
                        fields[1],
                        Instant.ofEpochMilli(Long.parseLong(fields[2])),
                        fields[3],
                        fields[4],
                        Set.of(),
                        Set.of()));
    }

    private static String unknown(String line) {
        return "A member of a later version has an alarm that this one does not know: " + line.replace('\t', ' ');
    }

    /**
     * {@return a diagnosis with what only servers know: silent holders, and the alarms of its path}
     *
     * @param chroot the znode that the paths of the diagnosis are relative to; empty for the root
     */
    public Diagnosis addTo(Diagnosis found, String chroot) {
        List<String> faults = new ArrayList<>();
        for (Participant holder : found.holders()) {
            Long silent = silentMillis.get(holder.token());
            if (silent != null) {
                faults.add(Problem.silentHolder(holder, silent).text());
            }
        }
        String path = chroot + found.path();
        for (Alarm alarm : health.alarms()) {
            boolean isMissing = switch (alarm.kind()) {
                case LONG_WAIT, QUEUE_BACKLOG, DEAD_LETTERS -> alarm.subject().equals(path);
                case QUOTA_NEARLY_USED -> !alarm.subject().isEmpty() && Alarm.isWithin(path, alarm.subject());
                default -> false; // about the members, or in the diagnosis already
            };
            if (isMissing) {
                faults.add("alarm " + alarm.key() + ": " + alarm.cause() + " " + alarm.nextStep());
            }
        }
        return found.withFaults(faults);
    }
}
