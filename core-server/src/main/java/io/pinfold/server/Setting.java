package io.pinfold.server;

import static io.pinfold.server.Setting.Protection.RESTRICTS_ACCESS;
import static io.pinfold.server.Setting.Protection.SAFER_AS_WRITTEN;
import static io.pinfold.server.Setting.Source.BARE;
import static io.pinfold.server.Setting.Source.CODE;
import static io.pinfold.server.Setting.Source.FILE;
import static io.pinfold.server.Setting.Source.PROPERTY;

import io.pinfold.kerberos.JaasSection;
import io.pinfold.server.admin.MonitorProvider;
import io.pinfold.server.kerberos.PrincipalNames;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One thing that can be configured, and the table of all keys of a {@code zoo.cfg} that have an effect. Only the keys of TLS and of Kerberos
 * between members are elsewhere, in {@link SecurityKeys} and {@link JaasKeys}. A key that counts only together with others is kept as text,
 * and checked where it is used. Immutable.
 *
 * @param <T> the type of its value
 */
class Setting<T extends @Nullable Object> {
    /** Where a value may come from, besides a program. As in ZooKeeper. */
    enum Source {
        /** Nowhere else. */
        CODE,
        /** The file. */
        FILE,
        /** The file, or the system property {@code zookeeper.KEY}. */
        PROPERTY,
        /** The same, or the system property {@code KEY}. */
        BARE
    }

    /** What the text of a value is, which decides how a file is read. */
    enum Kind {
        /** Quotes around it and a comment after it are dropped. */
        PLAIN,
        /** The same, and a single backslash counts. */
        PATH,
        /** It may contain any character. */
        SECRET,
        /** It may contain what looks like a comment. */
        USER_NAME
    }

    /** How a setting matters for security. */
    enum Protection {
        /** It restricts access, so a misspelling of its key stops the start. */
        RESTRICTS_ACCESS,
        /** It is a flag whose apparent value is the safer one whenever ZooKeeper reads the text differently. */
        SAFER_AS_WRITTEN
    }

    /** The families of keys that are outside the table: those of TLS, and the numbered super users. */
    private static final Map<Kind, Pattern> FAMILIES = Map.of(
            Kind.PATH, Pattern.compile(".*(Dir|File|location|passwordPath)"),
            Kind.SECRET, Pattern.compile("(?i).*(password|digest)"),
            Kind.USER_NAME, Pattern.compile(".*superUser(\\..*)?"));

    private static final Map<String, Setting<?>> BY_KEY = new TreeMap<>();
    private static final int MAX = Integer.MAX_VALUE;
    private static final int MIB = 1 << 20;

    // ---- data ----
    static final Setting<@Nullable Path> DATA_DIR = directory("dataDir");
    static final Setting<@Nullable Path> LOG_DIR = directory("dataLogDir");
    static final Setting<Boolean> FORCE_SYNC = flag("forceSync", PROPERTY, true).changedOnlyBy("no");
    static final Range SNAP_COUNT = new Range("snapCount", PROPERTY, 100_000, 2, MAX);
    static final Range SNAPSHOTS_RETAINED = new Range("autopurge.snapRetainCount", FILE, 3, 1, MAX) {
        @Override
        Integer parse(String text) {
            return Math.max(3, ConfigValues.number(key, text, 0, MAX)); // as ZooKeeper does, with a warning
        }
    };
    static final Range LOG_MEMORY = new Range("logMemory", CODE, 0, MIB, MAX);

    // ---- clients ----
    static final Range CLIENT_PORT = new Range("clientPort", FILE, 0, 0, 65_535);
    static final Setting<InetAddress> CLIENT_ADDRESS = address("clientPortAddress", ConfigValues.LOOPBACK);
    static final Range TICK = new Range("tickTime", FILE, 2000, 1, 3_600_000);
    static final Range MIN_SESSION = new Range("minSessionTimeout", FILE, 0, 1, MAX);
    static final Range MAX_SESSION = new Range("maxSessionTimeout", FILE, 0, 1, MAX);
    static final Range MAX_PER_ADDRESS = new Range("maxClientCnxns", FILE, 60, 0, MAX);
    static final Range MAX_CONNECTIONS = new Range("maxCnxns", PROPERTY, 0, 0, MAX);
    static final Range CONNECTION_MEMORY = new Range("pinfold.connectionMemory", PROPERTY, 0, MIB, MAX);
    static final Setting<Long> DATA_LIMIT = new Setting<>("pinfold.dataLimit", PROPERTY, 0L, ConfigValues::bytes);
    static final Range MAX_FRAME =
            new Range("jute.maxbuffer", BARE, ServerConfig.DEFAULT_MAX_FRAME_BYTES, 1024, 64 * MIB);
    static final Range MAX_OUTSTANDING = new Range("globalOutstandingLimit", PROPERTY, 1000, 1, MAX);

