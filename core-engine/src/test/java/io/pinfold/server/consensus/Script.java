package io.pinfold.server.consensus;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.StringTokenizer;
import java.util.function.IntToLongFunction;

/**
 * A scenario as text. A line that begins with {@code >} is a command; the indented lines behind it are what came of it; all
 * others are for the reader. See the README beside the scripts for the commands.
 */
final class Script {
    private static final String OUTPUT = "  ";

    final SmallCluster cluster;

    Script() {
        this(new SmallCluster());
    }

    Script(SmallCluster cluster) {
        this.cluster = cluster;
    }

    /** {@return the same script with what comes of the commands now} */
    String run(String text) {
        StringBuilder out = new StringBuilder();
        for (String line : text.split("\n")) {
            if (line.startsWith(OUTPUT)) {
                continue;
            }
            out.append(line).append('\n');
            if (line.startsWith(">")) {
                command(line.substring(1).trim());
                cluster.takeTold()
                        .forEach(told -> out.append(OUTPUT).append(told).append('\n'));
            }
        }
        return out.toString();
    }

    /** Does what a line says, without its {@code >}. */
    void command(String line) {
        List<String> words = words(line);
        List<String> rest = words.subList(1, words.size());
        switch (words.get(0)) {
            case "members" -> cluster.configure(ids(named(rest, "voters")), ids(named(rest, "observers")));
            case "transport" -> cluster.useTransportRules();
            case "released" -> cluster.released.addAll(ids(rest));
            case "upgrade" -> ids(rest).forEach(cluster.released::remove);
            case "list" -> cluster.list(ids(rest));
            case "follow-files" -> cluster.followFiles();
            case "edit" -> ids(named(words, "edit")).forEach(id -> cluster.edit(id, members(rest)));
            case "intend" -> cluster.oracle.intend(members(rest));
            case "memory" -> cluster.keepInMemory(Long.parseLong(words.get(1)));
            case "blocks" -> cluster.splitSnapshotsInto(Integer.parseInt(words.get(1)));
            case "chance" ->
                cluster.useChance(
                        words.get(1).equals("off") ? null : new SplittableRandom(Long.parseLong(words.get(1))));
            case "clock" -> cluster.setClock(Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2)));
            case "counter" -> cluster.countUpTo(Long.parseLong(words.get(1)));
            case "led-by-first" -> cluster.settleLedByFirst();
            case "start" -> ids(rest).forEach(cluster::start);
            case "crash" -> ids(rest).forEach(cluster::crash);
            case "vanish" -> ids(rest).forEach(cluster::vanish);
            case "wipe" -> ids(rest).forEach(cluster::wipe);
            case "remount" -> ids(rest).forEach(cluster::remount);
            case "replace" -> ids(rest).forEach(new DiskSwaps(cluster)::replace);
            case "restore" -> ids(rest).forEach(new DiskSwaps(cluster)::restore);
            case "unmount" -> new DiskSwaps(cluster).unmount(ids(rest));
            case "compact" -> ids(rest).forEach(id -> cluster.member(id).compact());
            case "keep" -> ids(rest).forEach(cluster::keep);
            case "put-back" -> ids(rest).forEach(cluster::putBack);
            case "damage" -> cluster.damage(Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2)));
            case "rot" -> ids(rest).forEach(id -> cluster.member(id).rot());
            case "link", "unlink", "hang-up", "block", "unblock", "deliver" -> network(words.get(0), rest);
            case "message" -> cluster.deliver(words.get(1), 1);
            case "disk" -> everybodyOr(rest).forEach(id -> cluster.member(id).work());
            case "slow" -> cluster.slow.addAll(ids(rest));
            case "fast" -> ids(rest).forEach(cluster.slow::remove);
            case "fsync" -> measureFsync(Integer.parseInt(words.get(1)), Long.parseLong(words.get(2)) * 1_000_000);
            case "round-trip" -> measureRoundTrips(Long.parseLong(words.get(1)) * 1_000_000);
            case "piece" -> ids(rest).forEach(cluster::workOnce);
            case "time" ->
                everybodyOr(rest.subList(1, rest.size())).forEach(id -> cluster.pass(Long.parseLong(words.get(1)), id));
            case "timeout" -> ids(rest).forEach(id -> cluster.member(id).timeOut());
            case "recover" -> new LivenessProbe(cluster).recover(rest.isEmpty() ? cluster.installed() : ids(rest));
            case "silence-leader" -> new LivenessProbe(cluster).silenceLeader();
            case "hand-over" -> new LivenessProbe(cluster).handOver();
            case "isolate" -> new LivenessProbe(cluster).isolate(Integer.parseInt(words.get(1)));
            case "settle" -> cluster.settle();
            case "run" -> cluster.run(Long.parseLong(words.get(1)));
            case "state" -> everybodyOr(rest).forEach(id -> cluster.tell(id + " " + Told.state(cluster.member(id))));
            default -> ask(words.get(0), Integer.parseInt(words.get(1)), rest.subList(1, rest.size()));
        }
        cluster.finishTurns();
    }

    private void measureFsync(int disk, long nanos) {
        for (int id : cluster.running()) {
            IntToLongFunction before = cluster.member(id).measuredFsyncNanos;
            cluster.member(id).measuredFsyncNanos = member -> member == disk ? nanos : before.applyAsLong(member);
        }
    }

    private void measureRoundTrips(long nanos) {
        cluster.running().forEach(id -> cluster.member(id).measuredRoundTripNanos = nanos);
    }

    private void network(String verb, List<String> wires) {
        if (verb.equals("deliver")) {
            cluster.deliver(wires);
        } else if (wires.equals(List.of("all"))) {
            cluster.linkAll();
        }
        for (String wire : wires) {
            switch (verb) {
                case "block" -> cluster.blocked.add(wire);
                case "unblock" -> cluster.blocked.remove(wire);
                case "link", "unlink", "hang-up" -> ends(verb, wire);
                default -> {
                    // delivered already
                }
            }
        }
    }

    private void ends(String verb, String link) {
        if (link.equals("all")) {
            return;
        }
        int a = ends(link).get(0);
        int b = ends(link).get(1);
        if (verb.equals("link")) {
            cluster.link(a, b);
        } else {
            cluster.unlink(a, b, verb.equals("hang-up"));
        }
    }

    private void ask(String verb, int id, List<String> rest) {
        SmallMember member = cluster.member(id);
        switch (verb) {
            case "propose" -> member.propose(rest);
            case "read" -> member.read(Long.parseLong(rest.get(0)));
            case "transfer" -> member.transfer();
            case "change" -> {
                cluster.rules.onChangeRequested(member);
                member.change(members(rest));
            }
            default -> throw new AssertionError("Nobody knows this command: " + verb);
        }
    }

    /** {@return the membership that words such as {@code voters 1 2 observers 3 moved 2 wildcard 1 new-port 3} describe} */
    static ClusterMembership members(List<String> words) {
        List<Integer> moved = ids(named(words, "moved"));
        List<Integer> wildcard = ids(named(words, "wildcard"));
        List<Integer> newPort = ids(named(words, "new-port"));
        return ClusterMembership.of(
                SmallCluster.membership(ids(named(words, "voters")), ids(named(words, "observers"))).members().stream()
                        .map(member -> moved.contains(member.id()) ? member.withHost("new-" + member.host()) : member)
                        .map(member -> wildcard.contains(member.id()) ? member.withHost("0.0.0.0") : member)
                        .map(member -> newPort.contains(member.id()) ? withNextPeerPort(member) : member)
                        .toList());
    }

    private static ClusterMember withNextPeerPort(ClusterMember m) {
        return new ClusterMember(
                m.id(), m.incarnation(), m.observer(), m.host(), m.peerPort() + 1, m.electionPort(), m.clients());
    }

    static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        for (StringTokenizer tokens = new StringTokenizer(line); tokens.hasMoreTokens(); ) {
            words.add(tokens.nextToken());
        }
        return words;
    }

    /** {@return the two members of a link such as {@code 1-2}} */
    static List<Integer> ends(String link) {
        return ids(words(link.replace('-', ' ')));
    }

    private List<Integer> everybodyOr(List<String> words) {
        return words.isEmpty() ? cluster.running() : ids(words);
    }

    /** {@return the words behind a name, up to the next name} */
    private static List<String> named(List<String> words, String name) {
        List<String> found = new ArrayList<>();
        boolean within = false;
        for (String word : words) {
            if (!Character.isDigit(word.charAt(0))) {
                within = word.toLowerCase(Locale.ROOT).equals(name);
            } else if (within) {
                found.add(word);
            }
        }
        return found;
    }

    static List<Integer> ids(List<String> words) {
        return words.stream().map(Integer::valueOf).toList();
    }
}
