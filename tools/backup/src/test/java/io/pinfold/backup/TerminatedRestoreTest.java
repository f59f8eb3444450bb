package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.server.tree.CounterJump;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine;

/** A restore in a process of its own gets SIGTERM while a znode has a temporary ACL. */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class TerminatedRestoreTest extends BackupScene {
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** The main class of the process. */
    static final class Program {
        private Program() {}

        public static void main(String[] args) {
            CommandLine program = new CommandLine(CommandLine.Model.CommandSpec.create());
            BackupCommands.add(program, Options::new);
            System.exit(program.execute(args));
        }
    }

    @Test
    void znodeGetsItsOwnAclAndTheOperatorIsToldHowToContinue() throws Exception {
        try (BackupWriter writer = new BackupWriter(file(), new BackupHeader("/queue", 1, 0))) {
            writer.add(new ZnodeState(
                    "/queue", null, Acl.OPEN, NodeKind.PERSISTENT, 0, 0, 1, 1, 1, 0, 0, 2_000_000_000, 0, 0));
            writer.complete();
        }
        Path output = directory.resolve("output");
        try (ServerSocket olderServer = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            var _ = threads.submit(() -> relayWithoutJumps(olderServer));
            Process restore = startRestore(olderServer.getLocalPort(), output);
            try {
                await().until(() -> Files.readString(output), text -> text.contains("the rest takes about"));
                assertTrue(InterimAcl.isIn(client.getAcl("/queue")));

                restore.destroy();
                restore.waitFor();
            } finally {
                restore.destroyForcibly();
                threads.shutdownNow();
            }
        }

        assertEquals(Acl.OPEN, client.getAcl("/queue"));
        assertTrue(Files.readString(output).contains("run the same command again"), Files.readString(output));
    }

    private Process startRestore(int port, Path output) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        "restore",
                        file().toString(),
                        "--connect",
                        "127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Makes the server treat the jump of a counter as an ordinary creation, as ZooKeeper does. Ends when a socket closes. */
    private boolean relayWithoutJumps(ServerSocket port) throws IOException {
        try (Socket restore = port.accept();
                Socket real = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
            var unusedNext = threads.submit(() -> relayWithoutJumps(port));
            var unusedReplies = threads.submit(() -> real.getInputStream().transferTo(restore.getOutputStream()));
            DataInputStream requests = new DataInputStream(restore.getInputStream());
            // A four-letter word looks like a huge length, and gets no answer.
            for (int length = requests.readInt(); length < 1 << 20; length = requests.readInt()) {
                String frame = new String(requests.readNBytes(length), ISO_8859_1)
                        .replace(CounterJump.CHILD + "=", CounterJump.CHILD + "-");
                real.getOutputStream()
                        .write(ByteBuffer.allocate(4 + length)
                                .putInt(length)
                                .put(frame.getBytes(ISO_8859_1))
                                .array());
            }
            return true;
        }
    }
}
