package io.pinfold.server;

import io.pinfold.internal.text.OperatorFile;
import io.pinfold.server.config.ZooKeeperKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entries of a {@code zoo.cfg} and of the dynamic configuration that it names. It is a Java properties file, except that quotes around
 * a value and a comment after it are dropped, and that a single backslash in a path counts. Confined to the thread that loads.
 */
final class ConfigFile {
    /** What a key begins with as a system property. */
    static final String PROPERTY_PREFIX = "zookeeper.";

    static final String DYNAMIC = "dynamicConfigFile";
    private static final String QUOTES = "\"'`\u2018\u2019\u201a\u201c\u201d\u201e";
    private static final Logger LOG = LoggerFactory.getLogger(ConfigFile.class);
    private static final Pattern QUOTED =
            Pattern.compile("[" + QUOTES + "]([^" + QUOTES + "]*)[" + QUOTES + "](\\s+#.*)?");
    private static final Pattern COMMENT = Pattern.compile("(^|\\s+)#.*");
    /** No-break spaces and invisible characters come along when text is copied from a web page. */
    private static final Pattern BLANKS = Pattern.compile("^[\\s\\p{Z}\\p{Cf}]+|[\\s\\p{Z}\\p{Cf}]+$");

    private static final Pattern KEY = Pattern.compile("[^=:\\s]+");
    private static final Pattern ENTRY = Pattern.compile("\\s*[a-z][\\w.]{3,}\\s*=.*");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(u[0-9a-fA-F]{4}|.)", Pattern.DOTALL);

    private final Path file;
    private final Map<String, String> entries = new TreeMap<>();
    /** By key the file and the line. */
    private final Map<String, String> places = new HashMap<>();
    /** The values as ZooKeeper and earlier versions read them: as Latin-1, with quotes and comments. */
    private final Map<String, String> literals = new HashMap<>();

    private @Nullable Path dynamicFile;

    private ConfigFile(Path file) {
        this.file = file;
        parse();
    }

    /** {@return a file, and the dynamic configuration that it names} */
    static ConfigFile load(Path path) {
        ConfigFile file = new ConfigFile(path);
        String dynamic = file.entries.remove(DYNAMIC);
        if (dynamic != null) {
            file.include(new ConfigFile(file.located(() -> existing(dynamic))));
        }
        return file;
    }

    private void include(ConfigFile dynamic) {
        dynamicFile = dynamic.file;
        entries.forEach((key, value) -> {
            if (key.startsWith("server.")) {
                dynamicFile = null;
                if (!value.equals(dynamic.entries.get(key))) {
                    throw new ConfigException(places.get(key) + ": " + key + " is in the same file as " + DYNAMIC
                            + ", which names other members; keep one of them");
                }
            }
        });
        literals.putAll(dynamic.literals);
        entries.putAll(dynamic.entries);
        places.putAll(dynamic.places);
    }

    /**
     * Adds the system properties that ZooKeeper reads, as if the file had them; what it has already wins.
     *
     * @return why others have no effect, by property
     */
    Map<String, String> add(Properties system) {
        Map<String, String> unused = new TreeMap<>();
        for (String name : new TreeSet<>(system.stringPropertyNames())) {
            if (name.startsWith("pinfold.") && UnsupportedKeys.isProtection(name) && !entries.containsKey(name)) {
                throw new ConfigException("-D" + name + " has no effect; write -D" + PROPERTY_PREFIX + name);
            }
            Setting<?> bare = Setting.of(name);
            if (!name.startsWith(PROPERTY_PREFIX) && (bare == null || bare.source != Setting.Source.BARE)) {
                if (name.startsWith("pinfold.") && bare != null) {
                    unused.put(
                            "-D" + name, "it lacks the prefix of system properties; write -D" + PROPERTY_PREFIX + name);
                }
                continue;
            }
            String key = bare == null ? name.substring(PROPERTY_PREFIX.length()) : name;
            String problem = problemAsProperty(key);
            if (problem.isEmpty()) {
                entries.put(key, meant(key, system.getProperty(name)));
                literals.put(key, system.getProperty(name));
                places.put(key, "-D" + name);
            } else {
                unused.put("-D" + name, problem);
            }
        }
        return unused;
    }

    /** {@return why a key has no effect as a system property; empty if it has one} */
    private String problemAsProperty(String key) {
        Setting<?> setting = Setting.of(key);
        if (entries.containsKey(key)) {
            return "the file has " + key;
        }
        if (key.startsWith("server.") || setting != null && setting.source == Setting.Source.FILE) {
            return "set " + key + " in the configuration file";
        }
        boolean isKnown = setting != null
                || key.startsWith("superUser.")
                || key.startsWith("pinfold.ssl.")
                || ZooKeeperKeys.of(key) != null;
        return isKnown ? "" : "this server has no such setting";
    }

