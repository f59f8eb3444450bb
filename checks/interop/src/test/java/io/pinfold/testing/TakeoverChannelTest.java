package io.pinfold.testing;

import static org.awaitility.Awaitility.await;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.move.TakeoverCaller;
import io.pinfold.server.move.TakeoverNetwork;
import io.pinfold.server.storage.InMemoryDisk;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageOptions;
import io.pinfold.server.transport.DiskThread;
import io.pinfold.server.transport.NodeLoop;
import io.pinfold.server.transport.PeerSecurity;
import io.pinfold.server.transport.SnapshotThread;
import io.pinfold.server.transport.TakeoverChannel;
import io.pinfold.tls.TlsConfig;
import io.pinfold.tls.netty.ReloadingSslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("slow")
class TakeoverChannelTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int MILLIS = 10_000;

    @TempDir
    private Path dir;

    /** Servers follow for weeks before they take over, and certificates may be valid for a day. */
    @Test
    void changedCertificatesApplyWithoutARestart() throws Exception {
        Path identity = Files.copy(TlsTest.FILES.resolve("server.pem"), dir.resolve("identity.pem"));
        Path trust = Files.copy(TlsTest.FILES.resolve("ca.pem"), dir.resolve("trust.pem"));
        TlsConfig tls = TlsConfig.defaults()
                .withIdentity(identity, identity)
                .withTrust(trust)
                .withHostNamesCompared(false);
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", FreePort.pick());
        ClusterMember member = new ClusterMember(1, 0, false, "127.0.0.1", address.getPort(), 0, "");
        try (Storage storage = Storage.open(new InMemoryDisk("memory"), StorageOptions.defaults())) {
            NodeLoop node = new NodeLoop(
                    "1", new DiskThread("1", storage), new SnapshotThread("1", storage), (reason, cause) -> {});
            try (TakeoverChannel listening = channel(node, tls)) {
                listening.listen(address, Echo::new);
                Files.copy(TlsTest.FILES.resolve("stranger.pem"), identity, StandardCopyOption.REPLACE_EXISTING);
                Files.copy(TlsTest.FILES.resolve("other-ca.pem"), trust, StandardCopyOption.REPLACE_EXISTING);
                try (TakeoverChannel calling = channel(node, tls)) {
                    await().atMost(PATIENCE).ignoreExceptions().until(() -> {
                        try (TakeoverCaller.Call call = calling.call(member)) {
                            return call.ask("hello", MILLIS).equals("hello");
                        }
                    });
                }
            } finally {
                node.stop();
            }
        }
    }

    private static TakeoverChannel channel(NodeLoop node, TlsConfig tls) throws IOException {
        return new TakeoverChannel(
                node,
                new PeerSecurity(
                        ReloadingSslContext.forServer(tls), ReloadingSslContext.forClient(tls), false, List.of(), null),
                List.of("127.0.0.1"));
    }

    private static final class Echo implements TakeoverNetwork.Callee {
        @Override
        public String answer(String line) {
            return line;
        }

        @Override
        public void close() {
            // nothing is open
        }
    }
}
