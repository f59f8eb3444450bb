package io.pinfold.simulator;

import io.pinfold.testing.sim.ClusterView;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.PowerLossMode;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.SimOperator;
import io.pinfold.testing.sim.oracle.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The operators of an ensemble. They do one task after the other, as the manual says: they restart a member or
 * replace its disk only when all members say that they are ready. They also make mistakes, which must be refused or do no harm, and
 * correct them. Confined to the simulation thread.
 */
final class Operators {
    private static final long MILLI = 1_000_000;
    private static final long LOOK_NANOS = 20 * MILLI;
    /** How long they wait for the result of {@code reconfig} before they call it again. */
    private static final long ANSWER_NANOS = 1000 * MILLI;
    /** When they see that a member does not come back after a mistake. */
    private static final long SUSPICION_NANOS = 4000 * MILLI;

    /** How long a typo stays in a file. */
    private static final long TYPO_NANOS = 1500 * MILLI;

    private static final long RESTART_NANOS = 100 * MILLI;

    private final SimCluster cluster;
    private final ClusterView view;
    private final FaultInjector faults;
    private final SimOperator commands;
    private final List<Integer> founders;
    private final ArrayDeque<Fault> tasks = new ArrayDeque<>();
    /** The rest of the present task; each step is tried again until it is done. */
    private final ArrayDeque<BooleanSupplier> steps = new ArrayDeque<>();
    /** Members that reconfig has removed: no configuration file brings them back. */
    private final TreeSet<Integer> removed = new TreeSet<>();
    /** Members that were voters at some time. Outdated files may have removed them without an order. */
    private final TreeSet<Integer> everVoters = new TreeSet<>();

    /** Which members the configuration file of a member lists, if not the founders. */
    private final TreeMap<Integer, List<Integer>> files = new TreeMap<>();

    private Runnable correction = () -> {};
    private boolean looking;

    /**
     * Creates the operators.
     *
     * @param cluster the simulated ensemble
     * @param founders the number of its first voters
     */
    Operators(SimCluster cluster, int founders) {
        this.cluster = cluster;
        this.view = cluster.view();
        this.faults = new FaultInjector(cluster);
        this.commands = new SimOperator(cluster);
        this.founders = IntStream.rangeClosed(1, founders).boxed().toList();
    }

    /** Gives the operators a task, which they do after all earlier ones. */
    void order(Fault task) {
        tasks.add(task);
        if (!looking) {
            looking = true;
            look();
        }
    }

    /** Ends the work, and corrects the last mistake. */
    void end() {
        tasks.clear();
        steps.clear();
        correct();
    }

    boolean isBusy() {
        return looking;
    }

    private void look() {
        everVoters.addAll(view.voters());
        while (!steps.isEmpty() && steps.peek().getAsBoolean()) {
            steps.poll();
        }
        if (steps.isEmpty() && !tasks.isEmpty()) {
            begin(tasks.remove());
        }
        looking = !steps.isEmpty() || !tasks.isEmpty();
        if (looking) {
            cluster.after(LOOK_NANOS, this::look);
        }
    }

    private void begin(Fault task) {
        int member = task.member();
        cluster.say("! operators: " + task.line());
        switch (task.kind()) {
            case ROLLING_RESTART -> whenReady(this::restartAll);
            case ADD_LISTED -> whenReady(this::addListed);
            case ADD -> add(member);
            case REMOVE -> remove(member);
            case NEW_DISK -> whenReady(() -> replaceDisk(member, task.forMillis() * MILLI));
            case COPY_DISK -> commands.copyDirectory(member);
            case OLD_COPY -> {
                steps.add(() -> areAllReady() && isNoneBehind(member));
                act(() -> restoreCopy(member));
            }
            case DAMAGED_DISK -> whenReady(() -> damageDisk(member, task.detail()));
            case OLD_FILE -> whenReady(() -> restart(member, founders));
            case WRONG_NUMBER -> whenReady(() -> mistakeNumbers(member, task.other()));
            case COPIED_DISK -> whenReady(() -> copyFrom(member, task.other()));
            case HASTY_DISK -> whenReady(() -> replaceTwoDisks(member, task.other()));
            case REMOVE_LISTED -> whenReady(() -> removeListed(member, task.other()));
            case REPLACE_LISTED -> whenReady(() -> replaceListed(member));
            case MOVE_LISTED -> whenReady(() -> moveListed(member));
            case FILE_TYPO -> whenReady(() -> omitLine(member, task.other()));
            case WRONG_HOSTS -> whenReady(() -> mistypeHosts(task.detail() % 2 == 0 ? view.voters() : List.of(member)));
            default -> throw new IllegalArgumentException("This is no task of operators: " + task.line());
        }
    }

