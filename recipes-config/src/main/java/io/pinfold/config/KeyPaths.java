package io.pinfold.config;

import io.pinfold.BadArgumentsException;
import io.pinfold.ZnodePath;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;

/** Converts between the keys below a root and their paths. Immutable. */
record KeyPaths(String root) {
    /** Several times what one request can create. The paths above a key grow with the square of its depth. */
    private static final int MAX_ANCESTOR_CHARS = 8 << 20;

    KeyPaths {
        ZnodePath.check(root);
    }

    /** {@return the path of a key; throws an exception if the key is not valid} */
    String path(String key) {
        if (key.startsWith("/")) {
            throw new BadArgumentsException(
                    root,
                    "The key \"" + key + "\" starts with '/', but keys are relative to " + root + ". Remove the slash");
        }
        return key.isEmpty() ? root : ZnodePath.check(root.equals(ZnodePath.ROOT) ? '/' + key : root + '/' + key);
    }

    /** {@return the paths of all znodes above these ones; throws an exception before they would fill the heap} */
    Set<String> ancestorsOf(Collection<String> paths) {
        Set<String> ancestors = new LinkedHashSet<>();
        long chars = 0;
        for (String path : paths) {
            for (String at = ZnodePath.parent(path); ancestors.add(at); at = ZnodePath.parent(at)) {
                chars += at.length();
                if (chars > MAX_ANCESTOR_CHARS) {
                    throw new BadArgumentsException(
                            root,
                            "The keys below " + root
                                    + " have too many levels for one transaction: the paths of their parents"
                                    + " exceed 8 MB. Nothing was changed");
                }
            }
        }
        return ancestors;
    }

    /** {@return the key of a path below the root; the empty key for the root itself} */
    String key(String path) {
        return path.length() == root.length()
                ? ""
                : path.substring(root.equals(ZnodePath.ROOT) ? 1 : root.length() + 1);
    }
}
