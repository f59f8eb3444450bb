package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.pinfold.server.consensus.Bounds.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Visits every state that real replicas can reach within {@link Bounds}, depth first. States are told apart by a 64-bit {@link
 * Fingerprint}. A member's clock moves only in a timeout or a heartbeat, so those can happen at any moment.
 *
 * <p>The {@link SafetyOracle} checks every step. A {@link LivenessProbe} runs from every state in which nothing is under way, and
 * after a power failure in every distinct state of the disks, there for each sufficient majority. The probes and each counterexample
 * are played as a script on a {@link SmallCluster}, which also shows that the states of the checker are those of real members.
 */
final class ModelChecker {
    /** @param counterexample null if all properties hold */
    record Result(long states, long probes, @Nullable Counterexample counterexample) {}

    /** The remaining count of each event takes so many bits of a budget. */
    private static final int BITS = 4;

    /** Each write fills a batch, so that it travels in a message of its own. */
    private static final List<String> WRITES = IntStream.range(0, 1 << BITS)
            .mapToObj(number -> "w" + number + "*300")
            .toList();

    private final Supplier<SmallCluster> clusters;
    private final ClusterMembership target;
    private final Bounds bounds;
    private final SmallCluster beginning;
    private final FingerprintSet visited = new FingerprintSet();
    private final FingerprintSet probed = new FingerprintSet();
    /** The commands that lead to the present state. They are only formatted when they are needed. */
    private final List<Supplier<String>> path = new ArrayList<>();

    private long probes;

    private ModelChecker(Supplier<SmallCluster> clusters, Bounds bounds) {
        this.clusters = clusters;
        this.bounds = bounds;
        this.target = Script.members(Script.words(bounds.target()));
        this.beginning = clusters.get();
    }

    static Result check(Supplier<SmallCluster> clusters, Bounds bounds) {
        return new ModelChecker(clusters, bounds).run();
    }

    private Result run() {
        long budget = 0;
        for (Event event : Event.values()) {
            budget += bounds.limits().getOrDefault(event, 0) * unit(event);
        }
        try {
            bounds.beginning().forEach(new Script(beginning)::command);
            visit(new EnsembleState(beginning), budget);
            return new Result(visited.size(), probes, null);
        } catch (Violation | RuntimeException failure) {
            Counterexample counterexample = Counterexample.play(clusters.get(), commands());
            assertNotNull(counterexample, () -> "The script " + commands() + " does not repeat " + failure);
            return new Result(visited.size(), probes, counterexample);
        }
    }

    private void visit(EnsembleState state, long budget) {
        if (!visited.add(Fingerprint.mix(state.fingerprint(), budget))) {
            return;
        }
        if (probed.add(state.diskFingerprint())) {
            probePowerFailures(state);
        }
        boolean isQuiet = true;
        for (int id = 1; id <= state.size; id++) {
            isQuiet &= !progress(state, budget, id);
        }
        if (isQuiet && probed.add(state.fingerprint())) {
            probe(state, List.of("recover"));
        }
        for (int id = 1; id <= state.size; id++) {
            requests(state, budget, id);
            faults(state, budget, id);
        }
    }

    // ---- steps ----

    /** Takes the steps that need no budget. {@return whether there are any} */
    private boolean progress(EnsembleState state, long budget, int id) {
        boolean any = false;
        if (state.member(id).hasDiskWork) {
            any = true;
            step(state, budget, () -> "piece " + id, next -> next.give(id, -1, SmallMember::workOnce));
        }
        if (state.member(id).isDue) {
            any = true;
            step(state, budget, () -> "time 0 " + id, next -> next.give(id, -2, member -> member.pass(0)));
        }
        for (int other = 1; other <= state.size; other++) {
            int peer = other;
            if (state.hasMessage(id, peer)) {
                any = true;
                step(state, budget, () -> "message " + id + ">" + peer, next -> next.deliver(id, peer));
            } else if (id < peer && !state.isLinked(id, peer) && state.mayLink(id, peer)) {
                any = true;
                step(state, budget, () -> "link " + id + "-" + peer, next -> next.link(id, peer));
            }
        }
        return any;
    }

    private void requests(EnsembleState state, long budget, int id) {
        MemberState member = state.member(id);
        if (member.isAccepting) {
            String write = WRITES.get((int) left(budget, Event.WRITE));
            long token = left(budget, Event.SYNC);
            input(state, budget, id, Event.WRITE, "propose", write, m -> m.propose(List.of(write)));
            input(state, budget, id, Event.SYNC, "read", token, m -> m.read(token));
            input(state, budget, id, Event.CHANGE, "change", bounds.target(), m -> m.change(target));
            input(state, budget, id, Event.TRANSFER, "transfer", "", SmallMember::transfer);
        }
        if (member.canCompact) {
            input(state, budget, id, Event.COMPACT, "compact", "", SmallMember::compact);
        }
        if (member.ledEpoch != 0) {
            input(state, budget, id, Event.HEARTBEAT, "time 50", "", m -> m.pass(50));
        }
        input(state, budget, id, Event.TIMEOUT, "timeout", "", SmallMember::timeOut);
    }

