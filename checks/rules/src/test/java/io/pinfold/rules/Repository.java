package io.pinfold.rules;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/** The files that the rules check. */
final class Repository {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private Repository() {}

    /** {@return the main and test sources of all modules} */
    static List<Path> javaSources() {
        List<Path> sources = new ArrayList<>();
        for (String parent : List.of("", "checks", "integrations", "samples", "tools")) {
            for (Path module : walk(ROOT.resolve(parent), 1)) {
                if (Files.isDirectory(module.resolve("src"))) {
                    sources.addAll(walk(module.resolve("src"), Integer.MAX_VALUE));
                }
            }
        }
        return sources.stream()
                .filter(file -> file.toString().endsWith(".java"))
                .distinct()
                .toList();
    }

    /** {@return the files that are older than the static checks, relative to the root} */
    static List<String> uncheckedSources() throws IOException {
        Properties file = new Properties();
        file.load(new StringReader(read(ROOT.resolve(".mvn/unchecked-sources.properties"))));
        return List.of(file.getProperty("unchecked.sources").split("\\|", -1));
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> walk(Path directory, int depth) {
        try (Stream<Path> files = Files.walk(directory, depth)) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
