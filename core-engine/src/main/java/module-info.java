import org.jspecify.annotations.NullMarked;

/**
 * The heart of the server: the replicated tree, the requests of clients, consensus and storage. It has no sockets and
 * starts no threads, and is not for programs of users.
 */
@NullMarked
@SuppressWarnings("module") // the modules that may use it are compiled later
module io.pinfold.engine {
    requires static org.jspecify;
    requires transitive io.pinfold.client;
    requires org.slf4j;

    exports io.pinfold.server.consensus to
            io.pinfold.console,
            io.pinfold.health,
            io.pinfold.migration,
            io.pinfold.server,
            io.pinfold.testing;
    exports io.pinfold.server.engine to
            io.pinfold.console,
            io.pinfold.health,
            io.pinfold.migration,
            io.pinfold.server,
            io.pinfold.testing;
    exports io.pinfold.server.engine.members to
            io.pinfold.migration,
            io.pinfold.server,
            io.pinfold.testing;
    exports io.pinfold.server.engine.stats to
            io.pinfold.console,
            io.pinfold.health,
            io.pinfold.migration,
            io.pinfold.server,
            io.pinfold.testing;
    exports io.pinfold.server.move to
            io.pinfold.migration,
            io.pinfold.server;
    exports io.pinfold.server.recovery to
            io.pinfold.migration,
            io.pinfold.server,
            io.pinfold.testing;
    exports io.pinfold.server.rehearsal to
            io.pinfold.server;
    exports io.pinfold.server.storage to
            io.pinfold.embedded,
            io.pinfold.migration,
            io.pinfold.server,
            io.pinfold.testing;
    exports io.pinfold.server.threads to
            io.pinfold.migration,
            io.pinfold.server;
    exports io.pinfold.server.tree to
            io.pinfold.console,
            io.pinfold.health,
            io.pinfold.migration,
            io.pinfold.server,
            io.pinfold.testing;
}
