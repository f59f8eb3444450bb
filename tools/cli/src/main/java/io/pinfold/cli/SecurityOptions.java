package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.client.ClientBuilder;
import io.pinfold.client.PinfoldClient;
import io.pinfold.internal.text.OperatorFile;
import io.pinfold.kerberos.JaasSection;
import io.pinfold.server.ConfigException;
import io.pinfold.shell.Arguments;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whom a command believes, and who it is. Secrets are in files that others cannot read, never among the arguments, which everybody
 * on the machine sees. Each option has a variable of the environment, which commands that this one starts inherit. Confined to the
 * thread that runs the command.
 */
final class SecurityOptions {
    private static final String AUTH = "PINFOLD_AUTH";
    private static final String AUTH_FILE = "PINFOLD_AUTH_FILE";
    private static final String TRUST = "PINFOLD_TLS_TRUST";
    private static final String CERTIFICATE = "PINFOLD_TLS_CERT";
    private static final String KEY = "PINFOLD_TLS_KEY";
    private static final String KEY_PASSWORD = "PINFOLD_TLS_KEY_PASSWORD_FILE";
    private static final Set<PosixFilePermission> READ_BY_OTHERS =
            Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ);

    private final Supplier<String> trust;
    private final Supplier<String> certificate;
    private final Supplier<String> key;
    private final Supplier<String> keyPassword;
    private final Supplier<String> authFile;

    SecurityOptions(Arguments arguments) {
        trust = file(
                arguments,
                TRUST,
                "Use TLS, and trust the certificate authorities in this PEM file or passwordless key store. Without --tls-cert, the server must accept clients that have no certificate. Also $PINFOLD_TLS_TRUST.",
                "--tls-trust");
        certificate = file(
                arguments,
                CERTIFICATE,
                "Use TLS with this client certificate: PEM or a key store. Also $PINFOLD_TLS_CERT.",
                "--tls-cert");
        key = file(
                arguments,
                KEY,
                "Private key of the certificate; default: the file of --tls-cert. Also $PINFOLD_TLS_KEY.",
                "--tls-key");
        keyPassword = file(
                arguments,
                KEY_PASSWORD,
                "File with the password of the key or key store. Also $PINFOLD_TLS_KEY_PASSWORD_FILE.",
                "--tls-key-password-file");
        authFile = file(
                arguments,
                AUTH_FILE,
                "Identities, such as digest:user:password, one per line in a file that only its owner can read. Also $PINFOLD_AUTH_FILE, or $PINFOLD_AUTH with one identity.",
                "--auth-file");
    }

    private static Supplier<String> file(Arguments arguments, String variable, String description, String name) {
        return arguments.add(Arguments.option("FILE", description, name).defaultValue("${env:" + variable + ":-}"));
    }

    /** Tells a client about TLS and how to log in, if anything is said about that. */
    void prepare(ClientBuilder client) {
        if (hasLogin()) {
            client.sasl();
        }
        TlsConfig tls = tls();
        if (tls != null) {
            client.tls(tls);
        }
    }

    /** {@return whether the JAAS configuration has a login for clients, as ZooKeeper's commands find it} A file may be for servers alone. */
    private static boolean hasLogin() {
        if (System.getProperty(JaasSection.FILE) == null
                || !Boolean.parseBoolean(System.getProperty("zookeeper.sasl.client", "true"))) {
            return false;
        }
        try {
            return System.getProperty("zookeeper.sasl.clientconfig") != null || JaasSection.find("Client") != null;
        } catch (IOException e) {
            throw new ConfigException("-D" + JaasSection.FILE + ": " + e.getMessage(), e);
        }
    }

    /** {@return what is said about TLS; null for nothing} */
    @Nullable
    TlsConfig tls() {
        if (trust.get().isEmpty() && certificate.get().isEmpty()) {
            if (!key.get().isEmpty() || !keyPassword.get().isEmpty()) {
                throw new ConfigException("--tls-key requires --tls-cert");
            }
            return null;
        }
        TlsConfig tls = TlsConfig.defaults();
        if (!trust.get().isEmpty()) {
            tls = tls.withTrust(readable("--tls-trust", trust.get()));
        }
        if (!certificate.get().isEmpty()) {
            Path shown = readable("--tls-cert", certificate.get());
            tls = tls.withIdentity(
                    shown,
                    key.get().isEmpty() ? shown : readable("--tls-key", key.get()),
                    keyPassword.get().isEmpty() ? "" : firstLine("--tls-key-password-file", keyPassword.get()));
        }
        return tls;
    }

    /** Has a client take on the identities, if there are any. */
    void identify(PinfoldClient client) {
        for (String identity : identities()) {
            int colon = identity.indexOf(':');
            client.addAuth(
                    identity.substring(0, colon), identity.substring(colon + 1).getBytes(UTF_8));
        }
    }

    /** {@return the identities, as {@code SCHEME:CREDENTIALS}} */
    List<String> identities() {
        List<String> identities = new ArrayList<>();
        String inherited = System.getenv(AUTH);
        if (inherited != null && !inherited.isEmpty()) {
            identities.add(checked(AUTH, inherited));
        }
        if (!authFile.get().isEmpty()) {
            for (String line : secret("--auth-file", authFile.get())) {
                if (!line.isBlank()) {
                    identities.add(checked(authFile.get(), line.strip()));
                }
            }
        }
        return identities;
    }

    private static String checked(String source, String identity) {
        if (identity.indexOf(':') < 1) {
            throw new ConfigException(source + " is not in the form SCHEME:CREDENTIALS, such as digest:user:password");
        }
        if (identity.startsWith("digest:") && !identity.matches("(?s)digest:[^:]+:.*")) {
            throw new ConfigException(source + " has a password without a user; write digest:user:password");
        }
        return identity;
    }

    /** {@return what commands that this one starts need to talk to the same servers as the same somebody} */
    Map<String, String> environment() {
        Map<String, String> environment = new LinkedHashMap<>();
        put(environment, TRUST, trust.get());
        put(environment, CERTIFICATE, certificate.get());
        put(environment, KEY, key.get());
        put(environment, KEY_PASSWORD, keyPassword.get());
        put(environment, AUTH_FILE, authFile.get());
        return environment;
    }

    private static void put(Map<String, String> environment, String name, String file) {
        if (!file.isEmpty()) {
            environment.put(name, Path.of(file).toAbsolutePath().toString());
        }
    }

    private static Path readable(String option, String name) {
        Path file = Path.of(name);
        if (!Files.isReadable(file)) {
            throw new ConfigException(option + ": " + file + " cannot be read");
        }
        try {
            if (Files.isRegularFile(file)) { // A pipe can be read only once.
                OperatorFile.bytes(file); // The client would refuse a huge file only after its connect timeout.
            }
        } catch (IOException e) {
            throw new ConfigException(option + ": " + e.getMessage());
        }
        return file;
    }

    private static String firstLine(String option, String name) {
        List<String> lines = secret(option, name);
        return lines.isEmpty() ? "" : lines.get(0);
    }

    private static List<String> secret(String option, String name) {
        Path file = readable(option, name);
        try {
            Set<PosixFilePermission> readers = permissions(file);
            if (readers != null && readers.stream().anyMatch(READ_BY_OTHERS::contains)) {
                throw new ConfigException(option + ": others can read " + file + "; chmod 600 " + file);
            }
            return OperatorFile.lines(file);
        } catch (IOException e) {
            throw new ConfigException(option + ": " + file + " cannot be read: " + e.getMessage());
        }
    }

    private static @Nullable Set<PosixFilePermission> permissions(Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        return view == null ? null : view.readAttributes().permissions();
    }
}
