package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;

/** Reads {@code server.options}, the argument file with which the launchers start a server. Stateless. */
final class ServerJvm {
    private ServerJvm() {}

    static List<String> options() {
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
