package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.backup.BackupCommands;
import io.pinfold.client.PinfoldClient;
import io.pinfold.shell.Connector;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** A run of {@code pinfold restore}, with the text of its failure; that is empty after a success. */
record RestoreRun(String error) {
    /** Instead of a file, {@code --auth-file} takes the digest identity itself. */
    static final class Servers implements Connector {
        @Option(names = "--connect")
        private String servers = "";

        @Option(names = "--auth-file")
        private String identity = "";

        @Override
        public String servers() {
            return servers;
        }

        @Override
        public PinfoldClient connect(String name, @Nullable String others, boolean isReadOnly) {
            PinfoldClient connected = PinfoldClient.connect(servers);
            connected.awaitConnected(Duration.ofMinutes(1));
            if (!identity.isEmpty()) {
                connected.addAuth("digest", identity.getBytes(UTF_8));
            }
            return connected;
        }
    }

    /** Runs a command line that begins with {@code pinfold restore FILE}, whose file is in a directory. */
    static RestoreRun of(String command, Path directory) {
        String[] words = command.split(" ", -1);
        assertEquals("pinfold restore", words[0] + " " + words[1]);
        Path file = directory.resolve(words[2]);
        LoginTest.eventually(() -> Files.exists(file));
        words[2] = file.toString();
        StringWriter error = new StringWriter();
        CommandLine program = new CommandLine(CommandLine.Model.CommandSpec.create());
        BackupCommands.add(program, Servers::new);
        int exitCode = program.setErr(new PrintWriter(error, true)).execute(Arrays.copyOfRange(words, 1, words.length));
        return new RestoreRun(exitCode == 0 ? "" : "exit code " + exitCode + ": " + error);
    }
}
