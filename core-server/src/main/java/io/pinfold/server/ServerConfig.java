package io.pinfold.server;

import static io.pinfold.server.Setting.withoutKey;

import io.pinfold.server.admin.MonitorProvider;
import io.pinfold.tls.TlsConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a server is told before it starts. Immutable: each {@code with} method returns a changed copy and refuses values
 * out of range with a {@link ConfigException} that speaks in the words of {@code zoo.cfg}.
 *
 * <pre>{@code
 * ServerConfig inMemory = ServerConfig.standalone();
 * ServerConfig durable = ServerConfig.standalone().withClientPort(2181).withDataDir(Path.of("data"));
 * ServerConfig asZooKeeper = ServerConfig.load(Path.of("zoo.cfg"));
 * }</pre>
 */
public final class ServerConfig {
    /** Largest frame that ZooKeeper accepts by default, in bytes: one below 1 MiB. */
    public static final int DEFAULT_MAX_FRAME_BYTES = 0xfffff;

    private static final Setting<Boolean> KEPT_LOCAL = withoutKey(false);
    private static final Setting<Integer> LOG_FILE_BYTES = withoutKey(0);
    private static final Setting<List<MemberAddress>> MEMBERS = withoutKey(List.of());
    private static final Setting<@Nullable InetSocketAddress> ADMIN_ADDRESS = withoutKey(null);
    private static final Setting<@Nullable TlsConfig> ADMIN_TLS = withoutKey(null);
    private static final Setting<@Nullable InetSocketAddress> METRICS_ADDRESS = withoutKey(null);
    private static final Setting<ServicePolicy> POLICY = withoutKey(ServicePolicy.defaults());
    private static final Setting<TransportSecurity> SECURITY = withoutKey(TransportSecurity.defaults());
    private static final Setting<List<IgnoredKey>> IGNORED_KEYS = withoutKey(List.of());
    private static final Setting<@Nullable Path> DYNAMIC_FILE = withoutKey(null);
    private static final Setting<String> FILE_TEXT = withoutKey("");

    private final Setting.Values values;

    ServerConfig(Setting.Values values) {
        this.values = values;
    }

    /**
     * {@return a single member that keeps everything in memory and serves clients on a free port of 127.0.0.1}
     */
    public static ServerConfig standalone() {
        return new ServerConfig(Setting.Values.PRESET);
    }

    /**
     * Reads a configuration file of Apache ZooKeeper, with ZooKeeper's defaults for what it does not say, except that
     * {@code autopurge.snapRetainCount} below 3 means 3. Blocking: it also reads {@code dataDir/myid} if there is one.
     *
     * @param zooCfg the file, a Java properties file
     * @return what it says; keys that have no effect here are listed in {@link #ignoredKeys()}
     * @throws ConfigException if the file cannot be read, has a key that ZooKeeper does not know or a value out of
     *     range, or does not fit together
     */
    public static ServerConfig load(Path zooCfg) {
        return load(zooCfg, new Properties());
    }

    /**
     * As {@link #load(Path)}, with the system properties that ZooKeeper reads: {@code zookeeper.snapCount} counts like the line
     * {@code snapCount}, unless the file has that line. For a JVM that is there for the server; in others, such properties may be meant
     * for a client.
     *
     * @param zooCfg the file, a Java properties file
     * @param system {@link System#getProperties()}
     * @return what they say; properties that have no effect here are listed in {@link #ignoredKeys()}, too
     * @throws ConfigException as there, and if a property has a value out of range
     */
    public static ServerConfig load(Path zooCfg, Properties system) {
        return ZooCfg.read(zooCfg, system);
    }

    /** {@return the address that clients connect to} */
    public InetAddress clientAddress() {
        return values.get(Setting.CLIENT_ADDRESS);
    }

    /**
     * {@return whether clients are served on the loopback interface only because the file named no address for them, and neither TLS
     * nor that others may listen} Told when the server starts.
     */
    public boolean clientsKeptLocal() {
        return values.get(KEPT_LOCAL);
    }

