package io.pinfold.tls;

import static java.util.Objects.requireNonNull;

import io.pinfold.tls.internal.TlsManagers;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of one end of a connection: its own identity, and the authorities that it trusts. Immutable: each
 * {@code with} method returns a changed copy. The files are read when they are first needed. A changed file is read
 * again and applies to new connections.
 *
 * <p>Files are in PEM format, or Java key stores of the types PKCS12 and JKS. {@link #withStoreTypes} adds other types.
 *
 * <pre>{@code
 * TlsConfig client = TlsConfig.defaults().withTrust(Path.of("ca.pem"));
 * TlsConfig server = client.withIdentity(Path.of("server.pem"), Path.of("server-key.pem"));
 * }</pre>
 */
public final class TlsConfig {
    private static final TlsConfig DEFAULTS = new TlsConfig(new Values());

    private final Values values;

    private TlsConfig(Values values) {
        this.values = values;
    }

    /** Changed only between being copied and being wrapped. */
    private static final class Values implements Cloneable {
        private @Nullable Path certificates;
        private @Nullable Path key;
        private String keyPassword = "";
        private String keyStoreType = "";
        private @Nullable Path trust;
        private String trustPassword = "";
        private String trustStoreType = "";
        private boolean hostNames = true;
        private boolean clientAddresses;
        private PeerCertificate clients = PeerCertificate.NEEDED;
        private List<String> protocols = List.of("TLSv1.3", "TLSv1.2");
        private List<String> ciphers = List.of();
        private @Nullable Path revoked;
        private @Nullable Supplier<TlsManagers> managers;

        private Values copy() {
            try {
                return (Values) clone(); // the values of all fields are immutable
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }

    private TlsConfig change(Consumer<Values> edit) {
        Values copy = values.copy();
        edit.accept(copy);
        return new TlsConfig(copy);
    }

    /** Whether a server requests a certificate from its clients. */
    public enum PeerCertificate {
        /** The server requests no certificate. */
        NOT_ASKED,
        /** The server requests a certificate, and refuses an invalid one. */
        WANTED,
        /** The server refuses clients without a valid certificate. */
        NEEDED
    }

    /**
     * {@return the default settings: TLS 1.3 or 1.2, no identity, the JVM's trusted authorities, and host name
     * verification; a server requires certificates of its clients}
     */
    public static TlsConfig defaults() {
        return DEFAULTS;
    }

    /** {@return the file of the own certificate and its intermediate certificates, or {@code null} for no identity} */
    public @Nullable Path certificates() {
        return values.certificates;
    }

    /** {@return the file of the own private key, or {@code null} for no identity} */
    public @Nullable Path key() {
        return values.key;
    }

    /** {@return the password of the private key; empty if the key is not encrypted} */
    public String keyPassword() {
        return values.keyPassword;
    }

    /** {@return the file of the trusted authorities, or {@code null} for those of the JVM} */
    public @Nullable Path trust() {
        return values.trust;
    }

    /** {@return the password of the trust store; empty for none} */
    public String trustPassword() {
        return values.trustPassword;
    }

    /** {@return whether the certificate must contain the host name of the connection} */
    public boolean hostNamesCompared() {
        return values.hostNames;
    }

    /** {@return whether a server refuses certificates of clients that do not contain the address of the client} */
    public boolean clientAddressesCompared() {
        return values.clientAddresses;
    }

    /**
     * {@return the same settings with or without a check of client addresses}
     *
     * @param compared with {@code true}, a server refuses a client whose certificate does not have its IP address among the
     *     alternative names
     */
    public TlsConfig withClientAddressesCompared(boolean compared) {
        return change(draft -> draft.clientAddresses = compared);
    }

    /** {@return whether a server requests certificates from its clients} */
    public PeerCertificate clients() {
        return values.clients;
    }

    /** {@return the allowed versions of the protocol, the preferred one first} */
    public List<String> protocols() {
        return values.protocols;
    }

    /**
     * {@return the same settings with an identity}
     *
     * @param certificates the certificate, followed by the intermediate certificates
     * @param key its private key as PKCS#8, PKCS#1 or SEC 1; may be the same file
     */
    public TlsConfig withIdentity(Path certificates, Path key) {
        return withIdentity(certificates, key, "");
    }

    /**
     * {@return the same settings with an identity whose private key is encrypted}
     *
     * @param certificates the certificate, followed by the intermediate certificates
     * @param key its private key as PKCS#8, PKCS#1 or SEC 1; may be the same file, and must be the same if it is a key store
     * @param password the password of the key, and of the key store if it is one
     */
    public TlsConfig withIdentity(Path certificates, Path key, String password) {
        requireNonNull(certificates, "certificates");
        requireNonNull(key, "key");
        requireNonNull(password, "password");
        return change(draft -> {
            draft.certificates = certificates;
            draft.key = key;
            draft.keyPassword = password;
        });
    }

    /**
     * {@return the same settings with other trusted authorities}
     *
     * @param authorities their certificates
     */
    public TlsConfig withTrust(Path authorities) {
        return withTrust(authorities, "");
    }

    /**
     * {@return the same settings with other trusted authorities}
     *
     * @param authorities a key store with their certificates
     * @param password the password of the key store; empty for none
     */
    public TlsConfig withTrust(Path authorities, String password) {
        requireNonNull(authorities, "authorities");
        requireNonNull(password, "password");
        return change(draft -> {
            draft.trust = authorities;
            draft.trustPassword = password;
        });
    }

    /** {@return the type of the file with the own identity; empty to find it out} */
    public String keyStoreType() {
        return values.keyStoreType;
    }

    /** {@return the type of the file with the trusted authorities; empty to find it out} */
    public String trustStoreType() {
        return values.trustStoreType;
    }

    /**
     * {@return the same settings for files of given types}
     *
     * @param identity {@code PEM}, or a type of Java key stores such as {@code PKCS12}; empty to find it out
     * @param trust the same for the trusted authorities
     */
    public TlsConfig withStoreTypes(String identity, String trust) {
        requireNonNull(identity, "identity");
        requireNonNull(trust, "trust");
        return change(draft -> {
            draft.keyStoreType = identity;
            draft.trustStoreType = trust;
        });
    }

    /**
     * {@return the same settings with or without host name verification}
     *
     * @param compared with {@code false}, any holder of a certificate from a trusted authority can impersonate a server
     */
    public TlsConfig withHostNamesCompared(boolean compared) {
        return change(draft -> draft.hostNames = compared);
    }

    /**
     * {@return the same settings with another rule for certificates of clients}
     *
     * @param wanted the new rule
     */
    public TlsConfig withClients(PeerCertificate wanted) {
        requireNonNull(wanted, "wanted");
        return change(draft -> draft.clients = wanted);
    }

    /**
     * {@return the same settings with other versions of the protocol}
     *
     * @param names {@code TLSv1.3}, {@code TLSv1.2} or both, the preferred one first
     * @throws IllegalArgumentException if the list is empty or contains another version: older ones are not safe
     */
    public TlsConfig withProtocols(List<String> names) {
        if (names.isEmpty() || !List.of("TLSv1.3", "TLSv1.2").containsAll(names)) {
            throw new IllegalArgumentException("Expected TLSv1.3, TLSv1.2 or both, but got " + names);
        }
        return change(draft -> draft.protocols = List.copyOf(names));
    }

    /** {@return the allowed cipher suites, the preferred one first; empty for the defaults of the JVM and Netty} */
    public List<String> ciphers() {
        return values.ciphers;
    }

    /**
     * {@return the same settings with other cipher suites}
     *
     * @param names Java's names of the suites, the preferred one first, such as {@code TLS_AES_128_GCM_SHA256}; empty
     *     for the defaults
     * @throws IllegalArgumentException if this JVM does not support one of them
     */
    public TlsConfig withCiphers(List<String> names) {
        for (String name : names) {
            if (!known().contains(name)) {
                throw new IllegalArgumentException("This JVM does not support the cipher suite " + name);
            }
        }
        return change(draft -> draft.ciphers = List.copyOf(names));
    }

    /** {@return the file with the certificate revocation lists, or {@code null} for no revocation check} */
    public @Nullable Path revoked() {
        return values.revoked;
    }

    /**
     * {@return the same settings with a check for revoked certificates}
     *
     * <p>Each trusted authority needs a list that has not expired; without one, every certificate of that authority is
     * refused. A changed file is read again and applies to new connections.
     *
     * @param lists a file with certificate revocation lists in PEM or DER format, one for each authority of
     *     {@link #withTrust(Path)}
     */
    public TlsConfig withRevoked(Path lists) {
        requireNonNull(lists, "lists");
        return change(draft -> draft.revoked = lists);
    }

    /** {@return the source of a client's identity and trusted authorities, or {@code null} if they are in files} */
    @SuppressWarnings("exports") // only for the project's own integrations
    public @Nullable Supplier<TlsManagers> managers() {
        return values.managers;
    }

    /**
     * {@return the same settings for a client whose certificates come from the Spring Boot starter} Not for applications.
     *
     * <p>The managers take the place of all files, so they cannot be combined with any. Servers do not support them.
     *
     * @param source called before each connection; other managers than before apply to the new connections
     * @hidden
     */
    @SuppressWarnings("exports") // only for the project's own integrations
    public TlsConfig withManagers(Supplier<TlsManagers> source) {
        requireNonNull(source, "source");
        return change(draft -> draft.managers = source);
    }

    private static List<String> known() {
        try {
            return List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException("This JVM has no TLS", e);
        }
    }

    /** {@return the settings, without passwords} */
    @Override
    public String toString() {
        return "certificates=" + values.certificates + " key=" + values.key + " trust=" + values.trust + " hostNames="
                + values.hostNames + " clients=" + values.clients + " protocols=" + values.protocols;
    }
}
