package io.pinfold.server.consensus;

import java.util.List;

/**
 * What the operator expects of the configuration files. It knows nothing of the conditions under which members follow them.
 *
 * @param before the lines of the members before the files were edited
 * @param after the lines that the members must have in the end; equal to those before if the files must have no effect
 */
record Intent(List<String> before, List<String> after) {
    static Intent of(ClusterMembership before, ClusterMembership after) {
        return new Intent(lines(before), lines(after));
    }

    static List<String> lines(ClusterMembership membership) {
        return membership.members().stream()
                .filter(member -> member.observer() || membership.voters().contains(member.id()))
                .map(ClusterMember::line)
                .toList();
    }

    /** Requires that a membership has no other lines, and all those that are to stay. */
    void requirePermitted(ClusterMembership membership) {
        List<String> lines = lines(membership);
        if (!lines.stream().allMatch(line -> before.contains(line) || after.contains(line))
                || !before.stream().filter(after::contains).allMatch(lines::contains)) {
            throw new Violation(
                    Violation.Property.INTENDED_MEMBERS, "a leader appends " + lines + " instead of " + after);
        }
    }

    boolean isReachedBy(ClusterMembership membership) {
        return !membership.isJoint() && lines(membership).equals(after);
    }
}
