package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * What operators and bad luck do to an ensemble, by chance: members are removed, added and added again, disks become new, former or
 * damaged, one at a time, and processes, links and leaders fail meanwhile. At the end the power fails, and each majority must
 * serve with everything that was ever committed.
 */
final class History extends RandomScript {
    private static final int STEPS = 60;
    private static final int MOST_MEMBERS = 5;

    /** The members with a directory, running or not. */
    private final TreeSet<Integer> installed = new TreeSet<>();

    private final TreeSet<Integer> kept = new TreeSet<>();
    private int proposals;
    /** Until all are ready again, the directories of those that leave may still be needed. */
    private boolean isDiskLostInChange;

    History(long seed) {
        super(seed);
        int size = 1 + random.nextInt(MOST_MEMBERS);
        IntStream.rangeClosed(1, size).forEach(installed::add);
        int voters = random.nextBoolean() ? size : 1 + random.nextInt(size);
        say("members " + roles(installed.headSet(voters, true), installed.tailSet(voters, false)));
        say("chance " + seed);
        say("memory " + (random.nextBoolean() ? 0 : 1000));
        say("led-by-first");
    }

    @Override
    void play() {
        for (int i = 0; i < STEPS; i++) {
            step();
        }
        installed.forEach(this::start);
        recover(this::allReady);
        powerFails();
    }

    private static String roles(Collection<Integer> voters, Collection<Integer> observers) {
        return "voters " + words(voters) + (observers.isEmpty() ? "" : " observers " + words(observers));
    }

    private void step() {
        List<Integer> running = cluster.running();
        int some = any(List.copyOf(installed));
        switch (random.nextInt(18)) {
            case 0, 1 -> propose();
            case 2 -> say("run " + 10 * (1 + random.nextInt(10)));
            case 3 -> say("run " + 100 * (1 + random.nextInt(30)));
            case 4 -> running.forEach(id -> mess(id, running));
            case 5 -> crash(some);
            case 6 -> start(some);
            case 7 -> {
                installed.forEach(this::start);
                say("link all");
            }
            case 8 -> {
                if (running.size() > 1) {
                    int a = any(running);
                    int b = any(running);
                    if (a != b) {
                        say((random.nextBoolean() ? "unlink " : "hang-up ") + a + "-" + b);
                    }
                }
            }
            case 9 -> running.stream().filter(id -> random.nextBoolean()).forEach(id -> say("compact " + id));
            case 10, 11 -> change();
            case 12, 13 -> replaceDisk();
            case 14 -> replaceDiskOfObserver();
            case 15 -> {
                if (!running.isEmpty() && random.nextInt(4) == 0) {
                    say("crash " + words(running));
                }
            }
            case 16 -> loseDiskDuringChange();
            default -> {
                SmallMember leader = cluster.leader();
                if (leader != null) {
                    say("transfer " + leader.id);
                }
            }
        }
    }

    private void mess(int id, List<Integer> running) {
        switch (random.nextInt(5)) {
            case 0 -> say("disk " + id);
            case 1 -> say("piece " + id);
            case 2 -> say("time " + random.nextInt(400) + " " + id);
            case 3 -> say("deliver " + id + ">" + any(running));
            default -> {
                // it stands still
            }
        }
    }

    private void propose() {
        SmallMember leader = cluster.leader();
        if (leader != null) {
            say("propose " + leader.id + " p" + ++proposals);
        }
    }

    private void crash(int id) {
        if (cluster.running().contains(id)) {
            say("crash " + id);
        }
    }

    private void start(int id) {
        if (!cluster.running().contains(id)) {
            say("start " + id);
            if (random.nextBoolean()) {
                say("link all");
            }
        }
    }

    // ---- operators ----

    /** Adds or removes members; a new one starts with an empty directory, as the manual says. */
    private void change() {
        SmallMember leader = cluster.leader();
        isDiskLostInChange &= !allReady();
        if (leader == null || isDiskLostInChange) {
            return;
        }
        TreeSet<Integer> voters = new TreeSet<>(leader.replica.membership().voters());
        for (int i = 0; i < 1 + random.nextInt(2); i++) {
            int id = 1 + random.nextInt(MOST_MEMBERS);
            boolean isNew = leader.replica.membership().find(id) == null;
            if (!voters.remove(id) && (!isNew || cluster.isKnownBeside(id))) {
                voters.add(id);
                if (isNew) {
                    crash(id);
                    say("wipe " + id);
                    installed.add(id);
                    say("start " + id);
                    say("link all");
                    meetOthers();
                }
            }
        }
        List<Integer> observers = leader.replica.membership().members().stream()
                .map(ClusterMember::id)
                .filter(id -> !voters.contains(id) && random.nextBoolean())
                .toList();
        if (!voters.isEmpty() && cluster.leader() == leader) {
            say("change " + leader.id + " " + roles(voters, observers));
        }
    }

