package io.pinfold.console.monitor;

import io.pinfold.client.PinfoldClient;
import io.pinfold.console.diagnosis.Diagnosis;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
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
 * @param paths the paths with an alarm, as tokens
 * @param silentMillis for how long holders have been silent, by their tokens, which reveal neither a path nor a session
 * @param appliedZxid the last change that the member had at its last check
 * @param clockMillis its clock when it answered
 * @param figures its load at its last check, by the names of the fields of the console's page Ensemble
 */
public record MemberReport(
        Health health,
        AlarmedPaths paths,
        Map<Long, Long> silentMillis,
        long appliedZxid,
        long clockMillis,
        Map<String, String> figures) {
    private static final String PATHS = "Paths ";
    private static final String TREE_CHECKED = "Tree checked";
    private static final String WAIT_LIMIT = "Wait limit ms";
    private static final String FIGURE = "Figure ";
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
        paths.tokens().forEach((kind, tokens) -> lines.add(PATHS + kind + ": " + String.join(" ", tokens)));
        figures.forEach((name, value) -> lines.add(FIGURE + name + ": " + value));
        lines.add(TREE_CHECKED + ": " + paths.isCurrent());
        lines.add(WAIT_LIMIT + ": " + paths.waitLimitMillis());
        lines.add(APPLIED + ": " + appliedZxid);
        lines.add(CLOCK + ": " + clockMillis);
        return String.join("\n", lines) + "\n";
    }

    private static String fields(Alarm alarm) {
        return alarm.kind() + "\t" + alarm.subject() + "\t" + alarm.since().toEpochMilli() + "\t" + alarm.cause() + "\t"
                + alarm.nextStep();
    }

    /**
     * {@return the report in an answer; empty if it has none that is whole}
     *
     * @param facts the lines of the answer, by the name before each colon
     */
    public static Optional<MemberReport> parse(Map<String, String> facts) {
        List<Alarm> alarms = new ArrayList<>();
        List<Alarm> pending = new ArrayList<>();
        List<String> unchecked = new ArrayList<>();
        Map<Long, Long> silent = new HashMap<>();
        Map<String, String> figures = new HashMap<>();
        Map<AlarmKind, Set<String>> tokens = new EnumMap<>(AlarmKind.class);
        for (AlarmKind kind : AlarmKind.values()) {
            if (facts.containsKey(PATHS + kind)) {
                tokens.put(
                        kind,
                        Set.copyOf(List.of(facts.getOrDefault(PATHS + kind, "").split(" "))));
            }
        }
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
                } else if (name.startsWith(FIGURE)) {
                    figures.put(name.substring(FIGURE.length()), value);
                }
            });
            return Optional.of(new MemberReport(
                    new Health(alarms, pending, unchecked, null),
                    new AlarmedPaths(
                            tokens,
                            Boolean.parseBoolean(facts.getOrDefault(TREE_CHECKED, String.valueOf(unchecked.isEmpty()))),
                            Long.parseLong(facts.getOrDefault(WAIT_LIMIT, "0"))),
                    silent,
                    Long.parseLong(facts.getOrDefault(APPLIED, "")),
                    Long.parseLong(facts.getOrDefault(CLOCK, "")),
                    figures));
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
                        Visibility.PUBLIC));
    }

    private static String unknown(String line) {
        return "A member with a newer version reports an alarm that this version does not know: "
                + line.replace('\t', ' ');
    }

    /** {@return whether an answer has the beginning of a report, but not its end} */
    public static boolean isTruncated(Map<String, String> facts) {
        return !facts.containsKey(CLOCK)
                && facts.keySet().stream().anyMatch(name -> name.startsWith(ALARM) || name.startsWith(PENDING));
    }

    /**
     * {@return a diagnosis with what only servers know: silent holders, and the alarms of its path}
     *
     * @param client the client that made the diagnosis
     * @param chroot the znode that the paths of the diagnosis are relative to; empty for the root
     */
    public Diagnosis addTo(Diagnosis found, PinfoldClient client, String chroot) {
        return new PathAlarms(this, found, client, chroot).diagnosis();
    }
}
