package io.pinfold.embedded;

import java.io.IOException;

/** A way to find out who the members are. All instances must get the same answer. */
interface Discovery {
    /**
     * {@return the members, and which of them this instance is} Blocks.
     *
     * @param size how many members there are
     */
    Places find(int size) throws IOException, InterruptedException;

    /** {@return whether {@link #find} would take a member with this address for this instance} Can block for a DNS lookup. */
    boolean isSelf(InstanceAddress member);

    /** {@return whether the list still names this instance, or need not, if it was a member and is none now} */
    default boolean knowsFormerMember() throws IOException {
        return true;
    }

    /** Takes back what {@link #find} told the other instances of this one, because it does not run. */
    default void withdraw() {}

    /** Keeps the result of {@link #find} available to other instances until {@link #close}. */
    default void maintain(Places places) {}

    /** Ends {@link #maintain}. */
    default void close() {}
}
