package io.pinfold.client;

import io.pinfold.Acl;
import io.pinfold.BadArgumentsException;
import io.pinfold.Op;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;

/**
 * The user's rules for changes: which paths the client may change, and the access control of new znodes. Immutable.
 *
 * @param paths decides which changes are allowed
 * @param acls provides the access control of znodes that were created without one
 */
record ChangeRules(PathRule paths, AclProvider acls) {
    /** {@return the access control list of a new znode, given the requested one} */
    List<Acl> aclOf(String path, List<Acl> asked) {
        if (acls == AclProvider.OPEN || !asked.equals(Acl.OPEN)) {
            return asked;
        }
        try {
            return UserCode.call(() -> List.copyOf(acls.aclOf(path))).join();
        } catch (CompletionException | CancellationException e) {
            // The recipe that made the call must see this like any other refusal.
            BadArgumentsException refusal = new BadArgumentsException(
                    path,
                    "The access control for " + path + " is not known, because the client's AclProvider failed: " + e);
            refusal.addSuppressed(e);
            throw refusal;
        }
    }

    /** Throws a {@link BadArgumentsException} if the client's rule forbids this change. */
    void check(Op change) {
        if (paths == PathRule.ANYTHING) {
            return;
        }
        String objection = UserCode.call(() -> paths.objection(change))
                .exceptionally(thrown -> "cannot be changed, because the client's PathRule failed: " + thrown)
                .join();
        if (objection != null) {
            throw new BadArgumentsException(change.path(), "The znode " + change.path() + ' ' + objection);
        }
    }
}
