package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Voters whose messages, disks and clocks go on one small step at a time, in random order, with some faults. At the end all must have
 * everything that was ever committed.
 */
final class Interleaving extends RandomScript {
    private static final int STEPS = 3_000;
    private static final int FAULTS_PER_MILLE = 20;

    private final List<Integer> voters;
    private long committed;
    /** Of payloads and questions. */
    private int numbers;

    Interleaving(long seed) {
        super(seed);
        voters = IntStream.rangeClosed(1, seed % 2 == 0 ? 3 : 5).boxed().toList();
        say("members voters " + words(voters));
        say("chance " + seed);
        say("memory " + any(List.of(0, 100, 400, 2000)));
        say("counter " + (seed % 3 == 0 ? 20 : 1 << 30));
        say("start " + words(voters));
        say("link all");
    }

    @Override
    void play() {
        for (int i = 0; i < STEPS; i++) {
            step();
            requireDurable();
        }
        voters.stream().filter(id -> !cluster.running().contains(id)).forEach(id -> say("start " + id));
        say("fast " + words(voters));
        recover(this::haveAllEverything);
    }

    private void step() {
        List<Integer> running = cluster.running();
        int dice = random.nextInt(1000);
        if (dice < FAULTS_PER_MILLE) {
            fail(any(voters));
        } else if (dice < 650) {
            List<String> wires = cluster.busyWires();
            if (!wires.isEmpty()) {
                say("message " + wires.get(random.nextInt(wires.size())));
            }
        } else if (running.isEmpty()) {
            return;
        } else if (dice < 850) {
            int id = any(running);
            if (!cluster.slow.contains(id) && !cluster.member(id).diskWork.isEmpty()) {
                say("piece " + id);
            }
        } else if (dice < 900) {
            use(any(running));
        } else {
            say("time " + random.nextInt(10));
        }
    }

    private void use(int id) {
        if (cluster.member(id).replica.accepting()) {
            say("propose " + id + " p" + ++numbers + (random.nextBoolean() ? " p" + ++numbers + " p" + ++numbers : ""));
            say("read " + id + " " + ++numbers);
        }
        if (random.nextInt(10) == 0) {
            say("compact " + id);
        }
    }

    private void fail(int id) {
        boolean isRunning = cluster.running().contains(id);
        int kind = random.nextInt(11);
        if (kind == 0) {
            say("link all");
        } else if (kind == 1) {
            say((random.nextBoolean() ? "unlink " : "hang-up ") + id + "-" + any(voters));
        } else if (kind == 2 && isRunning) {
            say("crash " + id);
        } else if (kind == 3 && isRunning) {
            say("transfer " + id);
        } else if (kind == 4 && !isRunning) {
            say("start " + id);
            cluster.running().stream().filter(other -> other != id).forEach(other -> say("link " + id + "-" + other));
        } else if (kind == 5 && !isRunning) {
            damage(id);
        } else if (kind == 6 && isRunning) {
            say("time 700 " + id); // it stood still, and suspects its leader
            say("time 10 " + id);
        } else if (kind == 7) {
            say((cluster.slow.contains(id) ? "fast " : "slow ") + id);
        } else if (kind == 8) {
            say("run " + 10 * (1 + random.nextInt(50)));
        } else if (kind > 8 && cluster.leader() != null) {
            say("propose " + cluster.leader().id + burst());
        }
    }

    /** {@return more payloads than may be under way to a member} */
    private String burst() {
        return IntStream.range(0, 20)
                .mapToObj(i -> " " + "q".repeat(20) + ++numbers)
                .collect(Collectors.joining());
    }

    /** Takes away the end of the log, of a minority at a time. */
    private void damage(int id) {
        long others = voters.stream()
                .filter(other -> other != id && !cluster.disk(other).isWhole())
                .count();
        if (others < voters.size() / 2) {
            say("damage " + id + " " + random.nextInt(cluster.disk(id).log.size() + 1));
        }
    }

    // ---- what must hold ----

    private void requireDurable() {
        if (committed != cluster.lastCommitted()) {
            committed = cluster.lastCommitted();
            long copies = voters.stream()
                    .filter(id -> cluster.disk(id).hadDurably(committed))
                    .count();
            assertTrue(copies > voters.size() / 2, () -> "committed without a durable majority: " + committed);
        }
    }

    private boolean haveAllEverything() {
        return cluster.leader() != null
                && voters.stream()
                        .map(id -> cluster.member(id))
                        .allMatch(member -> member.appliedZxid == cluster.lastCommitted()
                                && member.replica.durableZxid() == member.replica.lastZxid());
    }
}
