package io.pinfold.server.consensus;

import io.pinfold.server.consensus.Violation.Property;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One state of one process, for the {@link ModelChecker}. Many states of an ensemble share it, so the real replica runs only once for
 * each pair of such a state and an input. A state keeps no replica: it repeats the inputs that led to it.
 */
final class MemberState {
    /** A message with its fingerprint. */
    record Sent(int to, Message message, long fingerprint) {}

    /** What an input leads to. */
    record Transition(MemberState next, List<Sent> sent, List<SafetyOracle.Event> events, List<Integer> relinks) {}

    /** All states, by fingerprint. */
    static final class Table {
        private final Map<Long, MemberState> states = new HashMap<>();

        /** {@return the state of a process, which must not change any more} */
        MemberState of(SmallMember member) {
            return intern(member, () -> member.copy(new Recorder()));
        }

        private MemberState intern(SmallMember member, Supplier<SmallMember> recipe) {
            return states.computeIfAbsent(member.fingerprint(), key -> new MemberState(this, key, member, recipe));
        }
    }

    final long fingerprint;
    final MemberView view;
    final long helloFingerprint;
    final SmallDisk disk;
    final long diskFingerprint;
    final long ledEpoch;
    final boolean isAccepting;
    final boolean hasDiskWork;
    final boolean isDue;
    final boolean canCompact;

    private final Table table;
    private final SmallMember.Setup setup;
    private final List<Long> chains;
    private final Supplier<SmallMember> recipe;
    private final Map<Long, Transition> transitions = new HashMap<>();
    private final Map<Long, MemberState> successors = new HashMap<>(2);

    private MemberState(Table table, long fingerprint, SmallMember member, Supplier<SmallMember> recipe) {
        this.table = table;
        this.fingerprint = fingerprint;
        this.recipe = recipe;
        this.setup = member.setup;
        this.view = member.view();
        this.helloFingerprint = Fingerprint.of(view.hello());
        this.disk = member.disk;
        this.diskFingerprint = Fingerprint.of(disk);
        this.ledEpoch = member.ledEpoch;
        this.isAccepting = member.api.accepting();
        this.hasDiskWork = !member.diskWork.isEmpty();
        this.isDue = member.api.nextDeadlineNanos() <= member.now;
        this.canCompact = member.canCompact();
        this.chains = ledEpoch == 0 ? List.of() : member.chains();
    }

    /** {@return whether the log of this leader contains the entry with this chain value} */
    boolean holds(long chain) {
        return chains.contains(chain);
    }

    /** @param key identifies the input */
    Transition after(long key, Consumer<SmallMember> input) {
        Transition known = transitions.get(key);
        if (known == null) {
            Supplier<SmallMember> before = recipe;
            SmallMember member = before.get();
            Recorder output = new Recorder(true);
            member.host = output;
            input.accept(member);
            MemberState next = table.intern(member, () -> {
                SmallMember again = before.get();
                input.accept(again);
                return again;
            });
            known = new Transition(
                    next, List.copyOf(output.sent), List.copyOf(output.events), List.copyOf(output.relinks));
            transitions.put(key, known);
        }
        return known;
    }

    /** {@return the state of a new process with the same directory and file} */
    MemberState restart() {
        return start(0, () -> setup, disk);
    }

    /** {@return the state of the next process of this member} The key identifies its setup and directory. */
    MemberState start(long key, Supplier<SmallMember.Setup> nextSetup, SmallDisk directory) {
        return successors.computeIfAbsent(key, absent -> {
            SmallMember.Setup with = nextSetup.get();
            Supplier<SmallMember> launch = () -> {
                SmallMember member = new SmallMember(with, directory.copy(), new Recorder());
                member.pass(0);
                return member;
            };
            return table.intern(launch.get(), launch);
        });
    }

    private static final class Recorder implements SmallMember.Host {
        final List<Sent> sent = new ArrayList<>();
        final List<SafetyOracle.Event> events = new ArrayList<>();
        final List<Integer> relinks = new ArrayList<>();
        private final boolean isRecording;

        Recorder() {
            this(false);
        }

        Recorder(boolean isRecording) {
            this.isRecording = isRecording;
        }

        @Override
        public boolean isListening() {
            return false;
        }

        @Override
        public void tell(Supplier<String> line, boolean isDetail) {}

        @Override
        public void send(SmallMember from, int to, Message message) {
            if (isRecording) {
                sent.add(new Sent(to, message, Fingerprint.of(message)));
            }
        }

        @Override
        public void relink(int id, int peer) {
            relinks.add(peer);
        }

        @Override
        public void observe(SmallMember member, SafetyOracle.Event event) {
            events.add(event);
        }

        @Override
        public void stopped(SmallMember member, String reason) {
            throw new Violation(Property.NO_STOP, "member " + member.id + " stops: " + reason);
        }

        @Override
        public void turnEnded(SmallMember member) {}
    }
}
