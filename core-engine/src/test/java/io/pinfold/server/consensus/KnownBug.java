package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A bug that edits of the sources bring back. The file {@code known-bugs.txt} lists them, and describes its format.
 *
 * @param hasScript whether it only causes a delay, which the script with its name has to notice
 */
record KnownBug(String name, boolean hasScript, List<String> edits) {
    private static final Path FILE = Path.of("src/test/resources/io/pinfold/server/consensus/known-bugs.txt");
    private static final Pattern EDIT = Pattern.compile(" +(\\w+): (.+?) ==>(.*)");
    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

    static List<KnownBug> all() {
        List<KnownBug> bugs = new ArrayList<>();
        for (String line : read(FILE).lines().toList()) {
            if (line.startsWith(" ")) {
                bugs.get(bugs.size() - 1).edits.add(line);
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                List<String> words = Script.words(line);
                bugs.add(new KnownBug(words.get(0), words.contains("(script)"), new ArrayList<>()));
            }
        }
        return bugs;
    }

    /** {@return the edited sources, by file name} */
    Map<String, String> sources() {
        Map<String, String> sources = new TreeMap<>();
        for (String edit : edits) {
            Matcher parts = EDIT.matcher(edit);
            assertTrue(parts.matches(), () -> name + " has a malformed edit: " + edit);
            String file = parts.group(1) + ".java";
            String source = sources.computeIfAbsent(file, absent -> read(ReplicaBuilds.SOURCES.resolve(file)));
            Matcher place = ignoringSpace(parts.group(2)).matcher(source);
            assertTrue(place.find(), () -> name + " does not match " + file + " any more: " + edit);
            sources.put(file, place.replaceAll(parts.group(3)));
        }
        return sources;
    }

    private static Pattern ignoringSpace(String code) {
        return Pattern.compile(TOKEN.matcher(code)
                .results()
                .map(MatchResult::group)
                .map(Pattern::quote)
                .collect(Collectors.joining("\\s*")));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