    // ---- what clients may do ----
    static final Setting<Boolean> SKIP_ACL = flag("skipACL", PROPERTY, false).changedOnlyBy("yes");
    static final Setting<Boolean> EXTENDED_TYPES = flag("extendedTypesEnabled", PROPERTY, false);
    static final Setting<Boolean> ENFORCE_QUOTA =
            flag("enforceQuota", PROPERTY, false).that(SAFER_AS_WRITTEN);
    static final Setting<Boolean> RECONFIG = flag("reconfigEnabled", FILE, false);
    static final Setting<Boolean> READ_ONLY = flag("readonlymode.enabled", BARE, false);
    static final Range REMOVAL_INTERVAL = new Range("znode.container.checkIntervalMs", BARE, 60_000, 1, MAX);
    static final Range REMOVAL_RATE = new Range("znode.container.maxPerMinute", BARE, MAX, 1, MAX);
    static final Range UNUSED_AGE = new Range("znode.container.maxNeverUsedIntervalMs", BARE, 0, 0, MAX);

    // ---- logins ----
    static final Setting<Boolean> DIGEST_LOGINS =
            flag("DigestAuthenticationProvider.enabled", PROPERTY, true).that(RESTRICTS_ACCESS);
    static final Setting<String> DIGEST_ALGORITHM =
            text("DigestAuthenticationProvider.digestAlg", PROPERTY, "").that(RESTRICTS_ACCESS);
    static final Setting<String> SUPER_DIGEST =
            text("DigestAuthenticationProvider.superDigest", PROPERTY, "").as(Kind.SECRET);
    static final Setting<@Nullable Path> SUPER_PASSWORD_FILE = file("pinfold.superPasswordFile");
    static final Setting<String> SASL_SUPER_USER =
            text("superUser", PROPERTY, "").as(Kind.USER_NAME);
    static final Setting<String> CERTIFICATE_SUPER_USER =
            text("X509AuthenticationProvider.superUser", PROPERTY, "").as(Kind.USER_NAME);
    static final Setting<@Nullable Path> SASL_USERS_FILE =
            file("pinfold.saslUsersFile").that(RESTRICTS_ACCESS);
    static final Setting<Boolean> SASL_REQUIRED =
            flag("sessionRequireClientSASLAuth", PROPERTY, false).that(RESTRICTS_ACCESS, SAFER_AS_WRITTEN);
    static final Setting<Boolean> LOGIN_REQUIRED =
            flag("enforce.auth.enabled", PROPERTY, false).that(RESTRICTS_ACCESS, SAFER_AS_WRITTEN);
    static final Setting<List<String>> LOGIN_SCHEMES =
            list("enforce.auth.schemes", ConfigValues::list).that(RESTRICTS_ACCESS);
    static final Setting<List<String>> ENSEMBLE_NAMES =
            list("ensembleAuthName", ConfigValues::list).that(RESTRICTS_ACCESS);
    static final Setting<String> JAAS_FILE = text(JaasSection.FILE, BARE, "").as(Kind.PATH);
    static final Setting<String> JAAS_SECTION = text("sasl.serverconfig", PROPERTY, "Server");
    static final Setting<Boolean> REMOVE_HOST =
            flag("kerberos.removeHostFromPrincipal", PROPERTY, false).changedOnlyBy("true");
    static final Setting<Boolean> REMOVE_REALM =
            flag("kerberos.removeRealmFromPrincipal", PROPERTY, false).changedOnlyBy("true");
    static final Setting<Boolean> CANONICAL_HOSTS = flag("kerberos.canonicalizeHostNames", PROPERTY, false);
    static final Range MIN_RELOGIN = new Range("kerberos.minReLoginTimeMs", PROPERTY, 2000, 0, MAX);
    static final Setting<String> NAME_RULES = text("security.auth_to_local", PROPERTY, PrincipalNames.DEFAULT_RULES);

    // ---- encryption ----
    static final Range SECURE_PORT = new Range("secureClientPort", FILE, -1, 0, 65_535);
    static final Setting<@Nullable InetAddress> SECURE_ADDRESS = address("secureClientPortAddress", null);
    static final Setting<Boolean> TLS_ON_PLAIN_PORT = flag("client.portUnification", PROPERTY, false);
    static final Setting<Boolean> SECURE_PEERS = flag("sslQuorum", PROPERTY, false);
    static final Setting<@Nullable Path> PEER_SECRET_FILE =
            file("pinfold.peerSecretFile").that(RESTRICTS_ACCESS);
    static final Setting<String> PLAINTEXT = text("pinfold.allowPlaintext", PROPERTY, "none");

