package io.pinfold.server.tree;

import io.pinfold.ZnodePath;
import io.pinfold.wire.Request;
import org.jspecify.annotations.Nullable;

/**
 * How a restore advances the counter of a znode's sequential children in one step. It creates the child {@code pinfold-restore=COUNT}. The next
 * operation of the transaction deletes the child {@code pinfold-restore}. A server that knows this pair creates that child instead, and raises
 * the counter to {@code COUNT}. On any other server the deletion fails, and the transaction changes nothing.
 *
 * <p>The log holds the counter with each creation, so the jump needs no entry of its own. Stateless.
 */
public final class CounterJump {
    /** The name of the child that exists only within the transaction. */
    public static final String CHILD = "pinfold-restore";

    private static final String PREFIX = CHILD + "=";

    private CounterJump() {}

    /** {@return the path whose creation sets the counter of a znode} */
    public static String request(String parent, long count) {
        return ZnodePath.child(parent, PREFIX + count);
    }

    /** {@return the counter that the creation of a path and the next operation request together, or -1 if they are ordinary ones} */
    static long requested(String path, int nameStart, @Nullable Request next) {
        if (!path.startsWith(PREFIX, nameStart)
                || !(next instanceof Request.Delete delete)
                || !delete.path().equals(path.substring(0, nameStart) + CHILD)) {
            return -1;
        }
        String digits = path.substring(nameStart + PREFIX.length());
        return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : -1;
    }
}
