package io.pinfold.server;

import java.io.IOException;
import java.util.Optional;
import java.util.ServiceLoader;

/** Finds the parts of a server that are in modules of their own: console, alarms, snapshots over HTTP and the live move. Stateless. */
final class Providers {
    private Providers() {}

    /** {@return the provider of a part; empty if its module is not there} */
    static <T> Optional<T> find(Class<T> part) {
        return ServiceLoader.load(part, Providers.class.getClassLoader()).findFirst();
    }

    /**
     * {@return the provider of a part that the server must not start without}
     *
     * @param problem the message if its module is not there
     */
    static <T> T require(Class<T> part, String problem) throws IOException {
        return find(part).orElseThrow(() -> new IOException(problem));
    }
}