    // ---- members ----
    static final Range MEMBER_ID = new Range("myid", CODE, 1, 1, 254);
    static final Setting<String> STANDALONE = text("standaloneEnabled", FILE, "true");
    static final Setting<Boolean> PEERS_ON_ALL_ADDRESSES = flag("quorumListenOnAllIPs", FILE, false);
    static final Range ELECTION_TIMEOUT = new Range("pinfold.electionTimeout", PROPERTY, 300, 10, 60_000);
    static final Range HEARTBEAT = new Range("pinfold.heartbeat", PROPERTY, 50, 1, 20_000);

    // ---- operators ----
    static final Setting<Set<String>> WORDS =
            new Setting<>("4lw.commands.whitelist", PROPERTY, Set.of("srvr"), ConfigValues::fourLetterWords);
    static final Setting<Boolean> ADMIN =
            flag("admin.enableServer", PROPERTY, false).that(SAFER_AS_WRITTEN).changedOnlyBy("false");
    static final Setting<String> ADMIN_HOST = text("admin.serverAddress", PROPERTY, "127.0.0.1");
    static final Setting<String> ADMIN_PORT = text("admin.serverPort", PROPERTY, "8080");
    static final Setting<Boolean> ADMIN_HTTPS =
            flag("admin.forceHttps", PROPERTY, false).that(RESTRICTS_ACCESS, SAFER_AS_WRITTEN);
    static final Setting<Boolean> ADMIN_CERTIFICATE =
            flag("admin.needClientAuth", PROPERTY, false).that(RESTRICTS_ACCESS, SAFER_AS_WRITTEN);
    static final Setting<Boolean> ADMIN_SNAPSHOT =
            flag("admin.snapshot.enabled", PROPERTY, true).that(RESTRICTS_ACCESS);
    static final Setting<Boolean> ADMIN_RESTORE =
            flag("admin.restore.enabled", PROPERTY, true).that(RESTRICTS_ACCESS);
    static final Setting<String> METRICS_PROVIDER = text("metricsProvider.className", FILE, "DefaultMetricsProvider");
    static final Setting<String> METRICS_HOST = text("metricsProvider.httpHost", FILE, "127.0.0.1");
    static final Setting<String> METRICS_PORT = text("metricsProvider.httpPort", FILE, "7000");
    static final Setting<ConsoleMode> CONSOLE =
            new Setting<>("pinfold.console", PROPERTY, ConsoleMode.OFF, ConfigValues::console);
    static final Setting<Boolean> JMX = flag("pinfold.jmx", PROPERTY, false);
    static final Setting<Boolean> NATIVE_CRYPTO = flag("pinfold.nativeCrypto", PROPERTY, false);
    static final Range ALARM_DELAY = seconds("pinfold.alarmDelaySeconds", MonitorProvider.Limits.DEFAULT.delay());
    static final Range ALARM_WAIT = seconds("pinfold.alarmWaitSeconds", MonitorProvider.Limits.DEFAULT.longestWait());
    static final Setting<List<String>> ALARM_IGNORED = list("pinfold.alarmIgnoredPaths", ConfigValues::subtrees);
    static final Setting<AuditLevel> AUDIT = new Setting<AuditLevel>(
                    "audit.enable", PROPERTY, AuditLevel.SECURITY, ConfigValues::audit)
            .that(SAFER_AS_WRITTEN);

    // ---- the move from ZooKeeper, and back ----
    static final Setting<@Nullable Path> FOLLOW = file("pinfold.follow");
    static final Setting<Boolean> FOLLOW_CLIENTS = flag("pinfold.followClients", PROPERTY, false);
    static final Setting<Boolean> ZOOKEEPER_PASSWORDS = flag("pinfold.zooKeeperPasswords", PROPERTY, false);

    /** Its name in a file and in messages. */
    final String key;

    final Source source;
    /** Its value unless one is given. */
    private final T preset;
    /** Gets the key and the text, and refuses a wrong one with a {@link ConfigException}. */
    private final BiFunction<String, String, T> parser;

    // These three are only changed while the table is built.
    private Kind kind = Kind.PLAIN;
    private Set<Protection> protections = Set.of();
    private @Nullable String exactText;

    private Setting(String key, Source source, T preset, BiFunction<String, String, T> parser) {
        this.key = key;
        this.source = source;
        this.preset = preset;
        this.parser = parser;
        if (source != CODE) {
            BY_KEY.put(key, this);
        }
    }

