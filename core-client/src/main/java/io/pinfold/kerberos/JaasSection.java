package io.pinfold.kerberos;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.URIParameter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.security.auth.Subject;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.jspecify.annotations.Nullable;

/** A section of a JAAS configuration, such as {@code Client} and {@code Server} of ZooKeeper. Immutable. */
public final class JaasSection {
    /** The system property that names the file. */
    public static final String FILE = "java.security.auth.login.config";

    private static final String USER = "user_";
    /** The JDK's parser takes a byte-order mark for a part of the first section's name. */
    private static final String MARK = "\uFEFF";

    private final String name;
    private final Configuration configuration;
    private final List<AppConfigurationEntry> modules;

    private JaasSection(String name, Configuration configuration, List<AppConfigurationEntry> modules) {
        this.name = name;
        this.configuration = configuration;
        this.modules = modules;
    }

    /**
     * Reads a section of the configuration that holds for the whole JVM.
     *
     * @param name its name
     * @return null if there is none
     * @throws IOException if the configuration cannot be read; the message is the end of a sentence
     */
    public static @Nullable JaasSection find(String name) throws IOException {
        String file = System.getProperty(FILE);
        try {
            return find(Configuration.getConfiguration(), name);
        } catch (SecurityException e) { // the file is missing or malformed
            return file == null ? null : find(file, name);
        }
    }

    /**
     * Reads a section of a file.
     *
     * @param file as the system property names it: a path or a URL, perhaps behind an equals sign
     * @param name the name of the section
     * @return null if the file has no such section
     * @throws IOException if the file cannot be read; the message is the end of a sentence
     */
    public static @Nullable JaasSection find(String file, String name) throws IOException {
        Path path = path(file);
        if (!Files.isReadable(path)) {
            throw new IOException("there is no such file, or this user cannot read it");
        }
        try {
            return find(Configuration.getInstance("JavaLoginConfig", new URIParameter(path.toUri())), name);
        } catch (GeneralSecurityException | SecurityException e) {
            String remedy = isMarked(path) ? "; line 1 has a byte-order mark, so save it as UTF-8 without one" : "";
            throw new IOException(KerberosTickets.reason(e) + remedy, e);
        }
    }

    private static Path path(String file) {
        String place = file.startsWith("=") ? file.substring(1) : file;
        return place.startsWith("file:") ? Path.of(URI.create(place)) : Path.of(place);
    }

    /** {@return whether a file begins with the byte-order mark of UTF-8 or UTF-16} */
    private static boolean isMarked(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return List.of(0xef, 0xfe, 0xff).contains(in.read());
        }
    }

    private static @Nullable JaasSection find(Configuration configuration, String name) {
        for (String key : List.of(name, MARK + name)) {
            AppConfigurationEntry[] modules = configuration.getAppConfigurationEntry(key);
            if (modules != null) {
                return new JaasSection(key, configuration, List.of(modules));
            }
        }
        return null;
    }

    /** {@return its name} */
    public String name() {
        return name.replace(MARK, "");
    }

    /** {@return who logs in with it now} Blocks: it may ask the KDC. */
    public Subject login() throws LoginException {
        LoginContext login = new LoginContext(name, null, null, configuration);
        login.login();
        return login.getSubject();
    }

    /** {@return the options of the login with Kerberos; null if there is none} */
    public @Nullable Map<String, String> kerberos() {
        return options(".Krb5LoginModule");
    }

    /** {@return the options of the login with a password; null if there is none} */
    public @Nullable Map<String, String> password() {
        return options(".DigestLoginModule");
    }

    private @Nullable Map<String, String> options(String module) {
        for (AppConfigurationEntry entry : modules) {
            if (entry.getLoginModuleName().endsWith(module)) {
                Map<String, String> options = new TreeMap<>();
                entry.getOptions().forEach((key, value) -> options.put(key, String.valueOf(value)));
                return options;
            }
        }
        return null;
    }

    /** {@return the passwords by user that a server knows} */
    public Map<String, String> users() {
        Map<String, String> users = new TreeMap<>();
        for (AppConfigurationEntry entry : modules) {
            entry.getOptions().forEach((key, value) -> {
                if (key.startsWith(USER)) {
                    users.put(key.substring(USER.length()), String.valueOf(value));
                }
            });
        }
        return users;
    }

    /** Shows no passwords. */
    @Override
    public String toString() {
        return name();
    }
}
