package io.pinfold.console;

import io.pinfold.Acl;

/** Writes entries of access control lists as ZooKeeper's tools do. Stateless. */
final class AclText {
    private AclText() {}

    /** {@return an entry, without the hash of a password} */
    static String of(Acl entry) {
        int colon = entry.scheme().equals("digest") ? entry.id().indexOf(':') : -1;
        return (colon < 0
                        ? entry
                        : new Acl(
                                entry.permissions(), entry.scheme(), entry.id().substring(0, colon)))
                .toString();
    }
}
