package io.pinfold.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerListTest {
    private static final long SECOND = 1_000_000_000;
    private static final long SESSION = 9 * SECOND;

    private final ServerList servers = listOf(3);

    /** {@return the timeouts of so many attempts that all time out, in milliseconds} */
    private List<Long> attempts(int count, boolean isConnected, LongSupplier timeout) {
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            servers.next();
            millis.add(timeout.getAsLong() / 1_000_000);
            servers.timedOut(isConnected);
        }
        return millis;
    }

    @Test
    void deadAddressesAreSkippedQuicklyInTheFirstRound() {
        assertEquals(
                List.of(1_000L, 1_000L, 1_000L, 2_000L, 2_000L, 2_000L, 4_000L, 4_000L, 4_000L, 5_000L),
                attempts(10, false, () -> servers.connectTimeoutNanos(SESSION, true)));
    }

    @Test
    void newSessionWaitsLongerAfterEachUnansweredAttempt() {
        assertEquals(
                List.of(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 20_000L),
                attempts(6, true, () -> servers.handshakeTimeoutNanos(SESSION, false)));
        assertEquals(SECOND, servers.connectTimeoutNanos(SESSION, true));
    }

    @Test
    void existingSessionKeepsTimeForAnotherServer() {
        assertEquals(
                List.of(1_000L, 2_000L, 4_000L, 4_500L),
                attempts(4, true, () -> servers.handshakeTimeoutNanos(SESSION, true)));
    }

    @Test
    void usableConnectionMakesTheTimeoutsShortAgain() {
        for (int i = 0; i < 6; i++) {
            servers.timedOut(i % 2 == 0);
        }

        servers.lost(SECOND);

        assertEquals(SECOND, servers.connectTimeoutNanos(SESSION, true));
        assertEquals(SECOND, servers.handshakeTimeoutNanos(SESSION, true));
    }

    @Test
    void oneSilentServerGetsNoLongerWhileLeasesCanLast() {
        List<Long> millis = new ArrayList<>();
        for (int round = 0; round < 7; round++) {
            millis.addAll(attempts(1, true, () -> servers.handshakeTimeoutNanos(SESSION, true)));
            servers.next(); // has no leader, and closes the connection at once
            servers.connected();
            servers.next(); // refuses the connection
        }

        assertEquals(List.of(1_000L, 1_000L, 1_000L, 1_000L, 1_000L, 1_000L, 2_000L), millis);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void onlyRunningServerMayBeSlowRatherThanFrozen(int count) {
        ServerList list = listOf(count);
        list.next();
        list.connected();
        list.timedOut(true);
        for (int i = 0; i < count; i++) {
            list.next(); // the others refuse the connection
        }
        list.connected();

        assertEquals(Math.min(2 * list.timeoutNanos(SESSION), SESSION / 2), list.handshakeTimeoutNanos(SESSION, true));
    }

    private static ServerList listOf(int count) {
        return new ServerList(
                IntStream.range(0, count)
                        .mapToObj(i -> new ServerAddress("m" + i, 1))
                        .toList(),
                new SeededRandom(1));
    }
}