    /** Lets a new directory of a member that lists no other voters belong to the ensemble before anything else fails. */
    private void meetOthers() {
        if (cluster.configured().voters().size() == 1) {
            say("run 1300");
        }
    }

    /** Gives a member another disk, if all are ready: the manual forbids it before. */
    private void replaceDisk() {
        SmallMember leader = cluster.leader();
        if (!allReady() || leader.replica.membership().voters().size() == 1 || !cluster.isFounded()) {
            return;
        }
        int id = any(leader.replica.membership().voters());
        // A former voter that does not know the present members would agree with an older copy, which the manual
        // forbids.
        boolean allKnow = cluster.running().containsAll(installed)
                && cluster.running().stream()
                        .allMatch(one -> cluster.member(one).replica.durableZxid() >= leader.replica.commitZxid());
        crash(id);
        switch (random.nextInt(4)) {
            case 0 -> {
                kept.add(id);
                say("keep " + id);
            }
            case 1 -> {
                if (kept.contains(id) && allKnow) {
                    say("put-back " + id);
                }
            }
            case 2 -> {
                // Of two voters, neither can show that it has what the other one lost.
                if (leader.replica.membership().voters().size() > 2) {
                    say("damage " + id + " " + random.nextInt(5));
                }
            }
            default -> say("wipe " + id);
        }
        if (random.nextBoolean() || cluster.configured().voters().size() == 1) {
            say("start " + id);
            say("link all");
            meetOthers();
        }
    }

    /** Nobody chooses the moment at which a disk fails. Only a voter that is a majority by itself must keep its own. */
    private void loseDiskDuringChange() {
        if (!allReady() || !cluster.isFounded()) {
            return;
        }
        SmallMember leader = cluster.leader();
        List<Integer> before = leader.replica.membership().voters();
        change();
        for (int i = random.nextInt(12); i > 0; i--) {
            List<Integer> running = cluster.running();
            running.stream().filter(id -> random.nextInt(4) > 0).forEach(id -> say("disk " + id));
            say("deliver " + leader.id + ">" + any(running) + " " + any(running) + ">" + leader.id);
            say(random.nextBoolean() ? "deliver" : "time 20");
        }
        ClusterMembership now = leader.replica.membership();
        int id = any(now.members().stream().map(ClusterMember::id).toList());
        if (installed.contains(id)
                && !before.equals(List.of(id))
                && !now.voters().equals(List.of(id))) {
            isDiskLostInChange = true;
            crash(id);
            say("wipe " + id);
            say("start " + id);
            say("link all");
            meetOthers();
        }
    }

    /** Nobody waits for the data of an observer, so this may happen at any time. */
    private void replaceDiskOfObserver() {
        SmallMember leader = cluster.leader();
        if (leader == null || leader.replica.isMembershipChanging() || !cluster.isFounded()) {
            return;
        }
        List<Integer> observers = leader.replica.membership().members().stream()
                .filter(ClusterMember::observer)
                .map(ClusterMember::id)
                .toList();
        if (!observers.isEmpty()) {
            int id = any(observers);
            crash(id);
            say("wipe " + id);
            say("start " + id);
            say("link all");
            meetOthers();
        }
    }

    private boolean allReady() {
        SmallMember leader = cluster.leader();
        return leader != null
                && !leader.replica.isMembershipChanging()
                && leader.replica.membership().voters().stream()
                        .allMatch(id -> cluster.running().contains(id) && isReady(cluster.member(id), leader));
    }

    private static boolean isReady(SmallMember member, SmallMember leader) {
        return member.replica.leader() == leader.id
                && !member.replica.status().isRelearning()
                && member.replica.status().relearningPeers().isEmpty()
                && member.replica.durableZxid() >= leader.replica.commitZxid();
    }

    // ---- what must hold ----

    private void powerFails() {
        SmallMember leader = cluster.leader();
        assertNotNull(leader);
        List<Integer> voters = leader.replica.membership().voters();
        long last = cluster.lastCommitted();
        for (int set = 0; set < 1 << voters.size(); set++) {
            if (Integer.bitCount(set) == voters.size() / 2 + 1) {
                int chosen = set;
                List<Integer> back = IntStream.range(0, voters.size())
                        .filter(i -> (chosen & 1 << i) != 0)
                        .mapToObj(voters::get)
                        .toList();
                SmallCluster left = cluster.afterPowerFailure(back);
                for (int passed = 0; passed < PATIENCE && left.leader() == null; passed += 500) {
                    left.run(500);
                }
                SmallMember next = left.leader();
                assertNotNull(
                        next, () -> "nobody leads after a power failure, when " + back + " are back: " + states(left));
                assertTrue(next.replica.commitZxid() >= last, () -> "the members " + back + " lack what was committed");
            }
        }
    }
}