    // ---- steps ----

    private void act(Runnable action) {
        steps.add(() -> {
            action.run();
            return true;
        });
    }

    private void whenReady(Runnable action) {
        steps.add(this::areAllReady);
        act(action);
    }

    private boolean areAllReady() {
        List<Integer> voters = view.voters();
        return !voters.isEmpty() && voters.stream().allMatch(view::isReady);
    }

    /** Waits for a condition, but not for longer than this. */
    private void await(BooleanSupplier condition, long nanos) {
        long end = cluster.nowNanos() + nanos;
        steps.add(() -> condition.getAsBoolean() || cluster.nowNanos() >= end);
    }

    private boolean isVoter(int member) {
        return view.voters().contains(member);
    }

    private static List<Integer> with(List<Integer> members, int more) {
        TreeSet<Integer> all = new TreeSet<>(members);
        all.add(more);
        return List.copyOf(all);
    }

    private static List<Integer> without(List<Integer> members, int less) {
        return members.stream().filter(id -> id != less).toList();
    }

    // ---- restarts ----

    private List<Integer> fileOf(int member) {
        return files.getOrDefault(member, founders);
    }

    private void configure(int member, List<Integer> listed) {
        commands.configure(member, listed);
        files.put(member, listed);
    }

    /** {@return whether the file of a member lists none of the others that vote by now} Without its data, it would not find them. */
    private boolean isUnlisted(int member) {
        List<Integer> listed = fileOf(member);
        return view.voters().stream().allMatch(voter -> voter == member || !listed.contains(voter));
    }

    private void restart(int member, List<Integer> listed) {
        configure(member, listed);
        faults.crash(member, PowerLossMode.NONE, true, RESTART_NANOS);
    }

    /** Restarts one member after the other, the leader last. */
    private void restartAll() {
        for (int member : leaderLast()) {
            act(() -> commands.handOver(member));
            act(() -> faults.crash(member, PowerLossMode.NONE, true, RESTART_NANOS));
            steps.add(() -> view.isReady(member) || !isVoter(member));
        }
    }

    private List<Integer> leaderLast() {
        List<Integer> order = new ArrayList<>(view.voters());
        view.leader().ifPresent(leader -> {
            order.remove((Integer) leader);
            order.add(leader);
        });
        return order;
    }

    // ---- members ----

    /** Adds all machines that never were members: by the configuration files of all, and a rolling restart. */
    private void addListed() {
        List<Integer> all = new ArrayList<>(cluster.members());
        all.removeIf(member -> removed.contains(member) && !isVoter(member));
        List<Integer> old = leaderLast();
        for (int member : all) {
            if (!old.contains(member)) {
                startEmpty(member, all);
            }
        }
        restartWith(all, old);
        steps.add(() -> view.voters().containsAll(all));
    }

    private void removeListed(int one, int other) {
        List<Integer> left = without(without(view.voters(), one), other);
        if (left.size() >= 3 && left.size() < view.voters().size()) {
            changeListed(left);
        }
    }

    private void replaceListed(int member) {
        List<Integer> voters = view.voters();
        if (voters.size() >= 3 && isVoter(member)) {
            cluster.members().stream()
                    .filter(id -> !voters.contains(id) && !removed.contains(id))
                    .findFirst()
                    .ifPresent(spare -> changeListed(with(without(voters, member), spare)));
        }
    }

    /** The old members stop last, when {@code /zookeeper/config} no longer lists them. */
    private void changeListed(List<Integer> listed) {
        List<Integer> old = leaderLast();
        // The files can remove members only after they have listed all of them.
        restartWith(
                view.voters(),
                old.stream().filter(id -> !fileOf(id).equals(view.voters())).toList());
        listed.stream().filter(id -> !old.contains(id)).forEach(id -> act(() -> startEmpty(id, listed)));
        restartWith(listed, old.stream().filter(listed::contains).toList());
        for (int member : old) {
            if (!listed.contains(member)) {
                steps.add(() -> !view.config().isEmpty() && !view.config().contains("server." + member + "="));
                act(() -> faults.kill(member));
            }
        }
    }