    /** {@return the port that clients connect to; 0 for any free one} */
    public int clientPort() {
        return values.get(Setting.CLIENT_PORT);
    }

    /** {@return the directory of log and snapshots, or {@code null} to keep everything in memory} */
    public @Nullable Path dataDir() {
        return values.get(Setting.DATA_DIR);
    }

    /** {@return the directory of the log; null if it is the data directory} */
    public @Nullable Path dataLogDir() {
        return values.get(Setting.LOG_DIR);
    }

    /** {@return the unit of time from which session timeouts derive} */
    public Duration tickTime() {
        return Duration.ofMillis(values.get(Setting.TICK));
    }

    /** {@return the shortest session timeout that a client gets: two ticks unless set} */
    public Duration minSessionTimeout() {
        int millis = values.get(Setting.MIN_SESSION);
        return millis > 0 ? Duration.ofMillis(millis) : tickTime().multipliedBy(2);
    }

    /** {@return the longest session timeout that a client gets: twenty ticks unless set} */
    public Duration maxSessionTimeout() {
        int millis = values.get(Setting.MAX_SESSION);
        return millis > 0 ? Duration.ofMillis(millis) : tickTime().multipliedBy(20);
    }

    /** {@return how many connections one IP address may have at a time; 0 for any number} */
    public int maxClientCnxns() {
        return values.get(Setting.MAX_PER_ADDRESS);
    }

    /** {@return how many connections there may be at a time in all; 0 for as many as the heap and the limit of open files allow} */
    public int maxConnections() {
        return values.get(Setting.MAX_CONNECTIONS);
    }

    /**
     * {@return how many bytes of unread replies and unfinished requests all connections together may hold; 0 for a quarter of the
     * heap}
     */
    public long connectionMemory() {
        return values.get(Setting.CONNECTION_MEMORY);
    }

    /** {@return the logical size of the data in bytes above which writes that grow it are rejected; 0 for half of the heap} */
    public long dataLimit() {
        return values.get(Setting.DATA_LIMIT);
    }

    /** {@return how many bytes of the end of the log stay in memory; 0 for a sixteenth of the heap, at most 32 MiB} */
    public long logMemory() {
        return values.get(Setting.LOG_MEMORY);
    }

    /** {@return the longest request that is accepted, in bytes without the length field} */
    public int maxFrameBytes() {
        return values.get(Setting.MAX_FRAME);
    }

    /** {@return how many requests of all connections may be under way before the server stops reading more} */
    public int maxOutstanding() {
        return values.get(Setting.MAX_OUTSTANDING);
    }

    /** {@return how many txns are logged between two snapshots} */
    public int snapCount() {
        return values.get(Setting.SNAP_COUNT);
    }

    /** {@return how many snapshots are kept, with the log that follows the oldest of them} */
    public int snapshotsRetained() {
        return values.get(Setting.SNAPSHOTS_RETAINED);
    }

    /** {@return the number of this member; part of the ids of the sessions that it opens} */
    public int memberId() {
        return values.get(Setting.MEMBER_ID);
    }

    /** {@return whether a write is acknowledged only after the disk has it} */
    public boolean forceSync() {
        return values.get(Setting.FORCE_SYNC);
    }

    /** {@return the members of the ensemble, this one among them; empty for a server of its own} */
    public List<MemberAddress> members() {
        return values.get(MEMBERS);
    }

    /** {@return the four-letter words that the port for clients answers} */
    public Set<String> fourLetterWords() {
        return values.get(Setting.WORDS);
    }

    /** {@return where operators are served over HTTP; null for nowhere} */
    public @Nullable InetSocketAddress adminAddress() {
        return values.get(ADMIN_ADDRESS);
    }

    /** {@return whether the platform's MBean server shows this one} */
    public boolean jmx() {
        return values.get(Setting.JMX);
    }

    /**
     * {@return whether the file sets {@code pinfold.nativeCrypto}} Only the command {@code pinfold server} acts on it. A server inside an
     * application never changes the security providers of its JVM.
     *
     * @since 1.0.0
     */
    public boolean nativeCrypto() {
        return values.get(Setting.NATIVE_CRYPTO);
    }

