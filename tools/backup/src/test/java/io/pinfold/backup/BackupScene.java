package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.shell.Connector;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** A running server with a data directory, and a program that has the commands of this module. */
@Timeout(120)
abstract class BackupScene {
    @TempDir
    Path directory;

    PinfoldServer server;
    PinfoldClient client;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        server = PinfoldServer.start(config());
        client = PinfoldClient.connect(server.connectString());
        client.awaitConnected(Duration.ofSeconds(60));
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    ServerConfig config() {
        return ServerConfig.standalone().withClientPort(0).withDataDir(data());
    }

    Path data() {
        return directory.resolve("data");
    }

    Path file() {
        return directory.resolve("a.backup");
    }

    static final class Options implements Connector {
        @Option(names = "--connect")
        private String servers = "";

        @Option(names = "--identity")
        private List<String> identities = List.of();

        @Option(names = "--trust")
        private @Nullable Path trust;

        @Override
        public String servers() {
            return servers;
        }

        @Override
        public List<String> identities() {
            return identities;
        }

        @Override
        public @Nullable TlsConfig tls() {
            return trust == null ? null : TlsConfig.defaults().withTrust(trust);
        }

        @Override
        public PinfoldClient connect(String name, @Nullable String others, boolean isReadOnly) {
            PinfoldClient connected = PinfoldClient.builder(others == null ? servers : others)
                    .maxRequestBytes(Integer.MAX_VALUE)
                    .build();
            connected.awaitConnected(Duration.ofSeconds(60));
            for (String identity : identities) {
                int colon = identity.indexOf(':');
                connected.addAuth(
                        identity.substring(0, colon),
                        identity.substring(colon + 1).getBytes(UTF_8));
            }
            return connected;
        }
    }

    /** What a command did. */
    record Run(int exitCode, String out, String err) {}

    Run run(String... words) {
        return run(server, words);
    }

    static Run run(PinfoldServer target, String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine program = new CommandLine(CommandLine.Model.CommandSpec.create());
        BackupCommands.add(program, Options::new);
        program.setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .setExecutionExceptionHandler((e, line, parsed) -> {
                    line.getErr().println(e.getMessage());
                    return 1;
                });
        boolean isConnected = words[0].equals("restore") || words[0].equals("undo");
        Stream<String> connection = isConnected ? Stream.of("--connect", target.connectString()) : Stream.empty();
        int exitCode =
                program.execute(Stream.concat(Stream.of(words), connection).toArray(String[]::new));
        return new Run(exitCode, out.toString(), err.toString());
    }

    Run backup(String... more) {
        String[] words = {"backup", file().toString(), "--data", data().toString()};
        return run(Stream.concat(Stream.of(words), Stream.of(more)).toArray(String[]::new));
    }

    void deleteAll(String path) {
        for (String name : client.children(path)) {
            deleteAll(ZnodePath.child(path, name));
        }
        client.delete(path);
    }
}
