package io.pinfold.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.CreateMode;
import io.pinfold.server.storage.FailingDisk;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.tls.Probe;
import io.pinfold.server.tls.TestCertificates;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** A server that cannot start threads for a while works as before once it can. */
@Tag("slow")
@Isolated
class ThreadShortageTest {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir
    private Path directory;

    @BeforeEach
    void recordLog() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        root.addAppender(log);
    }

    @AfterEach
    void endLog() {
        root.detachAppender(log);
    }

    @Test
    void handshakesAnswersAndRenewalsResume() throws Exception {
        Path trust = Files.copy(TestCertificates.FILES.resolve("ca.pem"), directory.resolve("trust.pem"));
        TlsConfig tls = TestCertificates.of("server").withTrust(trust);
        ServerConfig config = ServerConfig.standalone()
                .withFourLetterWords(Set.of("mntr"))
                .withSecurity(TransportSecurity.defaults().withSecureClients(tls, 0));
        SSLContext alice = TestCertificates.clientContext("alice");
        SSLContext stranger = TestCertificates.clientContext("stranger");
        try (ThreadLimit limit = new ThreadLimit();
                PinfoldServer server = PinfoldServer.start(config)) {
            log.list.clear();
            limit.reach();
            await().until(() -> limit.refusals() >= 4); // the timers have fired
            for (int i = 0; i < 20; i++) {
                assertEquals("", metrics(server, alice));
                try (RawClient client = new RawClient(server.clientPort())) {
                    assertEquals(0, client.create("/served", CreateMode.PERSISTENT_SEQUENTIAL));
                }
            }
            limit.lift();
            assertOnlyTheShortageWasLogged();

            assertTrue(metrics(server, alice).contains("zk_connection_rejected\t20\n"));
            Files.copy(TestCertificates.FILES.resolve("other-ca.pem"), trust, StandardCopyOption.REPLACE_EXISTING);
            await().ignoreExceptions().until(() -> metrics(server, stranger).contains("zk_version"));
        }
    }

    private static String metrics(PinfoldServer server, SSLContext client) throws IOException {
        return new Probe(client, "TLSv1.3", "mntr").ask(server.secureClientPort());
    }

    private void assertOnlyTheShortageWasLogged() {
        List<ILoggingEvent> warnings = log.list.stream()
                .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN)
                        && event.getThreadName().startsWith("pinfold-1-"))
                .toList();
        long previousMillis = 0;
        for (ILoggingEvent warning : warnings) {
            assertTrue(warning.getMessage().startsWith("thread-shortage "), warning::toString);
            assertTrue(warning.getTimeStamp() - previousMillis > 30_000, warnings::toString);
            previousMillis = warning.getTimeStamp();
        }
    }

    @Test
    void failedDiskStopsTheServerWhenTheShortageEnds() throws Exception {
        FailingDisk disk = new FailingDisk(new FileDisk(directory));
        try (ThreadLimit limit = new ThreadLimit();
                PinfoldServer server = PinfoldServer.start(ServerConfig.standalone(), disk);
                RawClient client = new RawClient(server.clientPort())) {
            try {
                limit.reach();
                disk.fail("force log-");
                client.send("/lost", CreateMode.PERSISTENT);
                await().until(() ->
                        log.list.stream().anyMatch(event -> event.getMessage().startsWith("member-stopped")));
                int before = limit.refusals();
                await().until(() -> limit.refusals() > before);
            } finally {
                limit.lift();
            }

            assertTrue(server.failure().get(1, TimeUnit.MINUTES).startsWith("the log cannot be written"));
            assertThrows(IOException.class, client::receive);
        }
    }
}
