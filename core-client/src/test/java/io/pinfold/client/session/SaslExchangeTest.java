package io.pinfold.client.session;

import static io.pinfold.client.session.SessionHarness.SESSION;
import static io.pinfold.client.session.SessionHarness.TIMEOUT_MILLIS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.wire.Request;
import io.pinfold.wire.Xid;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A client sends no requests before its SASL login has succeeded. */
class SaslExchangeTest {
    /** Two steps: the client answers challenge 1 with 2; challenge 3 ends the login. */
    private boolean isDone;

    private boolean triesAgain;

    private final SessionHarness harness = new SessionHarness(2, 1 << 20, new SaslExchange() {
        @Override
        public byte[] begin() {
            return new byte[0];
        }

        @Override
        public byte @Nullable [] answer(byte[] challenge) throws Refused {
            return switch (challenge[0]) {
                case 1 -> new byte[] {2};
                case 3 -> null;
                default -> throw new Refused("the server does not know the password", null);
            };
        }

        @Override
        public boolean accepted() {
            return isDone;
        }

        @Override
        public boolean refused() {
            return triesAgain;
        }
    });

    private void challenge(int step) {
        harness.reply(Xid.LOGIN, 0, 0, out -> out.writeBuffer(new byte[] {(byte) step}));
    }

    private Request.Sasl said() {
        return (Request.Sasl) harness.nextRequest(Xid.LOGIN);
    }

    @Test
    void noRequestIsSentBeforeTheLoginHasSucceeded() {
        harness.start();
        TestCall call = harness.submit(TestCall.get("/a"));
        harness.attach();

        assertEquals(0, said().token().length);
        challenge(1);
        assertArrayEquals(new byte[] {2}, said().token());
        assertTrue(harness.seen.isEmpty());
        assertEquals(List.of(), harness.news);
        challenge(3);

        assertEquals(List.of("new " + SESSION + " " + TIMEOUT_MILLIS), harness.news);
        assertEquals(new Request.GetData("/a", false), harness.nextRequest(1));
        assertEquals(List.of(), call.fate);
    }

    @Test
    void sessionIsReportedAsNewAfterItsFirstCompletedLogin() {
        harness.start();
        harness.attach();
        harness.breakConnection();
        harness.attach();
        said();
        said();
        challenge(1);
        challenge(3);

        assertEquals("new " + SESSION + " " + TIMEOUT_MILLIS, harness.news.get(harness.news.size() - 1));
        harness.breakConnection();
        harness.news.clear();
        harness.pass(1000 * SessionHarness.MILLI);
        harness.attach();
        challenge(3);
        assertEquals(List.of("again " + SESSION + " " + TIMEOUT_MILLIS), harness.news);
    }

    @Test
    void emptyAnswerEndsTheLoginOfAClientThatIsDone() {
        isDone = true;
        harness.start();
        harness.attach();
        harness.reply(Xid.LOGIN, 0, 0, out -> out.writeBuffer(null));

        assertEquals(List.of("new " + SESSION + " " + TIMEOUT_MILLIS), harness.news);
    }

    @Test
    void loginThatMaySucceedLaterIsTriedAgain() {
        triesAgain = true;
        harness.start();
        TestCall call = harness.submit(TestCall.get("/a"));
        harness.attach();
        harness.reply(Xid.LOGIN, -115);
        assertEquals(List.of(), call.fate);

        harness.attach();
        challenge(3);
        assertEquals("new " + SESSION + " " + TIMEOUT_MILLIS, harness.news.get(harness.news.size() - 1));
    }

    @Test
    void refusedLoginEndsTheClient() {
        harness.start();
        TestCall call = harness.submit(TestCall.get("/a"));
        harness.attach();
        harness.reply(Xid.LOGIN, -115);

        assertEquals(1, call.fate.size());
        assertTrue(call.fate.get(0).contains("AUTH"), call.fate.toString());
    }

    @Test
    void serverThatDoesNotKnowThePasswordIsRefused() {
        harness.start();
        TestCall call = harness.submit(TestCall.get("/a"));
        harness.attach();
        challenge(7);

        assertTrue(call.fate.get(0).contains("AUTH"), call.fate.toString());
    }

    @Test
    void serverWithoutSaslIsRefused() {
        harness.start();
        TestCall call = harness.submit(TestCall.get("/a"));
        harness.attach();
        harness.reply(Xid.LOGIN, 0, 0, out -> out.writeBuffer(null));

        assertTrue(call.fate.get(0).contains("AUTH"), call.fate.toString());
    }

    @Test
    void serverThatStopsAnsweringDuringTheLoginIsLeft() {
        harness.start();
        harness.attach();
        harness.pass(TIMEOUT_MILLIS * SessionHarness.MILLI);

        assertTrue(harness.tried.size() > 1, harness.news.toString());
    }

    @Test
    void laterLoginIsRetriedOnAllServersForAThirdOfTheSessionTimeout() {
        harness.start();
        logInAndLoseTheConnection();
        TestCall call = harness.submit(TestCall.get("/a"));
        harness.tried.clear();

        refuseLoginsFor(SessionHarness.T / 3);
        assertEquals(List.of(), call.fate);
        assertEquals(2, Set.copyOf(harness.tried).size());

        harness.attach();
        harness.reply(Xid.LOGIN, -115);
        assertEquals(List.of("/a AUTH NOT_SENT"), call.fate);
    }

    @Test
    void eachRotationGetsTheWholeTime() {
        harness.start();
        for (int rotation = 0; rotation < 3; rotation++) {
            logInAndLoseTheConnection();
            refuseLoginsFor(SessionHarness.T / 3);
        }
        harness.attach();
        challenge(3);

        assertEquals("again " + SESSION + " " + TIMEOUT_MILLIS, harness.news.get(harness.news.size() - 1));
    }

    private void logInAndLoseTheConnection() {
        harness.attach();
        challenge(3);
        harness.breakConnection();
        awaitNextAttempt();
    }

    private void refuseLoginsFor(long nanos) {
        long end = harness.now + nanos;
        while (harness.now < end) {
            harness.attach();
            harness.reply(Xid.LOGIN, -115);
            awaitNextAttempt();
        }
    }

    private void awaitNextAttempt() {
        while (!harness.open) {
            assertFalse(harness.session.hasEnded(), harness.news::toString);
            harness.pass(SessionHarness.MILLI);
        }
    }
}
