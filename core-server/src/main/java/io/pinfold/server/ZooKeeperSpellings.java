package io.pinfold.server;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves values that ZooKeeper reads differently than they appear, such as {@code skipACL=true}, which it ignores. Its reading wins,
 * unless the apparent one is safer. Either way, a warning is logged. Stateless.
 */
final class ZooKeeperSpellings {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperSpellings.class);

    /** Flags whose default ZooKeeper changes only for exactly this text. It reads others with {@link Boolean#parseBoolean}. */
    private static final Map<String, String> EXACT = Map.of(
            Setting.SKIP_ACL.key, "yes",
            Setting.FORCE_SYNC.key, "no",
            Setting.ADMIN.key, "false",
            Setting.REMOVE_HOST.key, "true",
            Setting.REMOVE_REALM.key, "true");

    /** Flags whose apparent meaning is the safer one whenever the two readings differ. */
    private static final Set<String> PROTECTIONS = Set.of(
            Setting.ADMIN.key,
            Setting.ADMIN_HTTPS.key,
            Setting.ADMIN_CERTIFICATE.key,
            Setting.SASL_REQUIRED.key,
            Setting.LOGIN_REQUIRED.key,
            Setting.ENFORCE_QUOTA.key,
            Setting.AUDIT.key,
            "ssl.hostnameVerification",
            "ssl.clientHostnameVerification",
            "ssl.quorum.hostnameVerification");

    /** These four-letter words change nothing, and show neither paths nor clients. */
    private static final Set<String> HARMLESS_WORDS = Set.of("ruok", "isro", "srvr", "mntr");

    private ZooKeeperSpellings() {}

    /**
     * {@return the value that applies}
     *
     * @param value the value without quotes and comments
     * @param literal the value as ZooKeeper sees it
     */
    static String resolve(String key, String value, String literal) {
        if (key.equals(Setting.WORDS.key)) {
            return words(key, value, literal);
        }
        if (ConfigFile.NAMES.matcher(key).matches() && literal.matches("[\"'`].*")) {
            return warn(key, literal, literal, "ZooKeeper takes quotes as part of the name; remove them");
        }
        String exact = EXACT.get(key);
        if (!PROTECTIONS.contains(key) && !isLenientFlag(Setting.of(key))) {
            return value;
        }
        boolean apparent = ConfigValues.flag(key, value);
        boolean actual =
                exact == null ? Boolean.parseBoolean(literal) : literal.equals(exact) == ConfigValues.flag(key, exact);
        if (actual == apparent) {
            return value;
        }
        return warn(
                key,
                literal,
                String.valueOf(PROTECTIONS.contains(key) ? apparent : actual),
                "ZooKeeper reads this as " + actual + "; if you mean " + apparent + ", write exactly " + key + "="
                        + (exact == null ? "true" : exact));
    }

    /** ZooKeeper validates the flags that only a file can have, and {@code sslQuorum}; it accepts any text for its other flags. */
    private static boolean isLenientFlag(@Nullable Setting<?> setting) {
        return setting != null
                && Setting.Values.PRESET.get(setting) instanceof Boolean
                && setting.source != Setting.Source.FILE
                && !setting.key.matches("pinfold\\..*|sslQuorum");
    }

    private static String words(String key, String value, String literal) {
        List<String> listed = ConfigValues.list(key, literal);
        Set<String> words = new TreeSet<>(ConfigValues.fourLetterWords(key, value));
        if (listed.contains("*") || !words.removeIf(word -> !listed.contains(word) && !HARMLESS_WORDS.contains(word))) {
            return value;
        }
        return warn(key, literal, String.join(",", words), "ZooKeeper expects lower case, commas and no quotes");
    }

    private static String warn(String key, String literal, String effective, String reason) {
        LOG.warn("setting-ambiguous key={} value={} effective={} reason={}", key, literal, effective, reason);
        return effective;
    }
}
