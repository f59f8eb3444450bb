package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.console.diagnosis.RecipeLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The keys that one {@code pinfold publish --prune} has published, as the znode {@link #KEY} below its root stores them.
 *
 * <p>The data is UTF-8 text, whose first line names the format and its number. Each source follows as a line with a slash and its name, and
 * then a line for each of its keys. A key can neither begin with a slash nor contain a line break.
 *
 * @param sources the files in their order, and then the command line if it has settings
 */
record PublishedKeys(List<Source> sources) {
    /** No release of {@code ConfigTree} reads the directory for markers, so applications do not see this znode. */
    static final String KEY = RecipeLayout.CONFIG_MARKERS + "/published";

    static final PublishedKeys NONE = new PublishedKeys(List.of());

    private static final String FORMAT = "published-keys 1";

    /**
     * A file or the command line.
     *
     * @param name the file's name without its directory, which may differ in each run of a pipeline; empty for the command line
     * @param keys its keys, including those whose values a later source has overridden
     */
    record Source(String name, List<String> keys) {
        boolean isFile() {
            return !name.isEmpty();
        }
    }

    /** {@return the list in a znode; empty if its data has another format} */
    static Optional<PublishedKeys> parse(byte @Nullable [] data) {
        List<String> lines =
                new String(data == null ? new byte[0] : data, UTF_8).lines().toList();
        if (lines.size() < 2
                || !lines.getFirst().equals(FORMAT)
                || !lines.get(1).startsWith("/")) {
            return Optional.empty();
        }
        List<Source> sources = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            if (line.startsWith("/")) {
                sources.add(new Source(line.substring(1), new ArrayList<>()));
            } else {
                sources.getLast().keys().add(line);
            }
        }
        return Optional.of(new PublishedKeys(sources));
    }

    byte[] toBytes() {
        StringBuilder text = new StringBuilder(FORMAT).append('\n');
        for (Source source : sources) {
            text.append('/').append(source.name()).append('\n');
            source.keys().forEach(key -> text.append(key).append('\n'));
        }
        return text.toString().getBytes(UTF_8);
    }

    Set<String> keys() {
        return sources.stream().flatMap(source -> source.keys().stream()).collect(Collectors.toSet());
    }
}