    private static Path existing(String name) {
        Path path = ConfigValues.file(DYNAMIC, name);
        if (!Files.exists(path)) {
            throw ConfigException.of(DYNAMIC, "=" + name + ": there is no such file");
        }
        return path;
    }

    /** {@return the values by key} */
    Map<String, String> entries() {
        return new TreeMap<>(entries);
    }

    /** {@return the entries as {@code key=value} lines, with each value as a function shows it} */
    String text(BinaryOperator<String> shown) {
        return entries.entrySet().stream()
                .map(entry -> entry.getKey() + "="
                        + shown.apply(entry.getKey(), entry.getValue()).replaceAll("\\R", " ") + "\n")
                .collect(Collectors.joining());
    }

    /** Runs a step, and adds to its error where the key of that error is. */
    <T> T located(Supplier<T> step) {
        try {
            return step.get();
        } catch (ConfigException e) {
            String place = places.getOrDefault(e.key(), file.toString());
            throw new ConfigException(e.key(), place + ": " + e.getMessage(), e);
        }
    }

    /** {@return the dynamic configuration; null if there is none, or this file repeats its lines, so that it must not change} */
    @Nullable
    Path dynamicFile() {
        return dynamicFile;
    }

    /** {@return a value as ZooKeeper sees it; empty if it misses the line} If it cannot read the file at all, this is the plain value. */
    String literal(String key) {
        return literals.getOrDefault(key, literals.containsKey("dataDir") ? "" : entries.getOrDefault(key, ""));
    }

    private void readLiterals() {
        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in);
        } catch (IOException | IllegalArgumentException e) {
            return; // ZooKeeper cannot read it either
        }
        properties.forEach(
                (key, value) -> literals.put(key.toString(), value.toString().trim()));
    }

    private void parse() {
        List<String> lines = read();
        readLiterals();
        for (int i = 0; i < lines.size(); i++) {
            String place = file + ", line " + (i + 1);
            String line = trim(lines.get(i));
            if (line.isEmpty() || line.startsWith("#") || line.startsWith("!")) {
                continue;
            }
            while (continues(line) && i + 1 < lines.size()) {
                String next = lines.get(++i);
                if (ENTRY.matcher(next).matches()) {
                    throw new ConfigException(place + ": the backslash at the end joins the next line to this one;"
                            + " remove it, or write two");
                }
                line = line + "\n" + next;
            }
            add(place, line);
        }
    }

    private List<String> read() {
        try {
            return OperatorFile.lines(file);
        } catch (IOException e) {
            throw new ConfigException(file + ": " + e.getMessage(), e);
        }
    }

    private static boolean continues(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }

    private void add(String place, String line) {
        Matcher start = KEY.matcher(line);
        boolean path = start.lookingAt() && Setting.kindOf(start.group()) == Setting.Kind.PATH;
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(path ? withBackslashes(line) : line));
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(
                    place + ": the value of " + (start.lookingAt() ? start.group() : "this line") // may be a password
                            + " has a \\u that is not followed by four hexadecimal"
                            + " digits; write two backslashes for one",
                    e);
        }
        properties.forEach((name, text) -> {
            String key = trim(name.toString());
            String value = meant(key, text.toString());
            String former = entries.put(key, value);
            if (former != null && !former.equals(value) && key.startsWith("server.")) {
                LOG.warn(
                        "member-configured-twice key={} used={} ignored={} reason=the last line counts; give each member its own"
                                + " number",
                        key,
                        place,
                        places.get(key));
            }
            places.put(key, place);
        });
    }

    /** Properties drop a single backslash, and people who write {@code C:\zookeeper\temp} do not mean that. */
    private static String withBackslashes(String line) {
        return ESCAPE.matcher(line).replaceAll(escape -> {
            String escaped = escape.group(1);
            boolean single = escaped.length() == 1 && Character.isLetterOrDigit(escaped.charAt(0));
            return Matcher.quoteReplacement(single ? "\\\\" + escaped : escape.group());
        });
    }

    static String meant(String key, String text) {
        if (Setting.kindOf(key) == Setting.Kind.SECRET) {
            return text.trim(); // may have any character
        }
        String value = trim(text);
        Matcher quoted = QUOTED.matcher(value);
        if (quoted.matches()) {
            return trim(quoted.group(1));
        }
        return Setting.kindOf(key) == Setting.Kind.USER_NAME
                ? value
                : COMMENT.matcher(value).replaceFirst("");
    }

    private static String trim(String text) {
        return BLANKS.matcher(text).replaceAll("");
    }
}
