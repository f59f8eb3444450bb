package io.pinfold.server;

import io.pinfold.server.admin.SecretMasker;
import io.pinfold.server.config.OperatorFile;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.Storage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Reads a {@code zoo.cfg} once. ZooKeeper's rules, but for three of them: a key that nobody knows is an error instead of
 * a system property, so that a misspelt one does not go unnoticed; {@code jute.maxbuffer}, in ZooKeeper a system
 * property only, may stand in the file; {@code clientPort=0} means any free port. Confined to the thread that loads.
 */
final class ZooCfg {
    /** The keys that have an effect, each with the place its value goes to. */
    private static final Map<String, Setting> SETTINGS = settings();

    private static final String SERVER = "server.";
    private static final int DEFAULT_TICK_MILLIS = 3000;
    private static final int LEAST_SNAPSHOTS = 3;

    private final ConfigFile file;
    private final Map<String, String> entries;
    private final Map<String, String> members = new TreeMap<>();
    private boolean clientAddressNamed;
    private final UnsupportedKeys unsupported = new UnsupportedKeys(knownKeys());

    private ZooCfg(ConfigFile file) {
        this.file = file;
        entries = file.entries();
    }

    /** @param system the system properties that count, too */
    static ServerConfig read(Path path, Properties system) {
        ConfigFile file = ConfigFile.load(path);
        Map<String, String> unused = file.add(system);
        return file.located(() -> {
            ZooCfg config = new ZooCfg(file);
            unused.forEach(config.unsupported::ignore);
            return config.interpret();
        });
    }

    /** {@return the members that the {@code server.N} lines of a file name, by number} */
    static List<MemberAddress> members(Path path) {
        ConfigFile file = ConfigFile.load(path);
        Map<String, String> lines = file.entries();
        lines.keySet().removeIf(key -> !key.startsWith(SERVER));
        return file.located(() -> addresses(lines));
    }

    private static List<MemberAddress> addresses(Map<String, String> lines) {
        List<MemberAddress> addresses = new ArrayList<>();
        lines.forEach((key, value) -> addresses.add(MemberAddress.parse(memberId(key), value)));
        addresses.sort(Comparator.comparingInt(MemberAddress::id));
        return addresses;
    }

