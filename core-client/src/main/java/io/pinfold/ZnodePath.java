package io.pinfold;

import org.jspecify.annotations.Nullable;

/**
 * The rules for paths of znodes: absolute; no trailing slash; no empty, {@code .} or {@code ..} element; no control
 * characters, surrogates or private-use characters. Stateless.
 */
public final class ZnodePath {
    /** The path of the root. */
    public static final String ROOT = "/";

    private ZnodePath() {}

    /**
     * {@return why a path is invalid, as the end of a sentence, or {@code null} if it is valid}
     *
     * @param path the path to check
     */
    public static @Nullable String problem(@Nullable String path) {
        if (path == null) {
            return "is null";
        }
        int length = path.length();
        if (length == 0) {
            return "is empty";
        }
        if (path.charAt(0) != '/') {
            return "does not start with '/'";
        }
        if (length == 1) {
            return null;
        }
        if (path.charAt(length - 1) == '/') {
            return "ends with '/'";
        }
        int start = 1;
        for (int i = 1; i <= length; i++) {
            char c = i < length ? path.charAt(i) : '/';
            if (c > '/' && c < 0x7f) {
                continue; // most characters need none of the following checks
            }
            if (c == '/') {
                if (i == start) {
                    return "has an empty element at character " + i;
                }
                if (isDots(path, start, i)) {
                    return "has a relative element at character " + start;
                }
                start = i + 1;
            } else if (isForbidden(c)) {
                return String.format(java.util.Locale.ROOT, "has the forbidden character U+%04X at %d", (int) c, i);
            }
        }
        return null;
    }

    /**
     * {@return the path, if it is valid}
     *
     * @param path the path to check
     * @throws BadArgumentsException if it is invalid; the message contains the reason
     */
    public static String check(@Nullable String path) {
        String problem = problem(path);
        if (problem != null || path == null) {
            throw new BadArgumentsException(
                    path, "The path \"" + path + "\" " + problem + ". A valid path looks like /app/orders");
        }
        return path;
    }

    /**
     * {@return the path of the parent; the root is its own parent}
     *
     * @param path a valid path
     */
    public static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? ROOT : path.substring(0, slash);
    }

    /**
     * {@return the last element of a path; empty for the root}
     *
     * @param path a valid path
     */
    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /**
     * {@return the path of a child}
     *
     * @param parent a valid path
     * @param name the child's name
     */
    public static String child(String parent, String name) {
        return parent.length() == 1 ? ROOT + name : parent + '/' + name;
    }

    /**
     * {@return any text as one element of a path, for locks and jobs that belong to an entity} Different texts have
     * different results.
     *
     * <pre>{@code
     * DistributedLock.at(client, "/locks/customers/" + ZnodePath.escape(email))
     * }</pre>
     *
     * <p>ASCII letters, digits and {@code -_.*} stay as they are, and other characters are encoded as in a URL's query.
     * A result that would have more than 65,536 characters is replaced by its SHA-256 hash, so that it fits into a request.
     *
     * @param text the text, which may be empty and may contain slashes, dots and emoji
     */
    public static String escape(String text) {
        return PathEscaper.escape(text);
    }

    private static boolean isDots(String path, int from, int to) {
        return switch (to - from) {
            case 1 -> path.charAt(from) == '.';
            case 2 -> path.charAt(from) == '.' && path.charAt(from + 1) == '.';
            default -> false;
        };
    }

    private static boolean isForbidden(char c) {
        return c <= 0x1f || c >= 0x7f && c <= 0x9f || c >= 0xd800 && c <= 0xf8ff || c >= 0xfff0;
    }
}
