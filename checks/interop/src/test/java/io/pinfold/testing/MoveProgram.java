package io.pinfold.testing;

import io.pinfold.client.PinfoldClient;
import io.pinfold.move.MoveCommand;
import io.pinfold.shell.Connector;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Runs {@code pinfold move} in this process, with commands that find their server by its configuration. Stateless. */
final class MoveProgram {
    /** Who the operator is for the servers. */
    static final String LOGIN = "operator:password";

    private MoveProgram() {}

    /** The command belongs to some program. */
    @Command(name = "program")
    private static final class Program {}

    /** The command finds its servers by its configuration. */
    @Command
    private static final class Operator implements Connector {
        @Override
        public String servers() {
            throw new IllegalStateException("this command is told no servers");
        }

        @Override
        public PinfoldClient connect(String name, @Nullable String others, boolean isReadOnly) {
            PinfoldClient client = PinfoldClient.connect(others == null ? servers() : others);
            try {
                client.addAuth("digest", LOGIN.getBytes(StandardCharsets.UTF_8));
                return client;
            } catch (RuntimeException e) {
                client.close(); // otherwise it connects to a restarted server, and blocks every later takeover
                throw e;
            }
        }
    }

    /** {@return the exit code of a command below {@code move}} */
    static int run(StringWriter out, StringWriter err, String... words) {
        CommandLine program = new CommandLine(new Program());
        MoveCommand.add(program, Operator::new);
        return program.setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(Stream.concat(Stream.of("move"), Stream.of(words)).toArray(String[]::new));
    }
}
