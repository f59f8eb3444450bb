package io.pinfold.testing;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.move.MoveCommand;
import io.pinfold.shell.Connector;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** A released ensemble is followed while clients write. */
@Timeout(120)
@Tag("long")
class MoveCheckTest {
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

    private int check(ApacheZooKeeper server, String... options) {
        CommandLine program = new CommandLine(new Program());
        MoveCommand.add(program, () -> new ToServer(server.connectString()));
        String[] args =
                Stream.concat(Stream.of("move", "check"), Stream.of(options)).toArray(String[]::new);
        return program.setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(args);
    }

    @Test
    void copyStaysIdenticalWhileClientsWrite() throws Exception {
        try (ApacheZooKeeper server = ApacheZooKeeper.builder()
                        .leading()
                        .setting("extendedTypesEnabled", "true")
                        .start();
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/before", new byte[] {1}, CreateOptions.PERSISTENT.withAcl(Acl.READ_ONLY));
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Void> writes =
                    CompletableFuture.runAsync(() -> write(client, "/written-", isOver), NEW_THREAD);

            int exitCode = check(server, "--duration", "3s");
            isOver.set(true);
            writes.join();

            assertEquals(0, exitCode, () -> out + "" + err);
            String text = out.toString();
            assertTrue(text.matches("(?s).*identical  after each of [1-9][0-9,]* changes\n.*"), text);
            assertFalse(text.contains("different"), text);
        }
    }

    @Test
    void checkGoesOnWhenTheLeaderRestarts() throws Exception {
        try (ApacheZooKeeper server = ApacheZooKeeper.builder().leading().start();
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            CompletableFuture<Integer> check =
                    CompletableFuture.supplyAsync(() -> check(server, "--duration", "8s"), NEW_THREAD);
            await().atMost(Duration.ofMinutes(1)).until(() -> out.toString().contains("following"));

            server.kill();
            server.restart();
            await().atMost(Duration.ofMinutes(1)).until(() -> err.toString().contains("a new snapshot"));
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                client.create("/after-", new byte[0], CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL));
                return check.isDone();
            });

            assertEquals(0, check.join(), () -> out + "" + err);
            assertTrue(out.toString().contains("identical  after each of"), out::toString);
        }
    }

    /** All kinds of changes: those that fail are sent to observers, too. */
    static void write(PinfoldClient client, String prefix, AtomicBoolean isOver) {
        for (int i = 0; !isOver.get(); i++) {
            String path = prefix + i;
            client.create(path, new byte[i % 100]);
            client.create(path + "/mine", new byte[0], CreateOptions.EPHEMERAL);
            client.create(path + "/n-", new byte[0], CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL));
            client.multi(List.of(Op.set(path, new byte[] {2}, -1), Op.delete(path + "/mine", -1)));
            client.setAcl(path, Acl.READ_ONLY, -1);
            client.create(
                    prefix + "late-" + i,
                    null,
                    CreateOptions.of(CreateMode.PERSISTENT_WITH_TTL).withTtl(Duration.ofDays(1)));
            client.create(prefix + "container-" + i, null, CreateOptions.of(CreateMode.CONTAINER));
            assertTrue(client.exists("/none").isEmpty());
        }
    }

    @Test
    void serverOfItsOwnCannotBeFollowed() {
        try (ApacheZooKeeper server = ApacheZooKeeper.start()) {
            assertEquals(1, check(server));
            assertTrue(err.toString().contains("pinfold import"), err::toString);
        }
    }
}
