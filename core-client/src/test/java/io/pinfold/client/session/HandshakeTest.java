package io.pinfold.client.session;

import static io.pinfold.client.session.SessionHarness.PASSWORD;
import static io.pinfold.client.session.SessionHarness.SESSION;
import static io.pinfold.client.session.SessionHarness.TIMEOUT_MILLIS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.wire.ConnectResponse;
import io.pinfold.wire.JuteWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opening and resuming a session. */
class HandshakeTest {

    @Test
    void newSessionIsRequestedWithoutIdAndWithTheReadOnlyFlag() {
        SessionHarness harness = new SessionHarness(1);

        harness.start();
        harness.connect();

        assertEquals(0, harness.handshake.sessionId());
        assertEquals(TIMEOUT_MILLIS, harness.handshake.timeoutMillis());
        assertArrayEquals(new byte[16], harness.handshake.password());
        assertTrue(harness.handshake.hasReadOnlyFlag());
        assertEquals(List.of(), harness.news);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void tlsHandshakeOfAlmostTenSecondsCompletes(int servers) {
        SessionHarness harness = new SessionHarness(servers, 1 << 20, null, false, 30_000);
        harness.start();

        for (int attempt = 0; attempt < 4; attempt++) {
            while (!harness.open) {
                harness.pass(SessionHarness.MILLI);
            }
            int securing = harness.connection;
            harness.input(session -> session.securing(securing, harness.now));
            for (int millis = 0; millis < 9_900 && harness.open && harness.connection == securing; millis++) {
                harness.pass(SessionHarness.MILLI);
            }
            if (harness.open && harness.connection == securing) {
                harness.attach();
                break;
            }
        }

        assertEquals("new " + SESSION + " " + TIMEOUT_MILLIS, harness.news.get(harness.news.size() - 1));
    }

    @Test
    void nextServerIsAskedForTheNegotiatedTimeout() {
        SessionHarness harness = new SessionHarness(2);
        harness.start();
        harness.attach(SESSION, 2 * TIMEOUT_MILLIS);

        harness.breakConnection();
        harness.connect();

        assertEquals(2 * TIMEOUT_MILLIS, harness.handshake.timeoutMillis());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void answersOf37And36BytesAreBothUnderstood(boolean withFlag) {
        SessionHarness harness = new SessionHarness(1);
        harness.start();
        harness.connect();
        JuteWriter out = new JuteWriter();
        int frame = out.beginFrame();
        new ConnectResponse(0, 4000, SESSION, PASSWORD, false, withFlag).write(out);
        out.endFrame(frame);
        assertEquals(withFlag ? 41 : 40, out.size());

        harness.deliver(out.toByteArray());

        assertEquals(List.of("new " + SESSION + " 4000"), harness.news);
    }

    @Test
    void sessionIsResumedWithIdPasswordAndLastZxid() {
        SessionHarness harness = SessionHarness.attached(1);
        harness.submit(TestCall.get("/a"));
        harness.reply(1, 4711, -101, out -> {});

        harness.breakConnection();
        harness.pass(1_000_000_000L / 20);
        harness.connect();

        assertEquals(SESSION, harness.handshake.sessionId());
        assertArrayEquals(PASSWORD, harness.handshake.password());
        assertEquals(4711, harness.handshake.lastZxidSeen());
        harness.accept(SESSION, 5000);
        assertEquals(List.of("suspended", "again " + SESSION + " 5000"), harness.news);
    }

    @Test
    void eventsDoNotCountAsTheLastZxid() {
        SessionHarness harness = SessionHarness.attached(2);
        harness.submit(TestCall.get("/a"));
        harness.reply(1, 7, 0, out -> {});

        harness.event(3, "/a");
        harness.breakConnection();
        harness.connect();

        assertEquals(7, harness.handshake.lastZxidSeen());
    }

    @Test
    void sessionThatTheServerReportsAsExpiredIsReplaced() {
        SessionHarness harness = SessionHarness.attached(2);
        harness.submit(TestCall.get("/a"));
        harness.reply(1, 7, 0, out -> {});
        harness.breakConnection();

        harness.refuse();
        harness.connect();

        assertEquals(0, harness.handshake.sessionId());
        assertEquals(0, harness.handshake.lastZxidSeen());
        harness.accept(SESSION + 1, TIMEOUT_MILLIS);
        assertEquals(List.of("suspended", "expired", "new " + (SESSION + 1) + " " + TIMEOUT_MILLIS), harness.news);
    }

    @Test
    void replyWithAnotherSessionIdMeansThatOursExpired() {
        SessionHarness harness = SessionHarness.attached(2);
        harness.breakConnection();

        harness.attach(SESSION + 5, TIMEOUT_MILLIS);

        assertEquals(List.of("suspended", "expired"), harness.news);
    }

    @Test
    void refusedNewSessionIsRequestedFromTheNextServer() {
        SessionHarness harness = new SessionHarness(2);
        harness.start();

        harness.refuse();

        assertEquals(List.of("unreachable"), harness.news);
        assertEquals(2, harness.tried.size());
    }

    @Test
    void garbageInsteadOfAHandshakeDropsTheConnection() {
        SessionHarness harness = new SessionHarness(2);
        harness.start();
        harness.connect();

        harness.deliver("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));

        assertEquals(List.of("unreachable"), harness.news);
        assertEquals(2, harness.tried.size());
    }

    @Test
    void answersOfAnEarlierConnectionAreIgnored() {
        SessionHarness harness = new SessionHarness(2);
        harness.start();
        harness.connect();
        int first = harness.connection;
        harness.breakConnection();
        harness.connect();

        harness.input(session -> session.disconnected(first, harness.now, "late news"));
        harness.input(session -> session.connected(first, harness.now));

        assertTrue(harness.open);
        assertFalse(harness.news.contains("suspended"));
        harness.accept(SESSION, TIMEOUT_MILLIS);
        assertEquals("new " + SESSION + " " + TIMEOUT_MILLIS, harness.news.get(harness.news.size() - 1));
    }
}
