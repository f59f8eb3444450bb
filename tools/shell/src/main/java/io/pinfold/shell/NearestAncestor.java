package io.pinfold.shell;

import io.pinfold.NoAuthException;
import io.pinfold.client.PinfoldClient;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the znode below which a command begins to create. Stateless. */
public final class NearestAncestor {
    private NearestAncestor() {}

    /** {@return the deepest existing ancestor of a path; empty if even the chroot is missing} It tries the parent, and then bisects. */
    public static Optional<String> of(PinfoldClient client, String path) {
        int[] slashes = IntStream.range(0, path.length())
                .filter(index -> path.charAt(index) == '/')
                .toArray();
        Optional<String> found = Optional.empty();
        int low = 0;
        int high = slashes.length - 1;
        for (int level = high; low <= high; level = (low + high) / 2) {
            String ancestor = path.substring(0, Math.max(1, slashes[level]));
            if (exists(client, ancestor)) {
                found = Optional.of(ancestor);
                low = level + 1;
            } else {
                high = level - 1;
            }
        }
        return found;
    }

    private static boolean exists(PinfoldClient client, String path) {
        try {
            return client.exists(path).isPresent();
        } catch (NoAuthException e) {
            return true; // only a znode that exists can refuse the read
        }
    }
}
