package io.pinfold.server;

import static io.pinfold.server.ConfigFile.PROPERTY_PREFIX;

import io.pinfold.server.ServerConfig.IgnoredKey;
import io.pinfold.server.config.ZooKeeperKeys;
import io.pinfold.server.config.ZooKeeperKeys.Meaning;
import io.pinfold.server.config.ZooKeeperKeys.Refusal;
import io.pinfold.tls.TlsConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys of a {@code zoo.cfg} that are no settings here: each gets a line at the start, or stops it. Confined to the thread that loads. */
final class UnsupportedKeys {

    /** Values that restrict nothing; x509 is the one provider of {@code ssl.authProvider} that is built in. */
    private static final Set<String> OFF = Set.of("false", "no", "", "x509");

    /** ZooKeeper's own classes for the schemes that are built in. */
    private static final Pattern BUILT_IN = Pattern.compile(
            "org\\.apache\\.zookeeper\\.server\\.auth\\.(Digest|IP|X509|SASL|Ensemble)AuthenticationProvider");

    private final List<IgnoredKey> ignored = new ArrayList<>();
    /** The values of ZooKeeper's keys that have no effect here. */
    private final Map<String, String> unused = new TreeMap<>();

    void ignore(String key, String reason) {
        ignored.add(new IgnoredKey(key, reason));
    }

    void add(String key, String value) {
        if (key.startsWith("authProvider.") && BUILT_IN.matcher(value).matches()) {
            return;
        }
        boolean isKnown = ZooKeeperKeys.of(key) != null;
        if (isKnown ? isMisspelledProtection(key) : isMistake(key)) {
            throw ConfigException.of(key, " is unknown" + hint(key));
        } else if (isKnown) {
            unused.put(key, value);
        } else if (key.startsWith(PROPERTY_PREFIX)) {
            ignore(key, "only system properties have the prefix zookeeper; write " + withoutPrefix(key));
        } else {
            ignore(key, "the key is unknown" + hint(key));
        }
    }

    /** ZooKeeper accepts any key, and images add their own. So an unknown key is refused only if it was clearly meant to have an effect. */
    private static boolean isMistake(String key) {
        String plain = withoutPrefix(key);
        Meaning meaning = ZooKeeperKeys.of(plain);
        if (meaning != null || Setting.of(plain) != null) { // a known key with the prefix of a system property
            return isProtection(plain)
                    || plain.startsWith("ssl")
                    || meaning != null && meaning.refusal() != Refusal.NEVER;
        }
        return plain.startsWith("pinfold.")
                || ZooKeeperKeys.isMisspelled(plain, settings())
                || ZooKeeperKeys.nearest(plain, settings())
                        .filter(UnsupportedKeys::isProtection)
                        .isPresent();
    }

    private static String withoutPrefix(String key) {
        return key.startsWith(PROPERTY_PREFIX) ? key.substring(PROPERTY_PREFIX.length()) : key;
    }

    private static boolean isMisspelledProtection(String key) {
        return Stream.of("ssl.", "admin.", "quorum.auth.").anyMatch(key::startsWith)
                && ZooKeeperKeys.isMisspelled(key, settings());
    }

    private static Set<String> settings() {
        Set<String> settings = Setting.keys();
        settings.addAll(List.of(
                "ssl.keyStore.location", "ssl.clientAuth", "pinfold.ssl.crlFile", "pinfold.ssl.quorum.crlFile"));
        settings.addAll(List.of("ssl.server.trustStore.location", "ssl.quorum.server.trustStore.location"));
        settings.add(ConfigFile.DYNAMIC);
        return settings;
    }

    private static String hint(String key) {
        return ZooKeeperKeys.nearest(key, settings())
                .map(known -> "; did you mean " + known + "?")
                .orElse("");
    }

    /** {@return whether a key of this server restricts access} */
    static boolean isProtection(String key) {
        return Setting.is(Setting.Protection.RESTRICTS_ACCESS, key);
    }

    /** {@return the keys without effect; refuses a configuration that would admit somebody whom ZooKeeper does not} */
    List<IgnoredKey> check(ServerConfig config) {
        unused.forEach((key, value) -> {
            Meaning meaning = Objects.requireNonNull(ZooKeeperKeys.of(key));
            if (applies(meaning.refusal(), config) && !OFF.contains(value.toLowerCase(Locale.ROOT))) {
                throw ConfigException.of(key, "=" + value + " is not supported: " + meaning.reason());
            }
            ignore(key, meaning.reason());
        });
        return ignored;
    }

    private static boolean isUnchecked(@Nullable TlsConfig tls) {
        return tls != null && tls.revoked() == null;
    }

    private static boolean applies(Refusal refusal, ServerConfig config) {
        TransportSecurity security = config.security();
        return switch (refusal) {
            case NEVER -> false;
            case ALWAYS -> true;
            case CLIENT_TLS -> security.clients() != null || security.onPlainPort() != null;
            case UNCHECKED_CLIENTS -> isUnchecked(security.clients()) || isUnchecked(security.onPlainPort());
            case MEMBER_TLS -> security.peers() != null;
            case UNCHECKED_MEMBERS -> isUnchecked(security.peers());
            case METRICS_PORT -> config.metricsAddress() != null;
            case UNPROVEN_MEMBERS -> !config.members().isEmpty() && !security.provesPeers();
        };
    }
}
