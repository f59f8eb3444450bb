package io.pinfold.groups;

import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The processes at a {@link DistributedDoubleBarrier}, as a listing has shown them. Immutable.
 *
 * @param members the names of their znodes
 * @param open whether the ready znode exists
 * @param hasNewcomers whether processes that arrived later were left out
 */
record PresentParties(List<String> members, boolean open, boolean hasNewcomers) {
    private static final int UUID_LENGTH = 36;

    static PresentParties of(List<String> names, Set<String> absent) {
        List<String> members = names.stream()
                .filter(name -> isUuid(name) && !absent.contains(name))
                .toList();
        return new PresentParties(members, names.contains(BarrierSign.NAME), false);
    }

    /**
     * Names are UUIDs, also Curator's, and other znodes below the barrier are ignored. Each process checks all names, for which
     * a regular expression is too slow.
     */
    private static boolean isUuid(String name) {
        if (name.length() != UUID_LENGTH) {
            return false;
        }
        for (int i = 0; i < UUID_LENGTH; i++) {
            char c = name.charAt(i);
            boolean isSeparator = i == 8 || i == 13 || i == 18 || i == 23;
            if (isSeparator ? c != '-' : (c < '0' || c > '9') && (c < 'a' || c > 'f')) {
                return false;
            }
        }
        return true;
    }

    /** {@return those that were present before} */
    PresentParties since(PresentParties before) {
        List<String> known =
                members.stream().filter(Set.copyOf(before.members)::contains).toList();
        return new PresentParties(known, open, known.size() < members.size());
    }

    String first() {
        return Collections.min(members);
    }

    String last() {
        return Collections.max(members);
    }
}