    /** {@return how operators are served over HTTPS; null for HTTP} */
    public @Nullable TlsConfig adminTls() {
        return values.get(ADMIN_TLS);
    }

    /** {@return what the console on the port for operators lets them do} */
    public ConsoleMode console() {
        return values.get(Setting.CONSOLE);
    }

    /** {@return where metrics are served, besides the port for operators; null for nowhere} */
    public @Nullable InetSocketAddress metricsAddress() {
        return values.get(METRICS_ADDRESS);
    }

    /** {@return whether peers are listened to on all local addresses instead of this member's configured one} */
    public boolean peersOnAllAddresses() {
        return values.get(Setting.PEERS_ON_ALL_ADDRESSES);
    }

    /** {@return how long no leader must be heard of before this member calls for an election; by chance up to twice that} */
    public Duration electionTimeout() {
        return Duration.ofMillis(values.get(Setting.ELECTION_TIMEOUT));
    }

    /** {@return how often a leader is heard of at least} */
    public Duration heartbeat() {
        return Duration.ofMillis(values.get(Setting.HEARTBEAT));
    }

    /** {@return what clients may do} */
    public ServicePolicy policy() {
        return values.get(POLICY);
    }

    /** {@return how clients and peers are spoken with} */
    public TransportSecurity security() {
        return values.get(SECURITY);
    }

    /** {@return what goes to the audit log} */
    public AuditLevel audit() {
        return values.get(Setting.AUDIT);
    }

    /** {@return the keys of the file that have no effect on this server, to be reported once at start} */
    public List<IgnoredKey> ignoredKeys() {
        return values.get(IGNORED_KEYS);
    }

    /**
     * {@return the same, serving clients on another address}
     *
     * @param address a local address, or the wildcard address for all of them
     */
    public ServerConfig withClientAddress(InetAddress address) {
        return with(Setting.CLIENT_ADDRESS, address).with(KEPT_LOCAL, false);
    }

    ServerConfig withClientsKeptLocal() {
        return with(Setting.CLIENT_ADDRESS, ConfigValues.LOOPBACK).with(KEPT_LOCAL, true);
    }

    /**
     * {@return the same, serving clients on another port}
     *
     * @param port 0 to 65535; 0 for any free one
     */
    public ServerConfig withClientPort(int port) {
        return with(Setting.CLIENT_PORT, Setting.CLIENT_PORT.check(port));
    }

    /**
     * {@return the same, durable}
     *
     * @param dir the directory of log and snapshots, created when missing; {@code null} to keep everything in memory
     */
    public ServerConfig withDataDir(@Nullable Path dir) {
        return with(Setting.DATA_DIR, dir);
    }

    /**
     * {@return the same with a disk of its own for the log} When the server starts, it moves an existing log there, or back.
     *
     * @param dir the directory of the log, created when missing; {@code null} to keep it in the data directory
     */
    public ServerConfig withDataLogDir(@Nullable Path dir) {
        return with(Setting.LOG_DIR, dir);
    }

    /**
     * {@return the same with another unit of time}
     *
     * @param tick 1 ms to 1 hour
     */
    public ServerConfig withTickTime(Duration tick) {
        return with(Setting.TICK, Setting.TICK.check(tick));
    }

    /**
     * {@return the same with another shortest session timeout}
     *
     * @param timeout at least 1 ms
     */
    public ServerConfig withMinSessionTimeout(Duration timeout) {
        return with(Setting.MIN_SESSION, Setting.MIN_SESSION.check(timeout));
    }

    /**
     * {@return the same with another longest session timeout}
     *
     * @param timeout at least 1 ms
     */
    public ServerConfig withMaxSessionTimeout(Duration timeout) {
        return with(Setting.MAX_SESSION, Setting.MAX_SESSION.check(timeout));
    }

