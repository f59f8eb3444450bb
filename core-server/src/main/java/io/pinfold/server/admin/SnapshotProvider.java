package io.pinfold.server.admin;

import io.netty.channel.ChannelHandler;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Brings Apache ZooKeeper's HTTP commands {@code snapshot} and {@code restore}, which are in a module of their own; found by
 * {@link java.util.ServiceLoader}.
 */
public interface SnapshotProvider {
    /**
     * What the commands need to know. Immutable.
     *
     * @param dataDir null if the member keeps its data in memory
     * @param member answers questions
     * @param login knows the super user
     * @param people connects clients, and writes the audit log
     * @param disabled the commands that the configuration turns off
     * @param maxRequestBytes the length of the longest request of a client
     */
    record Host(
            @Nullable Path dataDir,
            AdminHttpServer.Member member,
            Operator.Login login,
            ConsoleProvider.People people,
            Set<String> disabled,
            int maxRequestBytes) {}

    /** Makes the commands of one member. */
    Transfers open(Host host);

    /** The commands of one member. Thread-safe. */
    interface Transfers extends AutoCloseable {
        /** {@return a handler for one connection that takes the requests of these commands piece by piece, and passes others on} */
        ChannelHandler newHandler();

        /** Ends the command that runs, and waits for that. */
        @Override
        void close();
    }
}
