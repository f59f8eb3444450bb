package io.pinfold.embedded;

import io.pinfold.client.ClientBuilder;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.ConfigException;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An ensemble whose members are the instances of an application, so that there is no server to operate. Every instance runs the same
 * code. The first three of them are the members, and all of them are clients.
 *
 * <pre>{@code
 * EmbeddedEnsemble ensemble = EmbeddedEnsemble.builder()
 *         .instances("app-1", "app-2", "app-3")
 *         .dataDir(Path.of("/var/lib/app/pinfold"))
 *         .tls(certificates)
 *         .start();
 * DistributedLock lock = DistributedLock.at(ensemble.client(), "/locks/orders");
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class EmbeddedEnsemble implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedEnsemble.class);
    private static final Duration READINESS_INTERVAL = Duration.ofMillis(50);

    private final Discovery discovery;
    private final Places places;
    private final @Nullable PinfoldServer server;
    private final UnaryOperator<ClientBuilder> clientOptions;
    /** For an instance that is no member. */
    private final MembersCheck members;

    private final ReentrantLock guard = new ReentrantLock();
    private @Nullable PinfoldClient client;
    private boolean closed;

    private EmbeddedEnsemble(
            Discovery discovery,
            Places places,
            @Nullable PinfoldServer server,
            UnaryOperator<ClientBuilder> clientOptions) {
        this.discovery = discovery;
        this.places = places;
        this.server = server;
        this.clientOptions = clientOptions;
        this.members = new MembersCheck(places.members(), discovery::isSelf, address -> connect(address, "readiness"));
    }

    private PinfoldClient connect(String servers, String name) {
        return clientOptions.apply(PinfoldClient.builder(servers).name(name)).build();
    }

    /** {@return a builder; it needs a data directory, and one way to find the other instances} */
    public static Builder builder() {
        return new Builder();
    }

    /** {@return the addresses of all members, for {@link PinfoldClient#builder(String)} and the clients of ZooKeeper} */
    public String connectString() {
        return places.connectString();
    }

    /**
     * {@return the client of this instance, which connects in the background} It is closed with this object.
     *
     * @throws IllegalStateException if this object is closed
     */
    public PinfoldClient client() {
        guard.lock();
        try {
            if (closed) {
                throw new IllegalStateException("The embedded ensemble is closed");
            }
            if (client == null) {
                client = connect(connectString(), "client");
            }
            return client;
        } finally {
            guard.unlock();
        }
    }

    /** {@return the number of this instance among the members; 0 if it is only a client} */
    public int memberId() {
        return places.own();
    }

    /**
     * {@return whether the next instance may be stopped: the ensemble can spare a member, and if this instance is one, it votes and has
     * all data} An instance that is no member finds that out in the background after the first call, and stays ready from then on.
     */
    public boolean ready() {
        return notReadyReason().isEmpty();
    }

    /** {@return why {@link #ready()} is false, as one sentence without a full stop; empty if it is true} */
    public String notReadyReason() {
        if (isClosed()) {
            return "the embedded ensemble is closed";
        }
        return server == null ? members.verdict().reason() : server.notReadyReason();
    }

    /**
     * Waits until {@link #ready()} is true. Blocks.
     *
     * @param timeout how long to wait
     * @return whether it is
     * @throws InterruptedException if the thread is interrupted meanwhile
     */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        if (server != null) {
            return server.awaitReady(timeout);
        }
        long begin = System.nanoTime();
        while (!ready()) {
            if (isClosed() || System.nanoTime() - begin >= timeout.toNanos()) {
                return false;
            }
            Pause.of(READINESS_INTERVAL);
        }
        return true;
    }

    private boolean isClosed() {
        guard.lock();
        try {
            return closed;
        } finally {
            guard.unlock();
        }
    }

    /**
     * Closes the client, so that its locks are free at once, and stops the member: if it leads, another one takes over first. Blocks
     * until both are done.
     */
    @Override
    public void close() {
        PinfoldClient open;
        guard.lock();
        try {
            closed = true;
            open = client;
        } finally {
            guard.unlock();
        }
        try (members) {
            if (open != null) {
                open.close();
            }
        } finally {
            discovery.close();
            if (server != null) {
                server.close();
            }
        }
    }

    /** What an embedded ensemble is made with. Not thread-safe. */
    public static final class Builder {
        private final MemberOptions member = new MemberOptions();
        private int size = 3;
        private @Nullable List<InstanceAddress> instances;
        private @Nullable String domain;
        private @Nullable Path sharedDirectory;
        private @Nullable InstanceAddress self;
        private UnaryOperator<ClientBuilder> clientOptions = builder -> builder;

        private Builder() {}

        /**
         * Lists the instances. The first ones are the members. Others need not be listed.
         *
         * @param addresses {@code host:clientPort:peerPort}, or only the host if the ports are 2181 and 2888. Every instance needs the
         *     same list in the same order
         * @return this
         */
        public Builder instances(String... addresses) {
            instances = Stream.of(addresses).map(InstanceAddress::parse).toList();
            return this;
        }

        /**
         * Finds the members by the numbers at the end of their host names: {@code app-0}, {@code app-1} and {@code app-2}, as a
         * Kubernetes StatefulSet calls its pods.
         *
         * @param name the domain of the hosts, such as the name of the headless service
         * @return this
         */
        public Builder dns(String name) {
            domain = name;
            return this;
        }

        /**
         * Finds the members in a directory that all instances see. The instances that come first register there, and remain the
         * members. {@link #start()} waits until there are enough.
         *
         * <p>A member needs the same address after each restart, so give containers fixed host names. If an address
         * changes, the member does not start until you link its number to the new one. An instance that does not start
         * removes its link again, unless it has data already. If an instance crashes and never comes back with its
         * address, delete its link.
         *
         * <p>Every instance keeps a copy of the links in the file {@code embedded-members} in its data directory. If a link
         * is missing at startup, the instance waits two seconds for the others to restore it, and then restores the links from
         * its own copy. It registers as a member only if one of the links is still missing after that.
         *
         * @param path the directory, on a file system with symbolic links
         * @return this
         */
        public Builder sharedDirectory(Path path) {
            sharedDirectory = path;
            return this;
        }

        /**
         * Says which instance this is. Needed if several run on one machine, or the host name of the machine is not the one by which
         * others reach it, such as {@code localhost}.
         *
         * @param address as in {@link #instances}
         * @return this
         */
        public Builder self(String address) {
            self = InstanceAddress.parse(address);
            return this;
        }

        /**
         * Sets the number of members.
         *
         * <p>To change from 3 to 5, deploy the new number to all instances, one after the other, beginning with the
         * members: new ones are ready only after them. A StatefulSet begins with the last pod, so set its
         * {@code updateStrategy} to {@code OnDelete}, and delete the pods in the order of their numbers. In a shared
         * directory, first link {@code member-4} and {@code member-5} to the addresses of two other instances:
         * {@code ln -s app-4:2181:2888 member-4}.
         *
         * <p>To change from 5 to 3, also begin with the first three instances. An instance that the ensemble still
         * counts as a voter is not ready without its member. If {@code config(...)} enables {@code reconfig}, first
         * remove the members 5 and 4 with it; then they can join again only with {@code reconfig}.
         *
         * <p>An instance 4 or 5 that is deployed too early stays unready to stop the deployment, provided that it may
         * read {@code /zookeeper/config}.
         *
         * @param count 3, which tolerate the loss of one, or 5, which tolerate the loss of two; 1 for development. 3 unless set
         * @return this
         */
        public Builder members(int count) {
            if (count != 1 && count != 3 && count != 5) {
                throw new ConfigException(
                        "An embedded ensemble has 3 or 5 members, or 1 for development, not " + count);
            }
            size = count;
            return this;
        }

        /**
         * Sets where a member keeps its data. No other instance may use the directory.
         *
         * @param path a directory that survives restarts
         * @return this
         */
        public Builder dataDir(Path path) {
            member.dataDir = path;
            return this;
        }

        /**
         * Uses TLS for all connections of the ensemble, also those of {@link #client()}.
         *
         * @param config the certificate of this instance, which names its host, and the authority of all certificates
         * @return this
         */
        public Builder tls(TlsConfig config) {
            member.tls = config;
            return this;
        }

        /**
         * Names a secret that the members must know. Needed on several machines without TLS.
         *
         * @param file its one line is the secret, at least 16 characters; while the secret is being changed, it has two.
         *     Only its owner and group may be able to read it
         * @return this
         */
        public Builder peerSecretFile(Path file) {
            member.peerSecretFile = file;
            return this;
        }

        /**
         * Allows connections without TLS between machines. Everyone who reaches the network can then read and change all data.
         *
         * @param allowed {@code true} if only the instances reach the network
         * @return this
         */
        public Builder allowPlaintext(boolean allowed) {
            member.plaintext = allowed;
            return this;
        }

        /**
         * Changes the configuration of the member, for example its limits.
         *
         * <p>The defaults differ from those of other servers: an election timeout of 1 s, a heartbeat of 100 ms, and 4
         * MiB of the log in memory.
         *
         * @param edit takes the configuration and returns the changed one; members, ports and data directory stay as they are
         * @return this
         */
        public Builder config(UnaryOperator<ServerConfig> edit) {
            member.edit = edit;
            return this;
        }

        /**
         * Changes the options of {@link #client()}, for example its session timeout.
         *
         * @param edit takes a builder and returns it
         * @return this
         */
        public Builder client(UnaryOperator<ClientBuilder> edit) {
            clientOptions = edit;
            return this;
        }

        /**
         * Finds the members, and starts one if this instance is one of them. Blocks until it listens, not until there is a leader.
         *
         * @return the running ensemble
         * @throws ConfigException if the options do not fit together, or others could listen
         * @throws IOException if a port is in use, or the data directory is damaged or belongs to another member
         * @throws InterruptedException if the thread is interrupted meanwhile, or the JVM shuts down; nothing runs then
         */
        public EmbeddedEnsemble start() throws IOException, InterruptedException {
            member.check();
            Discovery discovery = discovery();
            boolean isStarted = false;
            StartGuard shutdown = new StartGuard();
            try {
                Places places = discovery.find(size);
                if (places.own() == 0 && member.hasData() && !discovery.knowsFormerMember()) {
                    throw new ConfigException(member.dataDir + " has the data of a member, and no link in "
                            + sharedDirectory + " names this instance, " + own() + ": if its address changed, link its"
                            + " member to the new one; if another instance replaced it, delete its data directory");
                }
                EmbeddedEnsemble started = start(discovery, places);
                isStarted = true;
                return started;
            } finally {
                if (!isStarted && !member.hasData()) {
                    discovery.withdraw(); // data belong to one number, which the next start must find again
                }
                shutdown.close();
            }
        }

        private EmbeddedEnsemble start(Discovery discovery, Places places) throws IOException, InterruptedException {
            PinfoldServer server = places.own() == 0 ? null : PinfoldServer.start(member.config(places));
            LOG.info("embedded-ensemble members={} own={}", places.members(), places.own());
            discovery.maintain(places);
            TlsConfig tls = member.tls;
            UnaryOperator<ClientBuilder> options = clientOptions;
            return new EmbeddedEnsemble(
                    discovery, places, server, builder -> options.apply(tls == null ? builder : builder.tls(tls)));
        }

        private Discovery discovery() {
            List<Discovery> found = Stream.<@Nullable Discovery>of(
                            instances == null ? null : new ListedInstances(instances, self),
                            domain == null ? null : new NumberedHosts(domain, own()),
                            sharedDirectory == null
                                    ? null
                                    : new LinkKeeper(
                                            sharedDirectory, reachable(), Objects.requireNonNull(member.dataDir)))
                    .filter(Objects::nonNull)
                    .toList();
            if (found.size() != 1) {
                throw new ConfigException("Call one of instances(...), dns(...) and sharedDirectory(...)");
            }
            return found.get(0);
        }

        /** {@return this instance, as the others will read it} */
        private InstanceAddress reachable() {
            InstanceAddress own = own();
            if (self == null && own.host().matches("(?i)localhost(\\..*)?")) {
                throw new ConfigException("The only known address of this machine is " + own.host()
                        + ", which other instances cannot reach: call self(address)");
            }
            return own;
        }

        private InstanceAddress own() {
            return self == null
                    ? new InstanceAddress(ThisMachine.name(), InstanceAddress.CLIENT_PORT, InstanceAddress.PEER_PORT)
                    : self;
        }
    }
}
