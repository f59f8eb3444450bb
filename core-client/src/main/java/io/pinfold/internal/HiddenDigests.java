package io.pinfold.internal;

import io.pinfold.Acl;
import java.util.List;

/** Servers show an x for each digest to a client without the ADMIN permission. A copy of such an ACL would lock those users out. */
public final class HiddenDigests {
    private HiddenDigests() {}

    /**
     * {@return whether the server has hidden a digest}
     *
     * @param acl an ACL that the client has read
     */
    public static boolean occurIn(List<Acl> acl) {
        return acl.stream()
                .anyMatch(entry -> entry.scheme().equals("digest") && entry.id().endsWith(":x"));
    }
}
