package io.pinfold.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.shell.Connector;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Timeout(180)
class BenchCommandTest {
    /** The command belongs to some program. */
    @Command(name = "program")
    private static final class Program {}

    /** The options of a connection; here there are none. */
    @Command
    private record ToServer(String servers) implements Connector {
        @Override
        public PinfoldClient connect(String name, @Nullable String others, boolean isReadOnly) {
            return PinfoldClient.connect(servers);
        }
    }

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private PinfoldServer server;

    @BeforeEach
    void start() throws Exception {
        server = PinfoldServer.start(ServerConfig.standalone());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private int run(String... args) {
        CommandLine program = new CommandLine(new Program());
        BenchCommand.add(program, () -> new ToServer(server.connectString()));
        return program.setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(args);
    }

    @Test
    @Tag("slow")
    void everyWorkloadIsMeasuredAndLeavesNothingBehind() {
        int exitCode =
                run("bench", "--duration", "100ms", "--warmup", "50ms", "--clients", "2", "--depth", "3", "--json");

        assertEquals(0, exitCode, err::toString);
        List<String> rows = out.toString().lines().toList();
        assertEquals(Workload.values().length, rows.size(), out::toString);
        for (String row : rows) {
            assertTrue(row.endsWith("\"failed\":0}"), row);
            assertTrue(!row.contains("\"maxMicros\":0,"), row);
        }
        try (PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            assertEquals(List.of("zookeeper"), client.children("/"));
        }
    }

    @Test
    void znodesOfOthersAreNotUsed() {
        try (PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/mine", new byte[0]);

            assertEquals(1, run("bench", "--path", "/mine", "--duration", "1ms", "read"));

            assertTrue(client.exists("/mine").isPresent());
        }
    }
}
