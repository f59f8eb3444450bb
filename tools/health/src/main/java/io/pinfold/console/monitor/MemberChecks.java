package io.pinfold.console.monitor;

import io.pinfold.server.admin.DataDirectoryInfo;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.engine.EngineView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The conditions of the members, as one of them finds them in one round. Confined to the thread of the monitor. */
final class MemberChecks {
    private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(21);
    private static final long CLOCK_TOLERANCE_MILLIS = 2_000;
    private static final int MEGABYTE_BITS = 20;

    /**
     * What a member knows without asking others. Immutable.
     *
     * @param leader the member that leads; 0 for none
     * @param obstacle why it is not ready; empty if it is
     * @param isHindered whether that is its own fault, and not that of missing members
     * @param members none for a single server, and for one that follows a ZooKeeper ensemble
     * @param linked the other members that it is connected to
     */
    record Local(
            int leader,
            boolean isUpToDate,
            String obstacle,
            boolean isHindered,
            long appliedZxid,
            List<ClusterMember> members,
            List<Integer> linked) {
        /** Reads it on the node loop. */
        static Local of(EngineView view) {
            List<ClusterMember> members = view.membership().members().stream()
                    .filter(member -> !member.host().isEmpty())
                    .toList();
            return new Local(
                    view.status().leader(),
                    view.upToDate(),
                    view.readiness().reason(),
                    !view.readiness().isNextWanted(),
                    view.status().appliedZxid(),
                    members,
                    members.stream()
                            .map(ClusterMember::id)
                            .filter(view::isLinked)
                            .toList());
        }
    }

    final List<Alarm> conditions = new ArrayList<>();
    final List<String> unchecked = new ArrayList<>();
    private final int self;
    private final Instant now;

    MemberChecks(int self, Instant now) {
        this.self = self;
        this.now = now;
    }

    static String subject(int member) {
        return "member " + member;
    }

    private void add(AlarmKind kind, int member, String cause, String nextStep) {
        conditions.add(Alarm.of(kind, subject(member), now, subject(member) + " " + cause, nextStep));
    }

    /**
     * Checks the quorum and the connections.
     *
     * @param earlierZxid the last change that another member had a round ago
     */
    void checkEnsemble(Local local, long earlierZxid) {
        if (local.leader == 0) {
            add(
                    AlarmKind.NO_QUORUM,
                    self,
                    "has no leader, so its clients can change nothing: " + local.obstacle,
                    "start the members that are missing; if they run, check the network between them and read their logs");
        } else if (local.isHindered || local.appliedZxid < earlierZxid) {
            add(
                    AlarmKind.MEMBER_BEHIND,
                    self,
                    "does not keep up: "
                            + (local.isHindered ? local.obstacle : "it lacks changes that others had seconds ago"),
                    "check its disk, its network and its processor, and read its log; stop no other member meanwhile");
        }
        List<ClusterMember> missing = local.members.stream()
                .filter(member -> member.id() != self && !local.linked.contains(member.id()))
                .toList();
        long voters =
                local.members.stream().filter(member -> !member.observer()).count();
        long up = voters - missing.stream().filter(member -> !member.observer()).count();
        String margin = up + " of " + voters + " voters " + (up == 1 ? "is" : "are") + " up"
                + (up == voters / 2 + 1 ? ", and one more loss stops all clients" : "");
        for (ClusterMember member : missing) {
            add(
                    AlarmKind.MEMBER_DOWN,
                    member.id(),
                    "on " + member.host() + " cannot be reached; " + margin,
                    "start it; if it runs, read its log, and check the network to its port " + member.peerPort());
        }
    }

    /**
     * Checks a server that keeps a copy of a ZooKeeper ensemble.
     *
     * @param status as {@code pinfold move status} gets it
     * @return whether the copy is up to date
     */
    boolean checkCopy(String status) {
        boolean follows = status.contains("\"obstacle\":\"\"");
        if (!follows) {
            add(
                    AlarmKind.MEMBER_BEHIND,
                    self,
                    "does not get the changes of the ZooKeeper ensemble that it follows",
                    "run pinfold move status, and read its log");
        }
        return follows;
    }

    void checkDisk(DataDirectoryInfo directory) {
        long free = directory.freeBytes() >> MEGABYTE_BITS;
        boolean isLittle = !DataDirectoryInfo.spaceProblem(free).isEmpty();
        if (directory.freeBytes() < 0) {
            unchecked.add("Member " + self + " cannot find out its free disk space; read its log.");
        } else if (isLittle || directory.freeBytes() < 2 * directory.bytes()) {
            add(
                    AlarmKind.DISK_NEARLY_FULL,
                    self,
                    "has only " + free + " MB of free disk space"
                            + (isLittle ? "" : ", less than twice the size of its data directory"),
                    "delete other files on the volume of its data directory, or enlarge the volume; never delete its log"
                            + " or its snapshots");
        }
    }

    /** Checks when certificates expire, given by those to whom they are shown. */
    void checkCertificates(Map<String, Instant> ends) {
        ends.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .filter(first -> first.getValue().minus(CERTIFICATE_NOTICE).isBefore(now))
                .ifPresent(first -> add(
                        AlarmKind.CERTIFICATE_EXPIRES,
                        self,
                        "shows " + first.getKey() + " a certificate that "
                                + (first.getValue().isBefore(now) ? "expired" : "expires") + " at " + first.getValue(),
                        "replace the file of its key store; the member loads it without a restart"));
    }

    /**
     * Compares the clocks with the one in the middle or, if there are only two, with that of the leader.
     *
     * @param aheadMillis by how much those of the others are ahead of this one
     */
    void checkClocks(Map<Integer, Long> aheadMillis, int leader) {
        Map<Integer, Long> clocks = new TreeMap<>(aheadMillis);
        clocks.put(self, 0L);
        List<Long> sorted = clocks.values().stream().sorted().toList();
        long middle = sorted.get((sorted.size() - 1) / 2);
        long reference = sorted.size() > 2 ? middle : clocks.getOrDefault(leader, middle);
        clocks.forEach((member, ahead) -> {
            long off = ahead - reference;
            if (Math.abs(off) > CLOCK_TOLERANCE_MILLIS) {
                add(
                        AlarmKind.CLOCK_OFF,
                        member,
                        "has a clock that is about "
                                + HealthText.duration(Math.round((double) Math.abs(off) / 1000) * 1000)
                                + (off > 0 ? " ahead of" : " behind")
                                + " the others; whenever it is the leader, the times of znodes are wrong",
                        "synchronise the clock of its machine, for example with NTP");
            }
        });
    }
}
