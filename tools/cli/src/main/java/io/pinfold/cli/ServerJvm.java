package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The JVM options with which both launchers start a server. Stateless. */
final class ServerJvm {
    private ServerJvm() {}

    static List<String> options() {
        return options(Runtime.version().feature());
    }

    static List<String> options(int javaRelease) {
        String markingThreshold = javaRelease >= 27 ? "-XX:G1IHOP=70" : "-XX:InitiatingHeapOccupancyPercent=70";
        return Stream.concat(fileOptions().stream(), Stream.of(markingThreshold))
                .toList();
    }

    /** {@return the options in the argument file {@code server.options}, which suit every Java release} */
    static List<String> fileOptions() {
        try (InputStream in = Objects.requireNonNull(ServerJvm.class.getResourceAsStream("server.options"))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("-"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
