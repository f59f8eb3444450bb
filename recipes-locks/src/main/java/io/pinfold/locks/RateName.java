package io.pinfold.locks;

import io.pinfold.locks.format.RatePaths;

/**
 * One name of a rate limiter, which has permits of its own. Immutable.
 *
 * @param limiter the path of the limiter
 * @param period the period in milliseconds
 * @param directory the znode with the limiter's buckets
 * @param path the znode of the name, which identifies it
 * @param text the name as the application has given it
 */
record RateName(String limiter, long period, String directory, String path, String text) {
    /** {@return the empty name of a limiter} */
    static RateName empty(String limiter, long period) {
        String directory = RatePaths.directory(limiter, period);
        return new RateName(limiter, period, directory, RatePaths.name(directory, ""), "");
    }

    /** {@return another name of the same limiter} */
    RateName sibling(String name) {
        return new RateName(limiter, period, directory, RatePaths.name(directory, name), name);
    }
}
