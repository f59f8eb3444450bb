package io.pinfold.cli;

import io.pinfold.Acl;
import io.pinfold.NoAuthException;
import io.pinfold.internal.HiddenDigests;
import java.util.List;

/** Checks an ACL that a command has read and will give to a new znode. Stateless. */
final class CopiedAcl {
    private CopiedAcl() {}

    static List<Acl> requireCopyable(List<Acl> acl, String path) {
        if (HiddenDigests.occurIn(acl)) {
            throw new NoAuthException(
                    path,
                    "nothing was changed, because the ACL in " + path
                            + " cannot be copied: the server shows its digests only to a user with the ADMIN permission");
        }
        return acl;
    }
}
