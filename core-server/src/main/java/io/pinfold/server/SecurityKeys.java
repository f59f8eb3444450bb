package io.pinfold.server;

import io.pinfold.server.engine.Policy;
import io.pinfold.tls.TlsConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the keys of a {@code zoo.cfg} that say how connections are encrypted, and how clients and members log in. Confined to the thread that loads. */
final class SecurityKeys {
    private static final String CLIENT_HOSTS = "ssl.clientHostnameVerification";

    private final Setting.Values values;
    private final Map<String, String> rest;

    /** @param rest the entries that are no {@link Setting}s; those that are read here are removed */
    SecurityKeys(Setting.Values values, Map<String, String> rest) {
        this.values = values;
        this.rest = rest;
    }

    ServicePolicy policy() {
        ServicePolicy policy =
                new ServicePolicy(values, Policy.Login.DEFAULT.withAnyEnsembleAccepted(hasEnsembleProvider()));
        if (values.has(Setting.DIGEST_ALGORITHM)) {
            policy = policy.withDigestAlgorithm(values.get(Setting.DIGEST_ALGORITHM));
        }
        if (!values.get(Setting.DIGEST_LOGINS)) {
            policy = policy.withoutDigestLogins();
        }
        if (values.has(Setting.SUPER_DIGEST)) {
            policy = policy.withSuperDigest(values.get(Setting.SUPER_DIGEST));
        }
        if (values.has(Setting.SUPER_PASSWORD_FILE)) {
            policy = policy.withSuperPasswordFile(values.get(Setting.SUPER_PASSWORD_FILE));
        }
        return policy.withEnsembleNames(Set.copyOf(values.get(Setting.ENSEMBLE_NAMES)))
                .withRequiredSchemes(requiredSchemes());
    }

    private boolean hasEnsembleProvider() {
        return rest.entrySet().stream()
                .anyMatch(entry -> entry.getKey().startsWith("authProvider.")
                        && entry.getValue().equals("org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider"));
    }

    private Set<String> requiredSchemes() {
        if (values.get(Setting.SASL_REQUIRED)) {
            return Set.of("sasl");
        }
        if (!values.get(Setting.LOGIN_REQUIRED)) {
            return Set.of();
        }
        if (values.get(Setting.LOGIN_SCHEMES).isEmpty()) {
            throw ConfigException.of(
                    Setting.LOGIN_REQUIRED.key, "=true needs enforce.auth.schemes, such as sasl or x509");
        }
        return new TreeSet<>(values.get(Setting.LOGIN_SCHEMES));
    }

    /** {@return the TLS of the client ports} Call it once, before {@link #transport}. */
    TlsConfig clientTls() {
        TlsConfig tls = accepting(tls("ssl."), "ssl.");
        boolean isCompared = ConfigValues.flag(CLIENT_HOSTS, take(CLIENT_HOSTS, "false"));
        return tls.withClientAddressesCompared(isCompared && tls.hostNamesCompared());
    }

    TransportSecurity transport(TlsConfig clients) {
        TransportSecurity security = encryption(clients);
        if (values.has(Setting.PEER_SECRET_FILE)) {
            security = security.withPeerSecretFile(values.get(Setting.PEER_SECRET_FILE));
        }
        if (values.has(Setting.SASL_USERS_FILE)) {
            security = security.withSaslUsersFile(values.get(Setting.SASL_USERS_FILE));
        }
        JaasKeys jaas = new JaasKeys(values, rest);
        security = jaas.forClients(jaas.forMembers(security));
        String plaintext = values.get(Setting.PLAINTEXT).toLowerCase(Locale.ROOT);
        if (!Set.of("none", "clients", "peers", "all").contains(plaintext)) {
            throw ConfigException.of(
                    Setting.PLAINTEXT.key,
                    "=" + values.get(Setting.PLAINTEXT) + " is not valid; expected none, clients, peers or all");
        }
        return security.withSaslSuperUsers(superUsers())
                .withCertificateSuperUser(values.get(Setting.CERTIFICATE_SUPER_USER))
                .withPlaintextClients(plaintext.equals("clients") || plaintext.equals("all"))
                .withPlaintextPeers(plaintext.equals("peers") || plaintext.equals("all"));
    }

    /** {@code superUser}, and {@code superUser.1} and so on. */
    private Set<String> superUsers() {
        Set<String> users = new TreeSet<>();
        if (values.has(Setting.SASL_SUPER_USER)) {
            users.add(values.get(Setting.SASL_SUPER_USER));
        }
        List.copyOf(rest.keySet()).stream()
                .filter(key -> key.startsWith("superUser."))
                .forEach(key -> users.add(rest.remove(key)));
        return users;
    }

    private TransportSecurity encryption(TlsConfig clients) {
        TlsConfig peers = tls("ssl.quorum.");
        TlsConfig accepting = accepting(peers, "ssl.quorum.");
        TlsConfig dialling = dialling(peers, "ssl.quorum.");
        TransportSecurity security = TransportSecurity.defaults();
        if (values.has(Setting.SECURE_PORT)) {
            security = security.withSecureClients(clients, values.get(Setting.SECURE_PORT))
                    .withPlainPort(values.has(Setting.CLIENT_PORT));
        }
        if (values.has(Setting.SECURE_ADDRESS)) {
            security = security.withSecureAddress(values.get(Setting.SECURE_ADDRESS));
        }
        if (values.get(Setting.TLS_ON_PLAIN_PORT)) {
            security = security.withTlsOnPlainPort(clients);
        }
        return values.get(Setting.SECURE_PEERS) ? security.withSecurePeers(peers, accepting, dialling) : security;
    }

