package io.pinfold.simulator.liveness;

/** What happens once the hardware is slow. */
enum Incident {
    /** Nothing. */
    NONE(false),
    /** The process of the leader ends, and its connections break. */
    LEADER_KILLED(true),
    /** The machine of the leader loses power, so its connections stay half open. */
    LEADER_POWERED_OFF(true),
    /** The leader is paused once, for 1.5 s. */
    LEADER_PAUSED(true),
    /** Each link of the leader loses one direction or both. */
    LEADER_CUT_OFF(true),
    /** The members outside the core fail, or lose some directions of some links. */
    MINORITY_FAILS(false),
    /** Only the core is left, and one of its members is paused every few seconds. */
    REPEATED_PAUSES(false),
    /** No fsync of any member returns for some seconds. */
    DISKS_STALL(false),
    /** Only the core is left, and a client sends several writes of 1 MB at once. */
    LARGE_WRITES(false),
    /** A member comes back with an empty disk, and needs a snapshot. */
    NEW_DISK(false),
    /** A member comes back after many writes, and needs the log. */
    LONG_ABSENCE(false),

    /** No fsync of the leader returns any more, nor one of another member outside the core. */
    LEADER_DISK_HANGS(true),

    /** Only the core is left, and one of its members is paused so rarely that the timeouts could shrink in between. */
    OCCASIONAL_PAUSES(false),

    /** Every ten seconds, the disk of the member that leads at that time stalls for a few seconds. */
    LEADER_DISKS_STALL(false),

    /** No member runs for so long that the clients give up their sessions. */
    OUTAGE(false),

    /** The links of a member outside the core carry less than 10 Mbit/s, and a client writes more than that. */
    FULL_LINK(false);

    /** Whether the leader is outside the core, so that another one has to be elected. */
    final boolean replacesLeader;

    Incident(boolean replacesLeader) {
        this.replacesLeader = replacesLeader;
    }

    /** {@return whether a member has to catch up from the log} Installing a snapshot would close its connections. */
    boolean needsLog() {
        return this == LONG_ABSENCE || this == FULL_LINK;
    }

    boolean needsCatchUp() {
        return this == NEW_DISK || this == LONG_ABSENCE;
    }
}
