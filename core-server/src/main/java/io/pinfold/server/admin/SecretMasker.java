package io.pinfold.server.admin;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Keeps secrets from operators' tools: a setting whose name says that it is one is shown without its value. Stateless. */
public final class SecretMasker {
    private static final String INSTEAD = "(hidden)";
    private static final List<String> SECRET =
            List.of("password", "passwd", "secret", "token", "credential", "digest", "privatekey", "sun.java.command");

    /** The system properties of the JVM and the server. */
    private static final Pattern KNOWN_PROPERTY = Pattern.compile(
            "(java|jdk|sun|os|user|file|line|path|zookeeper|jute|pinfold)\\..*|(native|stdin|stdout|stderr)\\.encoding");

    private SecretMasker() {}

    /** {@return the value, or what stands for it} */
    public static String shown(String name, String value) {
        String plain = name.toLowerCase(Locale.ROOT);
        return SECRET.stream().anyMatch(plain::contains) ? INSTEAD : value;
    }

    /** As {@link #shown}, but also hides the system properties of applications and agents, whose secrets can have any name. */
    static String shownProperty(String name, String value) {
        return KNOWN_PROPERTY.matcher(name).matches() ? shown(name, value) : INSTEAD;
    }
}