    /** The member itself restarts last, on its new host. */
    private void moveListed(int member) {
        List<Integer> voters = view.voters();
        if (voters.size() >= 3 && isVoter(member)) {
            String host = commands.move(member);
            restartWith(voters, without(voters, member));
            restartWith(voters, List.of(member));
            steps.add(() -> view.config().contains("server." + member + "=" + host + ":"));
        }
    }

    private void restartWith(List<Integer> listed, List<Integer> members) {
        for (int member : members) {
            act(() -> restart(member, listed));
            steps.add(() -> view.isReady(member));
        }
    }

    private void startEmpty(int member, List<Integer> listed) {
        faults.crash(member, PowerLossMode.ALL, true, RESTART_NANOS);
        faults.wipeDisk(member);
        configure(member, listed);
    }

    /** Adds a member with {@code reconfig}, perhaps again; it starts with an empty directory. */
    private void add(int member) {
        List<Integer> before = view.voters();
        if (!before.isEmpty() && !before.contains(member)) {
            startEmpty(member, with(before, member));
            reconfigure(member, true);
        }
    }

    private void remove(int member) {
        if (view.voters().size() > 1 && isVoter(member)) {
            reconfigure(member, false);
            act(() -> {
                removed.add(member);
                faults.kill(member);
            });
        }
    }

    /** Calls {@code reconfig} until the member is a voter, or is none. */
    private void reconfigure(int member, boolean isAdded) {
        long[] nextNanos = new long[1];
        steps.add(() -> {
            List<Integer> voters = view.voters();
            if (!voters.isEmpty() && voters.contains(member) == isAdded) {
                return true;
            }
            if (!voters.isEmpty() && cluster.nowNanos() >= nextNanos[0]) {
                nextNanos[0] = cluster.nowNanos() + ANSWER_NANOS;
                commands.changeVoters(isAdded ? with(voters, member) : without(voters, member));
            }
            return false;
        });
    }

    // ---- disks ----

    private void replaceDisk(int member, long downNanos) {
        if (view.voters().size() > 1 && isVoter(member) && areOthersIntact(member)) {
            boolean isUnlisted = isUnlisted(member);
            faults.crash(member, PowerLossMode.ALL, true, downNanos);
            faults.wipeDisk(member);
            if (isUnlisted) {
                // It finds no others. Its log and /status say so.
                correction = () -> restart(member, cluster.members());
                await(() -> view.isUnlisted(member), SUSPICION_NANOS);
                act(this::correct);
            }
        }
    }

    /** {@return whether no other voter has damage that it may not have noticed yet} Of three voters, only one may lose its disk. */
    private boolean areOthersIntact(int member) {
        return view.voters().stream().noneMatch(voter -> voter != member && view.isDamaged(voter));
    }

    /** With a voter that lacks what the copy lacks, the member could form a majority, and neither could know. */
    private boolean isNoneBehind(int member) {
        return !isVoter(member)
                || view.voters().stream().allMatch(voter -> view.forcedZxid(voter) >= view.forcedZxid(member));
    }

    private void restoreCopy(int member) {
        if (view.voters().size() > 2 && isVoter(member)) {
            if (founders.size() == 1) {
                // With data and a file from the time when it was alone, nothing could tell the member of the others.
                configure(member, view.voters());
            }
            everVoters.stream().filter(id -> !isVoter(id)).forEach(this::deleteDirectory);
            faults.crash(member, PowerLossMode.ALL, true, RESTART_NANOS);
            commands.restoreDirectory(member);
        }
    }

    /** A removed member that has not learned of its removal could form a majority of the old voters with an old copy. */
    private void deleteDirectory(int removedMember) {
        faults.kill(removedMember);
        faults.wipeDisk(removedMember);
        configure(removedMember, with(view.voters(), removedMember));
    }