    /** {@return the TLS of the end that accepts connections, which may have a trust store of its own} */
    private TlsConfig accepting(TlsConfig shared, String prefix) {
        String store = prefix + "server.trustStore";
        return selects(store) ? withTrust(shared, store) : shared;
    }

    /** {@return the TLS of the end that opens connections, which may have a key store of its own} */
    private TlsConfig dialling(TlsConfig shared, String prefix) {
        String store = prefix + "client.keyStore";
        return selects(store) ? withIdentity(shared, store, null) : shared;
    }

    /** {@return whether a separate store replaces the shared one} As in ZooKeeper, only a location that is not empty does that. */
    private boolean selects(String store) {
        if (rest.getOrDefault(store + ".location", "").isEmpty()) {
            List.of(".location", ".password", ".passwordPath", ".type").forEach(part -> rest.remove(store + part));
            return false;
        }
        return true;
    }

    /** The same keys exist for clients and for peers. ZooKeeper does not have those that begin with {@code pinfold}. */
    private TlsConfig tls(String prefix) {
        TlsConfig tls = withIdentity(TlsConfig.defaults(), prefix + "keyStore", "pinfold." + prefix + "keyFile");
        Path revoked = file("pinfold." + prefix + "crlFile");
        if (revoked != null) {
            tls = tls.withRevoked(revoked);
        }
        String compared = prefix + "hostnameVerification";
        tls = withTrust(tls, prefix + "trustStore")
                .withClients(clientAuth(prefix + "clientAuth"))
                .withHostNamesCompared(ConfigValues.flag(compared, take(compared, "true")));
        return withCiphers(withProtocols(tls, prefix), prefix + "ciphersuites");
    }

    /** @param keyFile the key that may name a separate file for the private key */
    private TlsConfig withIdentity(TlsConfig tls, String store, @Nullable String keyFile) {
        Path location = file(store + ".location");
        Supplier<String> password = password(store);
        String separate = keyFile == null ? null : rest.remove(keyFile);
        TlsConfig typed = tls.withStoreTypes(take(store + ".type", ""), tls.trustStoreType());
        if (location == null) {
            return typed;
        }
        Path key = separate == null ? location : ConfigValues.file(keyFile, separate);
        return typed.withIdentity(location, key, password.get());
    }

    private TlsConfig withTrust(TlsConfig tls, String store) {
        Path location = file(store + ".location");
        Supplier<String> password = password(store);
        TlsConfig typed = tls.withStoreTypes(tls.keyStoreType(), take(store + ".type", ""));
        return location == null ? typed : typed.withTrust(location, password.get());
    }

    /** {@return what reads the password of a store} Its file need not exist if the store is not used. */
    private Supplier<String> password(String store) {
        String password = take(store + ".password", "");
        String file = rest.remove(store + ".passwordPath");
        return () -> file == null
                ? password
                : SecretFile.line(ConfigValues.file(store + ".passwordPath", file), "the password of a key store");
    }

    private TlsConfig.PeerCertificate clientAuth(String key) {
        String value = take(key, "need");
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "need", "" -> TlsConfig.PeerCertificate.NEEDED;
            case "want" -> TlsConfig.PeerCertificate.WANTED;
            case "none" -> TlsConfig.PeerCertificate.NOT_ASKED;
            default -> throw ConfigException.of(key, "=" + value + " is not valid; expected need, want or none");
        };
    }

    /** Without a list, the one protocol that {@code ssl.protocol} names is all that ZooKeeper speaks; older ones are never spoken. */
    private TlsConfig withProtocols(TlsConfig tls, String prefix) {
        String one = take(prefix + "protocol", "");
        String value = take(
                prefix + "enabledProtocols", tls.protocols().contains(one) ? one : String.join(",", tls.protocols()));
        try {
            return tls.withProtocols(List.of(value.split("\\s*,\\s*")));
        } catch (IllegalArgumentException e) {
            throw ConfigException.of(
                    prefix + "enabledProtocols",
                    "=" + value + " is not valid; expected TLSv1.3,TLSv1.2 or one of them",
                    e);
        }
    }

    private TlsConfig withCiphers(TlsConfig tls, String key) {
        String value = rest.remove(key);
        try {
            return value == null ? tls : tls.withCiphers(List.of(value.trim().split("\\s*,\\s*")));
        } catch (IllegalArgumentException e) {
            throw ConfigException.of(key, "=" + value + " is not valid: " + e.getMessage(), e);
        }
    }

    private @Nullable Path file(String key) {
        return rest.containsKey(key) ? ConfigValues.file(key, rest.remove(key)) : null;
    }

    private String take(String key, String preset) {
        return Objects.requireNonNullElse(rest.remove(key), preset);
    }
}
