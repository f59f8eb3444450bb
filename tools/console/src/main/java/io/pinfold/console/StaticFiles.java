package io.pinfold.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The files that the pages consist of. Immutable. */
final class StaticFiles {
    private static final List<String> NAMES = List.of(
            "index.html",
            "style.css",
            "app.js",
            "changes.js",
            "overview.js",
            "past.js",
            "ensemble.js",
            "queues.js",
            "sessions.js",
            "tree.js",
            "icon.svg",
            "deletion.js",
            "jobs.js",
            "dom.js",
            "frame.js",
            "lines.js",
            "locks.js",
            "page.js",
            "znode.js");

    private final Map<String, byte[]> files =
            NAMES.stream().collect(Collectors.toUnmodifiableMap(Function.identity(), StaticFiles::read));

    private static byte[] read(String name) {
        try (InputStream in = StaticFiles.class.getResourceAsStream("web/" + name)) {
            if (in == null) {
                throw new IllegalStateException("the jar lacks web/" + name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("the jar cannot be read", e);
        }
    }

    byte @Nullable [] get(String name) {
        return files.get(name);
    }

    static String type(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "html" -> "text/html; charset=utf-8";
            case "css" -> "text/css; charset=utf-8";
            case "svg" -> "image/svg+xml";
            default -> "text/javascript; charset=utf-8";
        };
    }
}