    private void damageDisk(int member, int choice) {
        // Of two voters, neither can show that it has what the other one lost.
        if (view.voters().size() > 2 && isVoter(member) && areOthersIntact(member)) {
            if (isUnlisted(member)) {
                // If the record of the members is damaged, too, it refuses all others, and waits until its file lists
                // them.
                correction = () -> {
                    if (!view.isReady(member)) {
                        restart(member, cluster.members());
                    }
                };
                await(() -> view.isReady(member), SUSPICION_NANOS);
                act(this::correct);
            }
            faults.crash(member, PowerLossMode.ALL, true, RESTART_NANOS);
            if (choice % 2 == 0) {
                faults.rotDisk(member, choice);
            } else {
                faults.loseSector(member, choice);
            }
        }
    }

    // ---- mistakes ----

    private void correct() {
        Runnable last = correction;
        correction = () -> {};
        last.run();
    }

    private void requireRefused(int member, int number) {
        String refusal = commands.refusalAs(member, number);
        if (!refusal.contains("belongs to member")) {
            throw new Violation(
                    "Refusal", "member " + member + " starts with the directory of another number: " + refusal);
        }
    }

    private void omitLine(int member, int omitted) {
        List<Integer> voters = view.voters();
        boolean isOnlyTypo = voters.stream().allMatch(id -> fileOf(id).equals(voters));
        if (member != omitted && isVoter(member) && isVoter(omitted) && isOnlyTypo) {
            correction = () -> restart(member, voters);
            restart(member, without(voters, omitted));
            await(() -> !view.voters().isEmpty() && !isVoter(omitted), TYPO_NANOS);
            act(() -> {
                if (!view.voters().isEmpty() && !isVoter(omitted)) {
                    throw new Violation(
                            "Membership", "the file of member " + member + " alone removed member " + omitted);
                }
                correct();
            });
        }
    }

    /** Rolls out files with unusable hosts. Later, a second rolling restart corrects them. */
    private void mistypeHosts(List<Integer> mistyped) {
        List<Integer> voters = view.voters();
        if (voters.size() < 2 || !voters.stream().allMatch(id -> fileOf(id).equals(voters))) {
            return;
        }
        correction = () -> {
            if (view.config().contains(SimOperator.UNKNOWN_DOMAIN)) {
                throw new Violation("Membership", "an unusable address replaced one that works: " + view.config());
            }
            voters.forEach(member -> configure(member, voters));
        };
        for (int member : leaderLast()) {
            act(() -> {
                commands.misconfigure(member, voters, mistyped);
                faults.crash(member, PowerLossMode.NONE, true, RESTART_NANOS);
            });
            steps.add(() -> view.isReady(member));
        }
        act(() -> {
            await(() -> view.config().contains(SimOperator.UNKNOWN_DOMAIN), SUSPICION_NANOS);
            act(this::correct);
            restartWith(voters, voters);
        });
    }

    /** Two members get the number of each other. */
    private void mistakeNumbers(int one, int other) {
        if (one != other && isVoter(one) && isVoter(other)) {
            for (int member : List.of(one, other)) {
                faults.crash(member, PowerLossMode.NONE, true, RESTART_NANOS);
                requireRefused(member, one + other - member);
            }
        }
    }

    private void copyFrom(int member, int source) {
        if (member != source && isVoter(member) && isVoter(source)) {
            faults.crash(member, PowerLossMode.NONE, true, RESTART_NANOS);
            commands.copyDirectoryFrom(member, source);
            requireRefused(member, member);
            faults.mountFormerDisk(member);
        }
    }

    /** Replaces a second disk before the member with the first one is ready. If the ensemble stops, the second one comes back. */
    private void replaceTwoDisks(int one, int other) {
        boolean isUnlisted = isUnlisted(one) || isUnlisted(other); // that would be a second mistake
        if (one == other || !isVoter(one) || !isVoter(other) || view.voters().size() == 2 || isUnlisted) {
            return;
        }
        for (int member : List.of(one, other)) {
            faults.crash(member, PowerLossMode.ALL, true, RESTART_NANOS);
            faults.wipeDisk(member);
        }
        correction = () -> {
            if (!areAllReady()) {
                faults.crash(other, PowerLossMode.ALL, true, RESTART_NANOS);
                faults.mountFormerDisk(other);
            }
        };
        await(this::areAllReady, SUSPICION_NANOS);
        act(this::correct);
    }
}
