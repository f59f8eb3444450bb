package io.pinfold.server.consensus;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the {@link ModelChecker} explores: a beginning, and how often each kind of event may happen after it. Messages, disk
 * completions and new links are not limited.
 *
 * @param beginning script commands, after which the members 1 to n run and no link is half open
 * @param target the words of the membership change, such as {@code voters 1 2}
 */
record Bounds(String name, List<String> beginning, Map<Event, Integer> limits, String target) {
    static final String TWO = "members voters 1 2; transport; led-by-first";
    static final String THREE = "members voters 1 2 3; transport; led-by-first";

    /** The bounds that CI explores. */
    static final List<Bounds> STANDARD = List.of(
            of("2 voters", TWO, "timeout timeout write restart", ""),
            of("2 voters", TWO, "write restart wipe heartbeat", ""),
            of("2 voters add a third", TWO + "; start 3", "change restart", "voters 1 2 3"),
            of("2 voters add a third", TWO + "; start 3", "change wipe", "voters 1 2 3"),
            of("3 founders", "members voters 1 2 3; transport; start 1 2 3; link all; settle", "timeout unlink", ""),
            of("3 voters", THREE, "timeout sync unlink", ""),
            of("3 voters", THREE, "timeout write", ""),
            of(
                    "3 voters, one with a full window",
                    "memory 0; " + THREE + "; slow 3; propose 1" + " a*300".repeat(4) + "; settle; fast 3",
                    "timeout",
                    ""),
            of(
                    "1 voter, and an observer with a new disk",
                    "memory 0; members voters 1 observers 2; transport; led-by-first; crash 2; wipe 2; start 2",
                    "write compact heartbeat heartbeat",
                    ""),
            of("3 voters", THREE, "write wipe", ""),
            of("3 voters", THREE, "transfer write sync", ""),
            of("3 voters", THREE, "write restart compact", ""),
            of("3 voters remove one", THREE, "change restart", "voters 1 2"),
            of("3 voters, one with a new disk", THREE + "; crash 3; wipe 3; start 3; link all", "wipe", ""));

    /** The bounds of changes by configuration files, which CI explores too. */
    static final List<Bounds> FILES = List.of(
            changing("2 voters remove an observer", "voters 1 2 observers 3", "voters 1 2", "heartbeat unlink"),
            changing("3 voters move one", "voters 1 2 3", "voters 1 2 3 moved 3", "heartbeat"));

    /** The bounds of changes by configuration files that only the extended tier explores. */
    static final List<Bounds> LARGE_FILES = List.of(
            changing("2 voters remove an observer", "voters 1 2 observers 3", "voters 1 2", "heartbeat restart"),
            changing("3 voters move one", "voters 1 2 3", "voters 1 2 3 moved 3", "heartbeat unlink"),
            changing("3 voters move one", "voters 1 2 3", "voters 1 2 3 moved 3", "heartbeat restart"),
            changing("4 voters remove one", "voters 1 2 3 4", "voters 1 2 3", "heartbeat"));

    /** Files that must have no effect, because each fails one condition. CI explores them too. */
    static final List<Bounds> IGNORED_FILES = List.of(
            ignoring("one of two files lacks the observer", "voters 1 2 observers 3", restart("1", "voters 1 2")),
            ignoring("the files keep two of three voters", "voters 1 2 3", restart("1 2", "voters 1 2")),
            ignoring(
                    "the files keep one of two voters",
                    "voters 1 2",
                    "; edit 3 voters 1 3; start 3" + restart("1", "voters 1 3")),
            afterReconfig("the files lack an observer that reconfig added", "voters 1 2", "voters 1 2 observers 3"),
            afterReconfig("the files list an observer that reconfig removed", "voters 1 2 observers 3", "voters 1 2"));

    /** The bounds that take too long for CI. {@code -Dbounds=large} explores them. */
    static final List<Bounds> LARGE = List.of(of(
            "3 voters and a learner, with a joint membership in flight",
            THREE
                    + "; start 4; change 1 voters 1 2 3 4; settle; link 2-4 3-4; block 1>2 1>3; link 1-4; run 100; unblock 1>2 1>3",
            "restart",
            ""));

    static List<Bounds> all() {
        return Stream.of(STANDARD, FILES, IGNORED_FILES, LARGE_FILES, LARGE)
                .flatMap(List::stream)
                .toList();
    }

    /** {@return the commands that start members with reconfig disabled} */
    static String following(String members) {
        return "members " + members + "; follow-files; transport; led-by-first";
    }

    /** {@return further commands that start some members with another file, and leave them without links} */
    static String restart(String ids, String file) {
        return "; edit " + ids + " " + file + "; crash " + ids + "; start " + ids;
    }

    /** Member 2 restarts last, and the next heartbeat of member 1 begins the change. */
    private static Bounds changing(String name, String members, String file, String events) {
        String first = file.contains("3") ? "1 3" : "1";
        String beginning = following(members) + "; intend " + file + restart(first, file)
                + "; link all; timeout 1; run 100" + restart("2", file) + "; link all; settle";
        return of(name + " by their files", beginning, events, "");
    }

    private static Bounds ignoring(String name, String members, String edits) {
        String beginning = following(members) + "; intend " + members + edits + "; link all; timeout 1; run 100";
        return of(name, beginning, "heartbeat heartbeat unlink", "");
    }

    private static Bounds afterReconfig(String name, String before, String after) {
        String start = before.contains("3") ? "" : "; start 3";
        String change = "; change 1 " + after + "; link all; run 100; link all; run 100; intend " + after;
        return of(name, following(before) + start + change, "heartbeat write unlink", "");
    }

    static List<String> commands(String separatedBySemicolons) {
        return Arrays.stream(separatedBySemicolons.split(";", -1))
                .map(String::strip)
                .filter(command -> !command.isEmpty())
                .toList();
    }

    enum Event {
        TIMEOUT,
        HEARTBEAT,
        WRITE,
        SYNC,
        RESTART,
        UNLINK,
        WIPE,
        CHANGE,
        TRANSFER,
        COMPACT
    }

    /**
     * @param beginning commands, separated by semicolons
     * @param events a word for each event that may happen, such as {@code timeout timeout write}
     */
    static Bounds of(String name, String beginning, String events, String target) {
        Map<Event, Integer> limits = new EnumMap<>(Event.class);
        Script.words(events)
                .forEach(word -> limits.merge(Event.valueOf(word.toUpperCase(Locale.ROOT)), 1, Integer::sum));
        return new Bounds(name + ": " + events, commands(beginning), limits, target);
    }
}
