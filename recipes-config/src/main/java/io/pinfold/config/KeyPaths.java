package io.pinfold.config;

import io.pinfold.BadArgumentsException;
import io.pinfold.ZnodePath;

/** Converts between the keys below a root and their paths. Immutable. */
record KeyPaths(String root) {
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

    /** {@return the key of a path below the root; the empty key for the root itself} */
    String key(String path) {
        return path.length() == root.length()
                ? ""
                : path.substring(root.equals(ZnodePath.ROOT) ? 1 : root.length() + 1);
    }
}
