package io.pinfold.server;

import io.pinfold.server.admin.FourLetterWords;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads values of a {@code zoo.cfg}; each message begins with the key. Stateless. */
final class ConfigValues {
    /** Not {@link InetAddress#getLoopbackAddress}, which may be ::1, where clients of 127.0.0.1 find nobody. */
    static final InetAddress LOOPBACK = new InetSocketAddress("127.0.0.1", 0).getAddress();

    private static final Pattern VARIABLE = Pattern.compile("^~|\\$\\{?(\\w+)}?");
    /** What a shell, a template, an editor or another system leaves in a path. */
    private static final Pattern ODD = Pattern.compile(
            "^(~|=|file:|[A-Za-z]:)|[$%\"'`\u2018\u2019\u201a\u201c\u201d\u201e<>{}*?|;#\\\\\\p{Cntrl}\uFFFD]");

    private static final boolean WINDOWS = File.separatorChar == '\\';

    private ConfigValues() {}

    static int number(String key, String value, int min, int max) {
        String allowed = "; expected " + min + (max == Integer.MAX_VALUE ? " or more" : " to " + max);
        try {
            long number = Long.decode(value.replaceFirst("^0+(?=[0-9])", "")); // 0x… is hexadecimal, 010 is ten
            if (number >= min && number <= max) {
                return (int) number;
            }
        } catch (NumberFormatException e) {
            throw ConfigException.of(key, "=" + value + " is not an integer" + allowed, e);
        }
        throw ConfigException.of(key, "=" + value + " is out of range" + allowed);
    }

    /** {@return a choice; ZooKeeper has it as true and false for some keys and as yes and no for others, and templates capitalise it} */
    static boolean flag(String key, String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "yes" -> true;
            case "false", "no" -> false;
            default -> throw ConfigException.of(key, "=" + value + " is not valid; expected true or false");
        };
    }

    static AuditLevel audit(String key, String value) {
        return flag(key, value) ? AuditLevel.ALL : AuditLevel.NONE;
    }

    static ConsoleMode console(String key, String value) {
        if (!Set.of("off", "read", "write").contains(value)) {
            throw ConfigException.of(key, "=" + value + " is not valid; expected off, read or write");
        }
        return ConsoleMode.valueOf(value.toUpperCase(Locale.ROOT));
    }

    /** {@return what stands between commas} */
    static List<String> list(String key, String value) {
        return Stream.of(value.split(","))
                .map(String::strip)
                .filter(word -> !word.isEmpty())
                .toList();
    }

    static List<String> subtrees(String key, String value) {
        List<String> paths = list(key, value);
        for (String path : paths) {
            if (!path.matches("/|(/[^/*]+)+")) {
                throw ConfigException.of(
                        key,
                        " has " + path + ", which is not a valid path;"
                                + " expected a comma-separated list of subtrees, such as /jobs");
            }
        }
        return paths;
    }

    static Set<String> fourLetterWords(String key, String value) {
        Set<String> words = new TreeSet<>();
        for (String word : value.toLowerCase(Locale.ROOT).split("[\\s,;\"']+")) {
            if (word.equals("*")) {
                FourLetterWords.known().forEach(words::add);
            } else if (!word.isEmpty()) {
                words.add(word);
            }
        }
        return Set.copyOf(words);
    }

    static InetAddress address(String key, String value) {
        try {
            if (!value.isEmpty()) { // which would be taken for the loopback address
                return InetAddress.getByName(value);
            }
        } catch (UnknownHostException e) {
            throw ConfigException.of(
                    key, "=" + value + " cannot be resolved; expected a local host name or IP address", e);
        }
        throw ConfigException.of(key, " is empty; expected a local host name or IP address");
    }

    static Path directory(String key, String value) {
        Path path = file(key, value);
        if (value.isEmpty() || Files.exists(path) && !Files.isDirectory(path)) {
            throw ConfigException.of(key, "=" + value + " is not a directory; expected a directory or a new path");
        }
        return path;
    }

    /** {@return a path as it stands; one that does not exist must not look as if something else was meant} */
    static Path file(String key, String value) {
        Path path;
        try {
            path = Path.of(value);
        } catch (InvalidPathException e) {
            throw ConfigException.of(
                    key,
                    "=" + value + " is not a valid path on this machine (" + e.getReason()
                            + "); if it contains non-ASCII characters, start the server with LANG=C.UTF-8",
                    e);
        }
        if (ODD.matcher(WINDOWS ? value.replaceFirst("^[A-Za-z]:", "").replace('\\', '/') : value)
                        .find()
                && !Files.exists(path)) {
            throw ConfigException.of(
                    key,
                    "=" + value + " does not exist, and " + advice(value)
                            + "; if the name is correct, create it first");
        }
        return path;
    }

    private static String advice(String value) {
        if (value.matches("[A-Za-z]:.*|.*\\\\.*")) {
            return "looks like a Windows path: use a local path with forward slashes";
        }
        String written = VARIABLE.matcher(value).replaceAll(variable -> {
            String known = variable.group(1) == null
                    ? System.getProperty("user.home")
                    : System.getenv().getOrDefault(variable.group(1), variable.group());
            return Matcher.quoteReplacement(known);
        });
        return written.equals(value)
                ? "contains characters that are unusual in a path: write only the path"
                : "~ and variables are not expanded: write the full path, such as " + written;
    }

    /** {@return a number of bytes, which must be at least 1 MiB} */
    static long bytes(String key, String text) {
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) < 1 << 20) {
            throw ConfigException.of(key, "=" + text + " is not valid; expected a number of bytes, at least 1048576");
        }
        return Long.parseLong(text);
    }
}