    private Setting<T> as(Kind given) {
        kind = given;
        return this;
    }

    private Setting<T> that(Protection... given) {
        protections = Set.of(given);
        return this;
    }

    private Setting<T> changedOnlyBy(String text) {
        exactText = text;
        return this;
    }

    /** {@return a setting that no single key stands for} */
    static <T extends @Nullable Object> Setting<T> withoutKey(T preset) {
        return new Setting<>("", CODE, preset, (key, text) -> preset);
    }

    private static Setting<Boolean> flag(String key, Source source, boolean preset) {
        return new Setting<>(key, source, preset, ConfigValues::flag);
    }

    private static Setting<String> text(String key, Source source, String preset) {
        return new Setting<>(key, source, preset, (name, text) -> text);
    }

    private static Setting<@Nullable Path> file(String key) {
        return new Setting<@Nullable Path>(key, PROPERTY, null, ConfigValues::file).as(Kind.PATH);
    }

    private static Setting<@Nullable Path> directory(String key) {
        return new Setting<@Nullable Path>(key, FILE, null, ConfigValues::directory).as(Kind.PATH);
    }

    private static Setting<InetAddress> address(String key, @Nullable InetAddress preset) {
        return new Setting<>(key, FILE, preset, ConfigValues::address);
    }

    private static Setting<List<String>> list(String key, BiFunction<String, String, List<String>> parser) {
        return new Setting<>(key, PROPERTY, List.of(), parser);
    }

    private static Range seconds(String key, Duration preset) {
        return new Range(key, PROPERTY, (int) preset.toSeconds(), 1, MAX);
    }

    /** {@return the setting of a key; null if the table has none} */
    static @Nullable Setting<?> of(String key) {
        return BY_KEY.get(key);
    }

    static Kind kindOf(String key) {
        Setting<?> setting = of(key);
        if (setting != null) {
            return setting.kind;
        }
        return Arrays.stream(Kind.values())
                .filter(kind -> FAMILIES.containsKey(kind)
                        && FAMILIES.get(kind).matcher(key).matches())
                .findFirst()
                .orElse(Kind.PLAIN);
    }

    /** {@return whether a key is a protection of this kind} The keys of TLS are outside the table. */
    static boolean is(Protection protection, String key) {
        Setting<?> setting = of(key);
        if (setting != null) {
            return setting.protections.contains(protection);
        }
        return protection == RESTRICTS_ACCESS
                ? key.startsWith("pinfold.ssl.")
                : key.matches("ssl\\.(hostname|clientHostname|quorum\\.hostname)Verification");
    }

    /** {@return the only text for which ZooKeeper changes a flag's default; null if it uses {@link Boolean#parseBoolean}} */
    static @Nullable String exactTextOf(String key) {
        Setting<?> setting = of(key);
        return setting == null ? null : setting.exactText;
    }

    static Set<String> keys() {
        return new TreeSet<>(BY_KEY.keySet());
    }

    T parse(String text) {
        return parser.apply(key, text);
    }

    /** A whole number with limits. A preset outside of them stands for a value that is derived, or for none. */
    static class Range extends Setting<Integer> {
        private final int min;
        private final int max;

        private Range(String key, Source source, int preset, int min, int max) {
            super(key, source, preset, (name, text) -> ConfigValues.number(name, text, min, max));
            this.min = min;
            this.max = max;
        }

        /** {@return the number, if it is within the limits} */
        int check(long number) {
            return ConfigValues.number(key, Long.toString(number), min, max);
        }

        /** {@return the milliseconds of a duration, if they are within the limits} */
        int check(Duration time) {
            return check(TimeUnit.MILLISECONDS.convert(time));
        }
    }

    /** The values of settings. Immutable. */
    static final class Values {
        static final Values PRESET = new Values(Map.of());

        private final Map<Setting<?>, @Nullable Object> given;

        private Values(Map<Setting<?>, @Nullable Object> given) {
            this.given = given;
        }

        @SuppressWarnings("unchecked") // with() stores only values of the setting's type
        <T extends @Nullable Object> T get(Setting<T> setting) {
            return has(setting) ? (T) given.get(setting) : setting.preset;
        }

        /** {@return whether a value was given, even if it is the preset} */
        boolean has(Setting<?> setting) {
            return given.containsKey(setting);
        }

        <T extends @Nullable Object> Values with(Setting<T> setting, T value) {
            Map<Setting<?>, @Nullable Object> copy = new HashMap<>(given);
            copy.put(setting, value);
            return new Values(copy);
        }

        <T extends @Nullable Object> Values withText(Setting<T> setting, String text) {
            return with(setting, setting.parse(text));
        }
    }
}
