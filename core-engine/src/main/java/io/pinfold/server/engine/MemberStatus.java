package io.pinfold.server.engine;

import io.pinfold.server.consensus.Role;

/**
 * The role of a member, its leader and its epoch. Immutable.
 *
 * @param role its role
 * @param leader the leader's id, 0 if there is none as far as is known
 * @param epoch the epoch
 * @param serving whether requests that change something are carried out: it leads, or follows a leader that said so
 * @param voting whether its acknowledgements and votes count; not those of an observer, or while it learns again what it lost
 * @param caughtUp whether it has, since it started, stored all committed data and regained its vote
 * @param appliedZxid the last change that clients of this member can see
 */
public record MemberStatus(
        Role role, int leader, long epoch, boolean serving, boolean voting, boolean caughtUp, long appliedZxid) {
    /** {@return whether probes may be told that this member serves} A rolling restart stops the next member as soon as they are. */
    public boolean inService() {
        return serving && caughtUp;
    }
}
