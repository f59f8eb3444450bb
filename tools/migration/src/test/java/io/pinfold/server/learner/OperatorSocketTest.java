package io.pinfold.server.learner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The socket through which an operator has a server take over. */
@Timeout(180)
class OperatorSocketTest {
    @TempDir
    private Path dir;

    private static BufferedReader lines(SocketChannel from) {
        return new BufferedReader(Channels.newReader(from, StandardCharsets.UTF_8));
    }

    @Test
    void pathOfTheDataDirectoryMayBeLong() throws IOException {
        Path data = Files.createDirectories(dir.resolve("d".repeat(120)));
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            DirectorySocket.use(data, server::bind);
            assertTrue(Files.exists(data.resolve("move.socket")));
            try (SocketChannel command = Cutover.begin(data, 2_000);
                    SocketChannel operator = server.accept()) {
                assertTrue(command.isConnected());
                assertEquals("2000", Cutover.readLine(lines(operator), operator, 20_000));
            }
        }
    }

    @Test
    void suspendedCommandIsDisconnected() throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            DirectorySocket.use(dir, server::bind);
            try (SocketChannel command = Cutover.begin(dir, 2_000);
                    SocketChannel operator = server.accept()) {
                BufferedReader lines = lines(operator);
                Cutover.readLine(lines, operator, 20_000);

                assertThrows(IOException.class, () -> Cutover.readLine(lines, operator, 10));
                assertEquals(-1, command.read(ByteBuffer.allocate(1)));
            }
        }
    }
}
