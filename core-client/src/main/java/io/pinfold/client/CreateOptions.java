package io.pinfold.client;

import static java.util.Objects.requireNonNull;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import java.time.Duration;
import java.util.List;

/**
 * How to create a znode. Immutable: each method returns a changed copy.
 *
 * @param mode the kind of znode
 * @param acl the access control list
 * @param ttl idle time after which the server deletes it; zero for modes without TTL
 * @param parents whether missing parents are created as container znodes
 * @param guarded whether the name gets a unique prefix ({@code _c_GUID-}, Apache Curator's layout). With it the client
 *     finds out after a lost reply whether the znode was created, and the call never fails with
 *     {@link io.pinfold.OutcomeUnknownException} while the session lives. If the client cannot find out before the
 *     call's deadline, the call fails with {@link io.pinfold.OperationTimeoutException}, and the client deletes the
 *     znode in the background if it exists
 */
public record CreateOptions(CreateMode mode, List<Acl> acl, Duration ttl, boolean parents, boolean guarded) {
    /** Persistent, with the client's default access control list. */
    public static final CreateOptions PERSISTENT = of(CreateMode.PERSISTENT);
    /** Ephemeral, with the client's default access control list. */
    public static final CreateOptions EPHEMERAL = of(CreateMode.EPHEMERAL);
    /** Ephemeral and sequential, with the client's default access control list. */
    public static final CreateOptions EPHEMERAL_SEQUENTIAL = of(CreateMode.EPHEMERAL_SEQUENTIAL);

    /**
     * Copies the list.
     *
     * @param mode the kind of znode
     * @param acl the access control list
     * @param ttl idle time after which the server deletes it
     * @param parents whether missing parents are created
     * @param guarded whether the name gets a unique prefix
     */
    public CreateOptions {
        requireNonNull(mode, "mode");
        acl = List.copyOf(requireNonNull(acl, "acl"));
        requireNonNull(ttl, "ttl");
    }

    /**
     * {@return options for a kind of znode, with the client's default access control list}
     *
     * @param mode the kind of znode
     */
    public static CreateOptions of(CreateMode mode) {
        return new CreateOptions(mode, Acl.OPEN, Duration.ZERO, false, false);
    }

    /**
     * {@return the same with another access control list}
     *
     * @param entries the new list
     */
    public CreateOptions withAcl(List<Acl> entries) {
        return new CreateOptions(mode, entries, ttl, parents, guarded);
    }

    /**
     * {@return the same with a time to live, for the modes that have one}
     *
     * @param idle idle time after which the server deletes the znode
     */
    public CreateOptions withTtl(Duration idle) {
        return new CreateOptions(mode, acl, idle, parents, guarded);
    }

    /** {@return the same, creating missing parents as container znodes, and a missing chroot as a persistent one} */
    public CreateOptions withParents() {
        return new CreateOptions(mode, acl, ttl, true, guarded);
    }

    /** {@return the same with the unique name prefix that makes the outcome known after a lost reply} */
    public CreateOptions withGuard() {
        return new CreateOptions(mode, acl, ttl, parents, true);
    }
}