    private void input(
            EnsembleState state,
            long budget,
            int id,
            Event event,
            String verb,
            Object argument,
            Consumer<SmallMember> input) {
        long left = left(budget, event);
        if (left > 0) {
            long key = unit(event) * left;
            step(
                    state,
                    budget - unit(event),
                    () -> (verb + " " + id + " " + argument).strip(),
                    next -> next.give(id, key, input));
        }
    }

    private void faults(EnsembleState state, long budget, int id) {
        MemberState member = state.member(id);
        if (left(budget, Event.RESTART) > 0) {
            MemberState restarted = member.disk.joined ? member.restart() : start(state, id, member.disk);
            step(
                    state,
                    budget - unit(Event.RESTART),
                    () -> "crash " + id + ";start " + id,
                    next -> next.replaceProcess(id, restarted));
        }
        if (left(budget, Event.WIPE) > 0 && state.faults().mayWipe(id)) {
            long used = bounds.limits().get(Event.WIPE) - left(budget, Event.WIPE);
            MemberState emptied = start(state, id, new SmallDisk(beginning.lastDirectory() + used + 1));
            step(
                    state,
                    budget - unit(Event.WIPE),
                    () -> "crash " + id + ";wipe " + id + ";start " + id,
                    next -> next.replaceProcess(id, emptied));
        }
        for (int other = id + 1; other <= state.size && left(budget, Event.UNLINK) > 0; other++) {
            int peer = other;
            if (state.isLinked(id, peer)) {
                step(
                        state,
                        budget - unit(Event.UNLINK),
                        () -> "unlink " + id + "-" + peer,
                        next -> next.unlink(id, peer));
            }
        }
    }

    /** Starts a member without data, with the file that {@link SmallCluster#start} would give it. */
    private MemberState start(EnsembleState state, int id, SmallDisk disk) {
        MemberState before = state.member(id);
        ClusterMembership agreed = state.agreed();
        return before.start(
                Fingerprint.mix(disk.incarnation, agreed == null ? 0 : agreed.hashCode()),
                () -> beginning.setup(
                        id, disk.incarnation, agreed == null ? before.view.file() : SmallCluster.fileFor(id, agreed)),
                disk);
    }

    private void step(EnsembleState state, long budget, Supplier<String> command, Consumer<EnsembleState> change) {
        path.add(command);
        EnsembleState next = state.copy();
        change.accept(next);
        visit(next, budget);
        path.remove(path.size() - 1);
    }

    private static long unit(Event event) {
        return 1L << shift(event);
    }

    private static long left(long budget, Event event) {
        return (budget >>> shift(event)) & ((1 << BITS) - 1);
    }

    @SuppressWarnings("EnumOrdinal") // a budget is never stored
    private static int shift(Event event) {
        return BITS * event.ordinal();
    }

    // ---- liveness ----

    private void probePowerFailures(EnsembleState state) {
        FaultModel faults = state.faults();
        int all = (1 << state.size) - 1;
        for (int set = 1; set <= all; set++) {
            List<Integer> ids = ids(state.size, set);
            boolean isMinimal =
                    ids.stream().noneMatch(absent -> faults.isSufficient(id -> id != absent && ids.contains(id)));
            if (isMinimal && (set == all || faults.isSufficient(ids::contains))) {
                String crash = "crash " + RandomSteps.join(ids(state.size, all));
                probe(state, List.of(crash, "recover " + RandomSteps.join(ids)));
            }
        }
    }

    private static List<Integer> ids(int size, int set) {
        return IntStream.rangeClosed(1, size)
                .filter(id -> (set & (1 << (id - 1))) != 0)
                .boxed()
                .toList();
    }

    private void probe(EnsembleState state, List<String> commands) {
        probes++;
        Script script = new Script(clusters.get());
        commands().forEach(script::command);
        for (int id = 1; id <= state.size; id++) {
            assertEquals(
                    state.member(id).fingerprint,
                    script.cluster.member(id).fingerprint(),
                    () -> "The checker's state differs from that after " + commands());
        }
        path.add(() -> String.join(";", commands));
        commands.forEach(script::command);
        path.remove(path.size() - 1);
    }

    private List<String> commands() {
        List<String> commands = new ArrayList<>(bounds.beginning());
        path.forEach(step -> commands.addAll(List.of(step.get().split(";", -1))));
        return commands;
    }
}
