import org.jspecify.annotations.NullMarked;

/**
 * The way from Apache ZooKeeper: reads and writes the files of its servers, follows a running ensemble, and takes over from
 * it. Not for programs of users.
 */
@NullMarked
module io.pinfold.migration {
    requires static org.jspecify;
    requires io.pinfold.engine;
    requires java.security.sasl;
    requires tools.jackson.core;
    requires org.slf4j;

    provides io.pinfold.server.move.LiveMove.Provider with
            io.pinfold.server.learner.ZooKeeperMoveProvider;
}
