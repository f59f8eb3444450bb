package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.server.engine.Engine;
import io.pinfold.server.engine.EngineStart;
import io.pinfold.server.recovery.Recovery;
import io.pinfold.server.storage.InMemoryDisk;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.transport.ClientAcceptor;
import io.pinfold.server.transport.DiskThread;
import io.pinfold.server.transport.ListenAddress;
import io.pinfold.server.transport.NodeLoop;
import io.pinfold.server.transport.SnapshotThread;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class FailedAnswerTest {
    @Test
    void connectionClosesWhenTheAnswerToAnOperatorCannotBeWritten() throws Exception {
        ServerConfig config = ServerConfig.standalone();

        try (Storage storage = Storage.open(
                new InMemoryDisk("memory"), ServerConfigMapper.storage(config).force(false))) {
            EngineStart start = Recovery.recover(
                    storage,
                    ServerConfigMapper.membership(config),
                    ServerConfigMapper.replica(config, storage.identity().incarnation()),
                    false);
            DiskThread disk = new DiskThread("1", storage);
            SnapshotThread snapshots = new SnapshotThread("1", storage);
            NodeLoop node = new NodeLoop("1", disk, snapshots, (reason, cause) -> {});
            ClientAcceptor acceptor = new ClientAcceptor(
                    node,
                    ServerConfigMapper.clients(config),
                    (word, view, now) ->
                            channel -> channel.pipeline().fireExceptionCaught(new IllegalStateException("a test's")),
                    config.security().logins());
            node.start(new Engine(
                    ServerConfigMapper.engine(config, storage.metadata().sessionKey()),
                    node,
                    start,
                    node.nowNanos(),
                    0));
            InetSocketAddress address = acceptor.open(
                    new ListenAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, false));
            try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
                socket.setSoTimeout(20_000);
                socket.getOutputStream().write("ruok".getBytes(StandardCharsets.US_ASCII));

                assertEquals(-1, socket.getInputStream().read());
            } finally {
                acceptor.close();
                disk.close();
                snapshots.close();
                node.stop();
            }
        }
    }
}
