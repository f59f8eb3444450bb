package io.pinfold.server.consensus;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One history: script commands that run on a cluster as they are chosen. It refuses faults that no ensemble has to survive. */
final class Trial {
    /** A history as a linked list, so that histories share their beginnings. */
    record Path(@Nullable Path before, String command, int length) {
        List<String> commands() {
            List<String> commands = new ArrayList<>(length);
            for (Path path = this; path != null; path = path.before) {
                commands.add(path.command);
            }
            Collections.reverse(commands);
            return commands;
        }
    }

    final SmallCluster cluster;
    private final Script script;
    private @Nullable Path path;

    Trial(SmallCluster cluster) {
        this.cluster = cluster;
        this.script = new Script(cluster);
    }

    Path path() {
        return path;
    }

    /** Repeats a history that is known to pass. */
    void replay(Path history) {
        history.commands().forEach(script::command);
        path = history;
    }

    /**
     * Runs a command, if it is possible and permitted now.
     *
     * @return whether it ran
     * @throws Violation if an oracle fails or a member throws
     */
    boolean attempt(String command) {
        List<String> words = Script.words(command);
        if (!isPermitted(words.get(0), words.subList(1, words.size()))) {
            return false;
        }
        path = new Path(path, command, path == null ? 1 : path.length + 1);
        try {
            script.command(command);
        } catch (RuntimeException e) {
            throw new Violation(Violation.Property.NO_STOP, e);
        }
        return true;
    }

    private boolean isPermitted(String verb, List<String> arguments) {
        String first = arguments.isEmpty() ? "" : arguments.get(0);
        return switch (verb) {
            case "message" -> cluster.underWay(first) > 0;
            case "link" -> first.equals("all") || isLinkable(Script.ends(first));
            case "start" -> arguments.stream().noneMatch(this::isRunning);
            case "time" -> arguments.stream().skip(1).allMatch(this::isRunning);
            case "crash", "vanish", "timeout", "compact", "rot", "piece", "disk" ->
                arguments.stream().allMatch(this::isRunning);
            case "propose", "read", "transfer", "isolate" -> isRunning(first);
            case "change" -> isRunning(first) && cluster.installed().stream().noneMatch(faults()::isDamaged);
            case "wipe", "damage", "restore", "replace", "remount" -> mayTouchDisk(verb, Integer.parseInt(first));
            case "keep" ->
                cluster.disk(Integer.parseInt(first)) != null
                        && cluster.disk(Integer.parseInt(first)).lastZxid() != 0;
            case "unmount" -> mayUnmount(Script.ids(arguments));

            default -> true;
        };
    }

    private boolean isRunning(String id) {
        return cluster.isRunning(Integer.parseInt(id));
    }

    private boolean isLinkable(List<Integer> ends) {
        return !ends.get(0).equals(ends.get(1))
                && ends.stream().allMatch(cluster::isRunning)
                && !cluster.isLinked(ends.get(0), ends.get(1));
    }

    private FaultModel faults() {
        return FaultModel.of(cluster);
    }

    private boolean mayTouchDisk(String verb, int id) {
        if (cluster.disk(id) == null || cluster.isRunning(id) || mayBeCountedOn(id)) {
            return false;
        }
        return switch (verb) {
            case "wipe" -> faults().mayWipe(id);
            case "remount" -> mayReturn(cluster.formerDirectory(id)) && faults().mayDamage(id) && !isChangeRequested();
            case "replace" -> isCalmWithout(List.of(id)) && faults().mayWipe(id) && cluster.meetsEnsemble(id);
            case "damage" -> faults().mayDamage(id) && !isChangeRequested();
            case "restore" ->
                isCalmWithout(List.of(id))
                        && needsOthers(id, cluster.keptCopy(id))
                        && faults().mayWipe(id)
                        && cluster.oracle.agreed().isVoter(id);
            default -> throw new IllegalArgumentException(verb);
        };
    }

    /** {@return whether these voters are too many to do without, and another one keeps its data} */
    private boolean mayUnmount(List<Integer> ids) {
        if (!isCalmWithout(ids) || ids.stream().anyMatch(cluster::isRunning)) {
            return false;
        }
        List<Integer> voters = cluster.oracle.agreed().voters();
        return voters.containsAll(ids)
                && ids.size() > 1
                && ids.size() < voters.size()
                && 2 * ids.size() >= voters.size();
    }

    /** One of two voters may have been replaced without its knowledge. Then its directory is an older copy, which the manual forbids. */
    private static boolean mayReturn(@Nullable SmallDisk former) {
        ClusterMembership known = former == null ? null : former.lastMembership();
        return known != null && known.voters().size() != 2 && known.outgoing().size() != 2;
    }

    /**
     * A copy in which a member is the only voter leads at once, unless its file lists a voter of which the copy knows nothing.
     */
    private boolean needsOthers(int id, @Nullable SmallDisk copy) {
        ClusterMembership known = copy == null ? null : copy.lastMembership();
        if (known == null || !known.voters().equals(List.of(id))) {
            return known != null;
        }
        return cluster.oracle.agreed().voters().stream()
                .anyMatch(voter -> !known.isMember(voter) && !known.removed().contains(voter));
    }

    private boolean isChangeRequested() {
        return cluster.running().stream().anyMatch(id -> cluster.member(id).isChangeRequested);
    }

    /** A leader cannot know that a member has died since it answered, and may make the next majority depend on it. */
    private boolean mayBeCountedOn(int id) {
        return cluster.running().stream()
                .map(cluster::member)
                .anyMatch(member -> member.isChangeRequested && member.links.containsKey(id));
    }

    /** {@return whether all other members run, are in one epoch and have everything, as the manual requires for older copies} */
    private boolean isCalmWithout(List<Integer> ids) {
        long last = cluster.lastCommitted();
        return faults().isSettled()
                && !isChangeRequested()
                && !cluster.oracle.hasLeaderAfter(last >>> 32)
                && cluster.blocked.isEmpty()
                && cluster.slow.isEmpty()
                && cluster.installed().stream()
                        .filter(id -> !ids.contains(id))
                        .allMatch(id -> cluster.isRunning(id)
                                && ids.stream().noneMatch(cluster.member(id).links::containsKey)
                                && cluster.member(id).api.epoch() == last >>> 32
                                && cluster.member(id).api.lastZxid() == last
                                && cluster.disk(id).lastZxid() == last);
    }
}
