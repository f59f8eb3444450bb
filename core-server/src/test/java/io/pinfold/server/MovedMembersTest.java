package io.pinfold.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves and renames members as {@code docs/operations/members.md} says. A peer port stands for a machine with its own disk. */
@Timeout(300)
@Tag("slow")
class MovedMembersTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<MemberAddress> listed = new ArrayList<>();
    private final Map<Integer, ServerConfig> files = new HashMap<>();
    private final Map<Integer, PinfoldServer> running = new HashMap<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Logger logger = ServerWords.logger("io.pinfold.server.transport.PeerConnectionManager");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            log.add(event.getFormattedMessage());
        }
    };

    @TempDir
    private Path directory;

    private List<Integer> machines;

    @BeforeEach
    void startThreeMembers() throws IOException {
        appender.start();
        logger.addAppender(appender);
        machines = Ensemble.freePorts(6);
        for (int id = 1; id <= 3; id++) {
            listed.add(new MemberAddress(id, "127.0.0.1", machines.get(id - 1)));
        }
        for (MemberAddress member : listed) {
            start(member);
        }
        listed.forEach(this::awaitStored);
    }

    @AfterEach
    void stop() {
        running.values().forEach(PinfoldServer::close);
        logger.detachAppender(appender);
    }

    @Test
    void probesOfARenameAreNotLoggedAsFailures() throws IOException {
        listed.replaceAll(member -> new MemberAddress(member.id(), "localhost", member.peerPort()));
        for (MemberAddress member : listed) {
            restart(member);
        }

        listed.forEach(this::awaitStored);
        assertEquals(
                List.of(),
                log.stream()
                        .filter(line -> line.contains("looks for member 0,"))
                        .toList());
    }

    @Test
    void oldHostsFormNoSecondEnsembleIfTheNewOnesStartedEmpty() throws Exception {
        for (int id = 1; id <= 3; id++) {
            move(id, machines.get(id + 2));
        }

        for (int old : machines.subList(0, 2)) {
            running.put(old, PinfoldServer.start(files.get(old)));
        }
        await().until(() -> log.stream().anyMatch(line -> line.contains("an old host that came back")));
        running.remove(machines.get(3)).close();

        try (PinfoldClient client = connect(listed.get(2))) {
            await().ignoreExceptions().until(() -> client.set("/", new byte[1]).version() > 0);
        }
        // The first old host may rejoin in place of the stopped member. The second could serve only in an ensemble of
        // their own.
        assertFalse(running.get(machines.get(1)).awaitServing(Duration.ofSeconds(2)));
    }

    private void move(int id, int machine) throws IOException {
        MemberAddress moved = new MemberAddress(id, "127.0.0.1", machine);
        MemberAddress old = listed.set(id - 1, moved);
        for (MemberAddress other : listed) {
            if (other.id() != id) {
                restart(other);
            }
        }
        running.remove(old.peerPort()).close();
        start(moved);
        awaitStored(moved);
    }

    private void restart(MemberAddress member) throws IOException {
        running.remove(member.peerPort()).close();
        start(member);
        awaitReady(member);
    }

    private void start(MemberAddress member) throws IOException {
        ServerConfig file = ServerConfig.standalone()
                .withDataDir(directory.resolve("machine-" + member.peerPort()))
                .withClientPort(0)
                .withMemberId(member.id())
                .withMembers(List.copyOf(listed));
        files.put(member.peerPort(), file);
        running.put(member.peerPort(), PinfoldServer.start(file));
    }

    private void awaitReady(MemberAddress member) {
        await().atMost(TIMEOUT).until(running.get(member.peerPort())::notReadyReason, String::isEmpty);
    }

    private void awaitStored(MemberAddress member) {
        awaitReady(member);
        try (PinfoldClient client = connect(member)) {
            await().atMost(TIMEOUT).untilAsserted(() -> {
                String config = new String(client.get("/zookeeper/config").data(), UTF_8);
                assertTrue(config.contains(member.id() + "=" + member.host() + ":" + member.peerPort()), config);
            });
        }
    }

    private PinfoldClient connect(MemberAddress member) {
        return PinfoldClient.connect(running.get(member.peerPort()).connectString());
    }
}