    /**
     * {@return the same with another limit of connections for each IP address}
     *
     * @param count at least 0; 0 for any number
     */
    public ServerConfig withMaxClientCnxns(int count) {
        return with(Setting.MAX_PER_ADDRESS, Setting.MAX_PER_ADDRESS.check(count));
    }

    /**
     * {@return the same with another limit of connections in all}
     *
     * @param count at least 0; 0 for as many as the heap and the limit of open files allow, which restrict other numbers, too
     */
    public ServerConfig withMaxConnections(int count) {
        return with(Setting.MAX_CONNECTIONS, Setting.MAX_CONNECTIONS.check(count));
    }

    /**
     * {@return the same with another budget for unread replies and unfinished requests of all connections}
     *
     * @param bytes 1 MiB or more; 0 for a quarter of the heap
     */
    public ServerConfig withConnectionMemory(long bytes) {
        return with(Setting.CONNECTION_MEMORY, bytes == 0 ? 0 : Setting.CONNECTION_MEMORY.check(bytes));
    }

    /**
     * {@return a copy with the given data limit} In an ensemble, the smallest limit of the voters applies.
     *
     * @param bytes 1 MiB or more; 0 for half of the heap
     */
    public ServerConfig withDataLimit(long bytes) {
        return with(Setting.DATA_LIMIT, bytes == 0 ? 0 : ConfigValues.bytes("pinfold.dataLimit", Long.toString(bytes)));
    }

    /**
     * {@return the same, keeping more or less of the log in memory for members that lag behind; they get the rest from the disk}
     *
     * @param bytes 1 MiB or more; 0 for a sixteenth of the heap, at most 32 MiB
     */
    public ServerConfig withLogMemory(long bytes) {
        return with(Setting.LOG_MEMORY, bytes == 0 ? 0 : Setting.LOG_MEMORY.check(bytes));
    }

    /**
     * {@return the same with another limit for one request}
     *
     * @param bytes 1024 bytes to 64 MiB
     */
    public ServerConfig withMaxFrameBytes(int bytes) {
        return with(Setting.MAX_FRAME, Setting.MAX_FRAME.check(bytes));
    }

    /**
     * {@return the same with another distance between snapshots}
     *
     * @param txns at least 2
     */
    public ServerConfig withSnapCount(int txns) {
        return with(Setting.SNAP_COUNT, Setting.SNAP_COUNT.check(txns));
    }

    /**
     * {@return the same, keeping another number of snapshots}
     *
     * @param count at least 1
     */
    public ServerConfig withSnapshotsRetained(int count) {
        return with(Setting.SNAPSHOTS_RETAINED, Setting.SNAPSHOTS_RETAINED.check(count));
    }

    /** {@return the same with log files of another size, for tests that need many of them} */
    ServerConfig withLogFileBytes(int bytes) {
        return with(LOG_FILE_BYTES, bytes);
    }

    int logFileBytes() {
        return values.has(LOG_FILE_BYTES) ? values.get(LOG_FILE_BYTES) : dataDir() == null ? 1 << 20 : 8 << 20;
    }

    /**
     * {@return the same for another member}
     *
     * @param id 1 to 254
     */
    public ServerConfig withMemberId(int id) {
        return with(Setting.MEMBER_ID, Setting.MEMBER_ID.check(id));
    }

    /**
     * {@return the same, waiting for the disk or not}
     *
     * @param force {@code false} to acknowledge writes that a power failure can lose
     */
    public ServerConfig withForceSync(boolean force) {
        return with(Setting.FORCE_SYNC, force);
    }