    private ServerConfig interpret() {
        entries.computeIfPresent("dataDir", (key, value) -> dataDir(value));
        ServerConfig config = ServerConfig.standalone()
                .withFileText(shown(entries))
                .withTickTime(Duration.ofMillis(DEFAULT_TICK_MILLIS))
                .withClientAddress(new InetSocketAddress(0).getAddress());
        clientAddressNamed = entries.containsKey("clientPortAddress");
        config = config.withSecurity(SecurityKeys.take(entries)).withPolicy(LoginKeys.take(entries));
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            config = set(config, entry.getKey(), entry.getValue());
        }
        Path dataDir = config.dataDir();
        if (dataDir == null) {
            throw new ConfigException("dataDir is missing; give the directory of log and snapshots");
        }
        config = AdminKeys.apply(keptLocal(withMembers(readMyId(config, dataDir))), entries);
        checkTogether(config);
        ConfigCheck.checkDataDir(dataDir);
        return config.withIgnoredKeys(unsupported.check(config));
    }

    /** Versions before this one took quotes, comments and the like as parts of the path; data that they put there stay where they are. */
    private String dataDir(String value) {
        String literal = file.literal("dataDir");
        if (literal == null || literal.equals(value) || !holdsData(literal)) {
            return value;
        }
        if (holdsData(value)) {
            throw new ConfigException("dataDir=" + value + " holds data, and so does "
                    + Path.of(literal).toAbsolutePath()
                    + ", which an earlier version made of this line; move the directory away that is not needed");
        }
        return literal;
    }

    private static boolean holdsData(String directory) {
        try {
            Path path = Path.of(directory);
            return Files.isDirectory(path) && Storage.isOn(new FileDisk(path));
        } catch (InvalidPathException e) {
            return false; // so nothing was ever stored there
        } catch (IOException e) {
            throw new ConfigException(
                    "it cannot be found out whether " + directory + " holds data: " + e.getMessage(), e);
        }
    }

    private static String shown(Map<String, String> entries) {
        return entries.entrySet().stream()
                .map(entry -> entry.getKey() + "="
                        + SecretMasker.shown(entry.getKey(), entry.getValue()).replaceAll("\\R", " ") + "\n")
                .collect(Collectors.joining());
    }

    /**
     * A file that names no address means all of them, which others can hear: one that allows that, or has TLS, gets them. Any other one
     * that served ZooKeeper is good for this machine, instead of for nobody.
     */
    private ServerConfig keptLocal(ServerConfig config) {
        TransportSecurity security = config.security();
        if (clientAddressNamed
                || !security.plainPort()
                || security.plaintextClients()
                || config.clientAddress().isLoopbackAddress()) {
            return config;
        }
        boolean secureEverywhere = security.clients() != null && security.secureAddress() == null;
        return config.withSecurity(secureEverywhere ? security.withSecureAddress(config.clientAddress()) : security)
                .withClientsKeptLocal();
    }

    private ServerConfig set(ServerConfig config, String key, String value) {
        Setting setting = SETTINGS.get(key);
        if (setting != null) {
            return setting.apply(config, value);
        }
        if (key.startsWith(SERVER)) {
            members.put(key, value);
            return config;
        }
        unsupported.add(key, value);
        return config;
    }

    static Set<String> knownKeys() {
        Set<String> known = new TreeSet<>(SETTINGS.keySet());
        known.addAll(SecurityKeys.names());
        known.addAll(LoginKeys.NAMES);
        known.addAll(JaasKeys.NAMES);
        return known;
    }

    /** One {@code server.N} line is a server of its own, as in ZooKeeper, unless {@code standaloneEnabled=false} lets others join. */
    private ServerConfig withMembers(ServerConfig config) {
        if (members.isEmpty()) {
            return config;
        }
        List<MemberAddress> addresses = members.size() > 1 || isJoinable() ? addresses(members) : List.of();
        if (members.size() > 1) {
            return withMembers(config, addresses);
        }
        String key = members.keySet().iterator().next();
        String value = members.get(key);
        if (value.toLowerCase(Locale.ROOT).contains(":observer")) {
            throw new ConfigException(key + "=" + value
                    + " is an observer, and there is no other member: an observer has no vote, so nobody could write;"
                    + " remove :observer, or add the lines of the members that vote");
        }
        ServerConfig alone = config.withMemberId(memberId(key));
        if (isJoinable()) {
            return withMembers(alone, addresses);
        }
        unsupported.ignore(
                key, "this server is its only member; with standaloneEnabled=false, others can be added with reconfig");
        return clientsOf(alone, key, value);
    }

    private boolean isJoinable() {
        String standalone = entries.get("standaloneEnabled");
        return standalone != null && !ConfigValues.flag("standaloneEnabled", standalone);
    }

    private ServerConfig withMembers(ServerConfig config, List<MemberAddress> addresses) {
        String me = SERVER + config.memberId();
        if (!members.containsKey(me)) {
            throw new ConfigException("the file has " + String.join(", ", members.keySet()) + ", but " + myId(config)
                    + " says that this is member " + config.memberId() + "; correct the one that is wrong");
        }
        return clientsOf(config.withMembers(addresses), me, members.get(me));
    }

    private static int memberId(String key) {
        if (key.matches("server\\.0+")) {
            throw new ConfigException(
                    key + " is not possible: numbers of members begin with 1; give this member another one, in"
                            + " the files of all members and in its myid");
        }
        return ConfigValues.number(key, key.substring(SERVER.length()), 1, 254);
    }

    /**
     * Behind the semicolon of the member's own line stand the port for clients and perhaps its address, which restricts it also if the
     * file has {@code clientPort}. Neither concerns the port with TLS.
     */
    private ServerConfig clientsOf(ServerConfig config, String key, String value) {
        int semicolon = value.indexOf(';');
        if (semicolon < 0) {
            return config;
        }
        String client = value.substring(semicolon + 1).trim();
        int colon = client.lastIndexOf(':');
        int port = ConfigValues.number(key, client.substring(colon + 1), 0, 65_535);
        boolean portNamed = entries.putIfAbsent("clientPort", client) != null;
        if (portNamed && port != config.clientPort()) {
            if (colon < 0) {
                return config; // restricts nothing, and earlier versions started with it
            }
            throw new ConfigException(key + "=" + value + " has another port for clients than clientPort="
                    + config.clientPort() + "; correct one of them, or remove clientPort");
        }
        TransportSecurity security = config.security().withPlainPort(true);
        ServerConfig withPort = config.withSecurity(security).withClientPort(port);
        if (colon < 0 || !config.clientAddress().isAnyLocalAddress()) {
            return withPort;
        }
        clientAddressNamed |= !portNamed;
        return withPort.withSecurity(
                        security.secureAddress() == null
                                ? security.withSecureAddress(config.clientAddress())
                                : security)
                .withClientAddress(ConfigValues.address(key, client.substring(0, colon)));
    }

    private void checkTogether(ServerConfig config) {
        if (!entries.containsKey("clientPort") && config.security().plainPort()) {
            throw new ConfigException("clientPort is missing; give the port that clients connect to, 0 to 65535");
        }
        if (config.heartbeat().multipliedBy(2).compareTo(config.electionTimeout()) > 0) {
            throw new ConfigException("pinfold.heartbeat=" + config.heartbeat().toMillis()
                    + " is more than half of pinfold.electionTimeout="
                    + config.electionTimeout().toMillis());
        }
        if (config.minSessionTimeout().compareTo(config.maxSessionTimeout()) > 0) {
            throw new ConfigException(
                    "minSessionTimeout=" + config.minSessionTimeout().toMillis()
                            + " is more than maxSessionTimeout="
                            + config.maxSessionTimeout().toMillis());
        }
    }

    private ServerConfig readMyId(ServerConfig config, Path dataDir) {
        Path file = dataDir.resolve("myid");
        if (!Files.isRegularFile(file)) {
            if (members.size() > 1) {
                throw new ConfigException("there is no file " + file + "; write into it which of "
                        + String.join(", ", members.keySet()) + " this is, as the number alone");
            }
            return config;
        }
        try {
            String first = OperatorFile.lines(file).stream().findFirst().orElse("");
            return config.withMemberId(ConfigValues.number(file.toString(), ConfigFile.meant("myid", first), 1, 254));
        } catch (IOException e) {
            throw new ConfigException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static Path myId(ServerConfig config) {
        Path dataDir = config.dataDir();
        return dataDir == null ? Path.of("myid") : dataDir.resolve("myid");
    }

    private static Map<String, Setting> settings() {
        Map<String, Setting> settings = new TreeMap<>();
        settings.put("dataDir", (config, value) -> config.withDataDir(ConfigValues.directory("dataDir", value)));
        settings.put(
                "dataLogDir", (config, value) -> config.withDataLogDir(ConfigValues.directory("dataLogDir", value)));
        settings.put(
                "clientPortAddress",
                (config, value) -> config.withClientAddress(ConfigValues.address("clientPortAddress", value)));
        settings.put(
                "pinfold.follow",
                (config, value) -> config.withFollowedEnsemble(ConfigValues.file("pinfold.follow", value)));
        settings.put(
                "pinfold.followClients",
                (config, value) -> config.withClientsWhileFollowing(ConfigValues.flag("pinfold.followClients", value)));
        settings.put(
                "pinfold.zooKeeperPasswords",
                (config, value) ->
                        config.withZooKeeperPasswords(ConfigValues.flag("pinfold.zooKeeperPasswords", value)));
        settings.put("standaloneEnabled", (config, value) -> config); // see withMembers
        settings.put("forceSync", (config, value) -> config.withForceSync(ConfigValues.flag("forceSync", value)));
        putNumber(settings, "clientPort", 0, 65_535, ServerConfig::withClientPort);
        putNumber(settings, "tickTime", 1, 3_600_000, (config, value) -> config.withTickTime(millis(value)));
        putSession(settings, "minSessionTimeout", ServerConfig::withMinSessionTimeout);
        putSession(settings, "maxSessionTimeout", ServerConfig::withMaxSessionTimeout);
        putNumber(settings, "maxClientCnxns", 0, Integer.MAX_VALUE, ServerConfig::withMaxClientCnxns);
        putNumber(settings, "maxCnxns", 0, Integer.MAX_VALUE, ServerConfig::withMaxConnections);
        putNumber(
                settings,
                "pinfold.connectionMemory",
                1 << 20,
                Integer.MAX_VALUE,
                (config, value) -> config.withConnectionMemory(value));
        putNumber(settings, "globalOutstandingLimit", 1, Integer.MAX_VALUE, ServerConfig::withMaxOutstanding);
        putNumber(settings, "snapCount", 2, Integer.MAX_VALUE, ServerConfig::withSnapCount);
        putNumber(settings, "jute.maxbuffer", 1024, 64 << 20, ServerConfig::withMaxFrameBytes);
        settings.put(
                "4lw.commands.whitelist",
                (config, value) -> config.withFourLetterWords(ConfigValues.fourLetterWords(value)));
        settings.put(
                "quorumListenOnAllIPs",
                (config, value) -> config.withPeersOnAllAddresses(ConfigValues.flag("quorumListenOnAllIPs", value)));
        putNumber(
                settings,
                "pinfold.electionTimeout",
                10,
                60_000,
                (config, value) -> config.withElectionTimeout(millis(value)));
        putNumber(settings, "pinfold.heartbeat", 1, 20_000, (config, value) -> config.withHeartbeat(millis(value)));
        settings.put(
                "audit.enable",
                (config, value) ->
                        config.withAudit(ConfigValues.flag("audit.enable", value) ? AuditLevel.ALL : AuditLevel.NONE));
        AdminKeys.NAMES.forEach(name -> settings.put(name, (config, value) -> config));
        PolicyKeys.all()
                .forEach((key, place) ->
                        settings.put(key, (config, value) -> config.withPolicy(place.apply(config.policy(), value))));
        // ZooKeeper takes a smaller number for three, with a warning.
        putNumber(
                settings,
                "autopurge.snapRetainCount",
                0,
                Integer.MAX_VALUE,
                (config, value) -> config.withSnapshotsRetained(Math.max(LEAST_SNAPSHOTS, value)));
        return settings;
    }

    private static void putNumber(
            Map<String, Setting> settings,
            String key,
            int min,
            int max,
            BiFunction<ServerConfig, Integer, ServerConfig> place) {
        settings.put(key, (config, value) -> place.apply(config, ConfigValues.number(key, value, min, max)));
    }

    /** ZooKeeper writes −1 for "derive it from the tick". */
    private static void putSession(
            Map<String, Setting> settings, String key, BiFunction<ServerConfig, Duration, ServerConfig> place) {
        settings.put(
                key,
                (config, value) -> value.equals("-1")
                        ? config
                        : place.apply(config, millis(ConfigValues.number(key, value, 1, Integer.MAX_VALUE))));
    }

    private static Duration millis(int value) {
        return Duration.ofMillis(value);
    }

    /** Puts a value to its place. */
    @FunctionalInterface
    private interface Setting {
        ServerConfig apply(ServerConfig config, String value);
    }
}
