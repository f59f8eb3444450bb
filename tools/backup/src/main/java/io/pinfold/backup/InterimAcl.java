package io.pinfold.backup;

import io.pinfold.Acl;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Access control lists that hold while a restore changes a znode in several steps. They grant nobody more than both the present list and
 * that of the backup do, except to the client that restores, which knows both contents. Stateless.
 */
final class InterimAcl {
    /** Grants nothing. The next restore knows by it that a former one broke off here. */
    private static final Acl MARK = new Acl(0, "ip", "0.0.0.0");

    private static final Acl EVERYBODY = new Acl(0, "world", "anyone");

    /** The same mark as unused permission bits, which take no space. */
    private static final int MARKED_ALL = Acl.ALL | 0x5046_0000;

    /** Admits only the client that restores. No ACL is shorter, so this one serves where another does not fit into the request. */
    static final List<Acl> SHORTEST = List.of(new Acl(MARKED_ALL, "auth", ""));

    private InterimAcl() {}

    /** {@return the list for a znode whose data and list are replaced} */
    static List<Acl> whileReplaced(List<Acl> present, List<Acl> wanted) {
        List<Acl> both = begin();
        Map<Acl, Integer> before = permissionsByIdentity(present);
        Map<Acl, Integer> after = permissionsByIdentity(wanted);
        Set<Acl> identities = new LinkedHashSet<>(before.keySet());
        identities.addAll(after.keySet());
        for (Acl who : identities) {
            int old = before.getOrDefault(who, 0);
            int next = after.getOrDefault(who, 0);
            int permissions =
                    (old & (next | after.getOrDefault(EVERYBODY, 0))) | (next & before.getOrDefault(EVERYBODY, 0));
            if (permissions != 0) {
                both.add(new Acl(permissions, who.scheme(), who.id()));
            }
        }
        return both;
    }

    /** The keys are entries without permissions. */
    private static Map<Acl, Integer> permissionsByIdentity(List<Acl> acl) {
        Map<Acl, Integer> granted = new LinkedHashMap<>();
        for (Acl entry : orOpen(acl)) {
            granted.merge(new Acl(0, entry.scheme(), entry.id()), entry.permissions() & Acl.ALL, (a, b) -> a | b);
        }
        return granted;
    }

    /** {@return the list for a new znode whose value or sequence counter is not right yet: nobody else may create children} */
    static List<Acl> whileCreated(List<Acl> wanted) {
        List<Acl> closed = begin();
        for (Acl entry : orOpen(wanted)) {
            int permissions = entry.permissions() & ~Acl.CREATE;
            if (permissions != 0) {
                closed.add(new Acl(permissions, entry.scheme(), entry.id()));
            }
        }
        return closed;
    }

    /** {@return whether a restore broke off before the znode got its own list} */
    static boolean isIn(List<Acl> present) {
        return present.stream().anyMatch(entry -> entry.equals(MARK) || entry.permissions() == MARKED_ALL);
    }

    private static List<Acl> begin() {
        List<Acl> list = new ArrayList<>(Acl.CREATOR_ALL);
        list.add(MARK);
        return list;
    }

    /** An empty list protects nothing. */
    private static List<Acl> orOpen(List<Acl> list) {
        return list.isEmpty() ? Acl.OPEN : list;
    }
}