    /**
     * {@return the same as member of an ensemble}
     *
     * @param members all members that the ensemble begins with, in any order, {@link #memberId()} among them when the server
     *     starts; empty for a server of its own. Once an ensemble has begun, its own agreed membership decides
     */
    public ServerConfig withMembers(List<MemberAddress> members) {
        List<MemberAddress> sorted = members.stream()
                .sorted(Comparator.comparingInt(MemberAddress::id))
                .toList();
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i).id() == sorted.get(i - 1).id()) {
                throw ConfigException.of("server." + sorted.get(i).id(), " is listed twice");
            }
        }
        if (!sorted.isEmpty() && sorted.stream().allMatch(MemberAddress::observer)) {
            throw new ConfigException("every member is an observer; at least one must be a participant");
        }
        return with(MEMBERS, sorted);
    }

    /**
     * {@return the same, answering other four-letter words}
     *
     * @param words some of those that Apache ZooKeeper knows, {@code srvr} unless set; those that this server cannot answer are
     *     passed over. Whoever reaches the port may ask, and some show addresses and session ids
     */
    public ServerConfig withFourLetterWords(Set<String> words) {
        return with(Setting.WORDS, Set.copyOf(words));
    }

    /**
     * {@return the same, serving operators over HTTP}
     *
     * @param address where, with port 0 for any free one; null, which is the default, for nowhere. Nobody who reaches the
     *     port is asked who he is
     */
    public ServerConfig withAdminAddress(@Nullable InetSocketAddress address) {
        return with(ADMIN_ADDRESS, address);
    }

    /**
     * {@return the same, serving operators over HTTPS}
     *
     * @param tls with a certificate and its key; null, which is the default, for HTTP
     */
    public ServerConfig withAdminTls(@Nullable TlsConfig tls) {
        return with(ADMIN_TLS, tls);
    }

    /**
     * {@return the same, with or without the console on the port for operators}
     *
     * @param mode what it lets operators do; {@link ConsoleMode#OFF} unless set. It needs {@code pinfold-console} on the class
     *     path and an {@linkplain #withAdminAddress address for operators}: on the loopback interface, or with
     *     {@linkplain #withAdminTls TLS} and users who log in by SASL or show a certificate
     */
    public ServerConfig withConsole(ConsoleMode mode) {
        return with(Setting.CONSOLE, mode);
    }

    /**
     * {@return the same, with or without beans for JMX}
     *
     * @param enabled whether the platform's MBean server shows this one under the names of Apache ZooKeeper; false unless set here
     *     or by a configuration file
     */
    public ServerConfig withJmx(boolean enabled) {
        return with(Setting.JMX, enabled);
    }

    /** {@return the HTTP commands that are turned off} */
    Set<String> disabledCommands() {
        Set<String> disabled = new TreeSet<>();
        if (!values.get(Setting.ADMIN_SNAPSHOT)) {
            disabled.add("snapshot");
        }
        if (!values.get(Setting.ADMIN_RESTORE)) {
            disabled.add("restore");
        }
        return disabled;
    }

    /**
     * {@return the same, serving metrics at an address of their own, too}
     *
     * @param address where, with port 0 for any free one; null, which is the default, for nowhere
     */
    public ServerConfig withMetricsAddress(@Nullable InetSocketAddress address) {
        return with(METRICS_ADDRESS, address);
    }

    /**
     * {@return the same, listening to peers on all local addresses or on the configured one}
     *
     * @param all {@code true} where the configured address is not one of this machine, as behind a translating network
     */
    public ServerConfig withPeersOnAllAddresses(boolean all) {
        return with(Setting.PEERS_ON_ALL_ADDRESSES, all);
    }

    /**
     * {@return the same with another patience with a silent leader}
     *
     * @param timeout 10 ms to 1 minute; well above the time that a message takes, a force of the log and the longest pause
     *     of the collector
     */
    public ServerConfig withElectionTimeout(Duration timeout) {
        return with(Setting.ELECTION_TIMEOUT, Setting.ELECTION_TIMEOUT.check(timeout));
    }

    /**
     * {@return the same with another heartbeat of the leader}
     *
     * @param interval 1 ms to 20 seconds; a third of {@link #electionTimeout()} or less
     */
    public ServerConfig withHeartbeat(Duration interval) {
        return with(Setting.HEARTBEAT, Setting.HEARTBEAT.check(interval));
    }

    /**
     * {@return the same with other rules of what clients may do}
     *
     * @param policy the rules, the same on every member
     */
    public ServerConfig withPolicy(ServicePolicy policy) {
        return with(POLICY, policy);
    }

    /**
     * {@return the same, speaking in another way with clients and peers}
     *
     * @param security TLS, and what may be heard by others
     */
    public ServerConfig withSecurity(TransportSecurity security) {
        return with(SECURITY, security);
    }

    /**
     * {@return the same with more or less in the audit log}
     *
     * @param level what goes to the logger {@code io.pinfold.audit}; {@link AuditLevel#SECURITY} unless set
     */
    public ServerConfig withAudit(AuditLevel level) {
        return with(Setting.AUDIT, level);
    }

    /** {@return the configuration file of the ZooKeeper ensemble whose copy the server keeps; null for a server of its own} */
    public @Nullable Path followedEnsemble() {
        return values.get(Setting.FOLLOW);
    }

    /**
     * {@return the same, as a server that keeps a copy of a running Apache ZooKeeper ensemble}
     *
     * @param zooCfg the configuration file of one of its servers, which names all of them; null, the default, for a server of its own
     */
    public ServerConfig withFollowedEnsemble(@Nullable Path zooCfg) {
        return with(Setting.FOLLOW, zooCfg);
    }

    /** {@return whether clients are served while the server follows a ZooKeeper ensemble} */
    public boolean clientsWhileFollowing() {
        return values.get(Setting.FOLLOW_CLIENTS);
    }

    /**
     * {@return the same, with or without clients while the server follows a ZooKeeper ensemble}
     *
     * @param served whether it answers reads from its copy, and has the ensemble decide everything else; {@code false} unless set
     */
    public ServerConfig withClientsWhileFollowing(boolean served) {
        return with(Setting.FOLLOW_CLIENTS, served);
    }

    /** {@return whether sessions have the passwords that ZooKeeper gives them} */
    public boolean zooKeeperPasswords() {
        return values.get(Setting.ZOOKEEPER_PASSWORDS);
    }

    /**
     * {@return the same, with or without the session passwords of Apache ZooKeeper}
     *
     * @param used whether sessions get the passwords that ZooKeeper gives them, so that they go on when its servers take over from this
     *     one. Whoever knows the id of a session then knows its password, too; {@code false} unless set
     */
    public ServerConfig withZooKeeperPasswords(boolean used) {
        return with(Setting.ZOOKEEPER_PASSWORDS, used);
    }

    /** {@return the entries of the file that this was read from, as {@code key=value} lines without secrets; empty without a file} */
    public String fileText() {
        return values.get(FILE_TEXT);
    }

    MonitorProvider.Limits alarmLimits() {
        return new MonitorProvider.Limits(
                Duration.ofSeconds(values.get(Setting.ALARM_DELAY)),
                Duration.ofSeconds(values.get(Setting.ALARM_WAIT)),
                values.get(Setting.ALARM_IGNORED));
    }

    ServerConfig withFileText(String text) {
        return with(FILE_TEXT, text);
    }

    @Nullable
    Path dynamicConfigFile() {
        return values.get(DYNAMIC_FILE);
    }

    ServerConfig withDynamicConfigFile(@Nullable Path file) {
        return with(DYNAMIC_FILE, file);
    }

    ServerConfig withIgnoredKeys(List<IgnoredKey> keys) {
        return with(IGNORED_KEYS, List.copyOf(keys));
    }

    /** {@return whether a setting was given} */
    boolean has(Setting<?> setting) {
        return values.has(setting);
    }

    <T extends @Nullable Object> T get(Setting<T> setting) {
        return values.get(setting);
    }

    private <T extends @Nullable Object> ServerConfig with(Setting<T> setting, T value) {
        return new ServerConfig(values.with(setting, value));
    }

    /**
     * A key of the configuration file that has no effect here. Immutable.
     *
     * @param key the key as it stands in the file
     * @param reason why it has no effect
     */
    public record IgnoredKey(String key, String reason) {
        /** {@return one sentence for the log} */
        @Override
        public String toString() {
            return key + " has no effect: " + reason;
        }
    }
}
