package io.pinfold.server.move;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.engine.Engine;
import io.pinfold.server.engine.EngineStart;
import io.pinfold.server.storage.Storage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of one server in a live move: it follows a running ZooKeeper ensemble, or has taken over from one. The server calls
 * {@link #recover}, {@link #membership}, {@link #attach} and {@link #start} in this order while it starts. The default methods are those
 * of a server that moves nothing.
 *
 * <p>A server loads the code of {@code pinfold-core-migration} through this service, and only while it is migrating.
 */
public interface LiveMove {
    /** The part of a server that moves nothing. */
    LiveMove NONE = new LiveMove() {};

    /** Brings the live move, which is in a module of its own; found by {@link java.util.ServiceLoader}. */
    interface Provider {
        /**
         * {@return the part of one server} Changes nothing.
         *
         * @throws IOException if the ensemble cannot be followed as its configuration describes it
         */
        LiveMove open(Settings settings) throws IOException;
    }

    /**
     * What the configuration of the server says. Immutable.
     *
     * @param dataDir null if the server keeps its data in memory
     * @param members those of the new ensemble; empty for a server of its own
     * @param followed reads the configuration of the ZooKeeper ensemble, by key; null after the takeover
     * @param differences compares that configuration with this server's
     * @param servesClients whether clients are served before the takeover
     */
    record Settings(
            int memberId,
            @Nullable Path dataDir,
            List<ClusterMember> members,
            @Nullable Supplier<Map<String, String>> followed,
            Function<Map<String, String>, Differences> differences,
            boolean servesClients) {}

    /**
     * How this server differs from the ZooKeeper ensemble, in sentences. Immutable.
     *
     * @param blocking what would make applications fail after a takeover
     * @param harmless what else clients can observe
     */
    record Differences(List<String> blocking, List<String> harmless) {}

    /** The thread that runs the engine. Thread-safe. */
    interface Loop {
        /** Gives the engine an input when its loop comes to it. */
        void inputLater(Consumer<Engine> input);

        /** Runs something on the loop of the engine, and waits for its result. */
        <T> T call(Function<Engine, T> work);

        /** Runs something that blocks on a thread of its own. */
        void beside(Runnable task);

        /** Runs something that blocks again and again, until the server stops. */
        void every(int seconds, Runnable task);
    }

    /** The server, as the live move uses it. Thread-safe. */
    interface Host {
        /** {@return the thread that runs its engine} */
        Loop node();

        /** Returns when a thread has ended. An interrupt is kept for later. */
        void join(Thread thread);

        /** {@return new connections to the other members, with the security of the links between members} */
        TakeoverNetwork network() throws IOException;

        /** {@return where the other members reach this one} */
        InetSocketAddress peerAddress();

        /** {@return whether a member belongs to the ensemble, and there is no link to it} */
        boolean isMissing(ClusterMember member);

        /**
         * Makes the server a member of the new ensemble. Clients keep their connections.
         *
         * @param lead has the engine do its part, before the links to the other members start
         */
        void becomeMember(Runnable lead) throws IOException;

        /** Stops the server, which becomes a member of the new ensemble when it starts again. */
        void restart();
    }

    /**
     * Prepares the storage for the recovery, and completes a takeover that was interrupted.
     *
     * @return the sessions whose clients may have passwords of ZooKeeper
     */
    default Set<Long> recover(Storage storage) throws IOException {
        return Set.of();
    }

    /** {@return the members that the engine begins with, given those of the configuration} */
    default ClusterMembership membership(ClusterMembership configured) {
        return configured;
    }

    /** Gets the server, whose ports are not open yet, and what its engine starts with. */
    default void attach(Host host, Storage storage, EngineStart start) throws IOException {}

    /** Begins to follow ZooKeeper, or to tell members that still follow it of the takeover. The engine runs. */
    default void start() throws IOException {}

    /** {@return how the ZooKeeper ensemble is followed, as one JSON object in one line; empty if it is not} Any thread. */
    default String status() {
        return "";
    }

    /**
     * Stops following. Any thread.
     *
     * @param isOrderly whether an operator stops the server; after a failure, the next start waits before it joins the ensemble
     */
    default void stop(boolean isOrderly) {}
}
