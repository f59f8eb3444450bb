package io.pinfold.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files that a release has written, unpacked, and current servers that run on them. See {@code samples/README.md}. */
final class StoredSample implements AutoCloseable {
    private static final Path ARCHIVES = Path.of("samples");
    private static final String SUFFIX = ".tar.gz";
    private static final Pattern PORT = Pattern.compile("\\b218\\d\\d\\b");
    private static final Pattern FILE = Pattern.compile("(?m)^(data\\w*Dir|\\S+\\.location)=");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path directory;
    private final List<PinfoldServer> servers = new ArrayList<>();

    StoredSample(String release, Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        String archive = ARCHIVES.resolve(release + SUFFIX).toString();
        Process tar = new ProcessBuilder("tar", "-xzf", archive, "-C", directory.toString()).start();
        assertEquals(0, tar.waitFor(), archive);
    }

    static List<String> releases() throws IOException {
        return names(ARCHIVES).stream()
                .filter(name -> name.endsWith(SUFFIX))
                .map(name -> name.replace(SUFFIX, ""))
                .toList();
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** {@return a client of all members, which run with their stored configuration on free ports} */
    PinfoldClient start() throws IOException, InterruptedException {
        Map<String, String> ports = new HashMap<>();
        for (String name : names(directory)) {
            if (name.endsWith(".cfg")) {
                String text = PORT.matcher(Files.readString(file(name)))
                        .replaceAll(
                                port -> ports.computeIfAbsent(port.group(), stored -> "" + ServerProcess.freePort()));
                Files.writeString(
                        file(name), FILE.matcher(text).replaceAll("$0" + Matcher.quoteReplacement(directory + "/")));
                servers.add(PinfoldServer.start(ServerConfig.load(file(name))));
            }
        }
        for (PinfoldServer server : servers) {
            assertTrue(server.awaitReady(TIMEOUT), server::notReadyReason);
        }
        return connect(servers.get(0));
    }

    static PinfoldClient connect(PinfoldServer server) {
        return PinfoldClient.builder(server.connectString())
                .sessionTimeout(TIMEOUT)
                .operationTimeout(TIMEOUT)
                .build();
    }

    List<PinfoldServer> servers() {
        return servers;
    }

    @Override
    public void close() {
        servers.forEach(PinfoldServer::close);
    }
}
