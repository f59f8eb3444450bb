package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.AuthFailedException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Session;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("reads the log")
class LockInOutageTest {
    private static final Duration SESSION = Duration.ofSeconds(18);

    private final Logger logger = (Logger) LoggerFactory.getLogger(PinfoldClient.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void readLog() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopReadingLog() {
        logger.detachAppender(log);
    }

    private List<String> losses() {
        return lines("lease-lost path=/lock");
    }

    private List<String> lines(String start) {
        return log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.startsWith(start))
                .toList();
    }

    private static PinfoldClient client(SimulatedEnsemble ensemble, String name) {
        return ensemble.client(name, builder -> builder.sessionTimeout(SESSION));
    }

    @SimulatedTest(members = 1)
    void namespacesShareTheLimitOfTheLog(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient holder = client(ensemble, "holder");
        List<Lease> leases = new ArrayList<>();
        for (int tenant = 0; tenant < 25; tenant++) {
            holder.create("/tenant-" + tenant, null);
            leases.add(DistributedLock.at(holder.namespace("/tenant-" + tenant), "/lock")
                    .acquire());
        }

        ensemble.faults().kill(1);
        ensemble.until(() -> leases.stream().allMatch(lease -> lease.lost().isDone()));

        assertEquals(10, losses().size());
    }

    @SimulatedTest(members = 1)
    void holderDoesNotWaitBehindTheSessionThatItGaveUp(SimulatedEnsemble ensemble) throws Exception {
        DistributedLock lock = DistributedLock.at(client(ensemble, "holder"), "/lock");
        Lease lost = lock.acquire();
        ensemble.faults().kill(1);
        ensemble.advance(SESSION.multipliedBy(2));
        lost.close();

        ensemble.faults().restart(1);
        CompletableFuture<Lease> again = lock.acquireAsync();
        ensemble.advance(SESSION.dividedBy(3));

        assertTrue(again.isDone());
        again.join().close();
    }

    @SimulatedTest(members = 1)
    void holderThatWasPausedHasHalfATimeoutToStopBeforeItsSessionIsClosed(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient holder = client(ensemble, "holder");
        Lease lost = DistributedLock.at(holder, "/lock").acquire();
        ensemble.faults().kill(1);
        ensemble.faults().pause(holder, SESSION.multipliedBy(2));
        ensemble.advance(SESSION.multipliedBy(2));
        ensemble.faults().restart(1);

        ensemble.advance(SESSION.dividedBy(3));
        assertEquals(LeaseState.LOST, lost.state());
        assertTrue(ensemble.read(lost.path()).isPresent());
        ensemble.advance(SESSION.dividedBy(3));
        assertFalse(ensemble.read(lost.path()).isPresent());
        lost.close();
    }

    /** After the shorter pause a server reports the expiry, and after the longer one the client gives the session up itself. */
    @SimulatedTest(members = 1)
    void pausedHolderLogsItsPause(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient holder = client(ensemble, "holder");
        for (Duration pause : List.of(SESSION.plusSeconds(2), SESSION.multipliedBy(2))) {
            log.list.clear();
            try (Lease lease = DistributedLock.at(holder, "/lock").acquire()) {
                ensemble.faults().pause(holder, pause);
                ensemble.advance(pause.plusSeconds(5));
                assertTrue(lease.isOver());
            }

            assertNamesPause(lines("session-expired"), pause);
            assertNamesPause(losses(), pause);
        }
    }

    @SimulatedTest(members = 1)
    void pauseThatCostsOnlyTheLeaseIsLogged(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient holder = client(ensemble, "holder");
        Duration pause = SESSION.multipliedBy(2).dividedBy(3);
        try (Lease lease = DistributedLock.at(holder, "/lock").acquire()) {
            ensemble.faults().pause(holder, pause);
            ensemble.advance(pause.plusSeconds(5));
            assertTrue(lease.isOver());
        }

        assertNamesPause(losses(), pause);
        assertEquals(List.of(), lines("session-expired"));
    }

    /** The client cannot tell how much of the time until its next heartbeat it was already paused. */
    private static void assertNamesPause(List<String> lines, Duration pause) {
        assertEquals(1, lines.size(), lines::toString);
        Matcher named = Pattern.compile("reason=.+; this process.* was paused for at least (\\d+) ms")
                .matcher(lines.get(0));
        assertTrue(named.find(), lines::toString);
        long missing = pause.toMillis() - Long.parseLong(named.group(1));
        assertTrue(missing >= -10 && missing <= SESSION.dividedBy(6).toMillis(), lines::toString);
    }

    @SimulatedTest(members = 1)
    void pausedServerIsNotBlamedOnAnEarlierPauseOfTheHolder(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient holder = client(ensemble, "holder");
        try (Lease lease = DistributedLock.at(holder, "/lock").acquire()) {
            ensemble.faults().pause(holder, SESSION.dividedBy(2));
            ensemble.advance(SESSION.dividedBy(2).plusSeconds(1));
            assertTrue(lease.isHeld());

            ensemble.faults().pause(1);
            ensemble.advance(SESSION.multipliedBy(2));
        }

        assertTrue(losses().get(0).endsWith("reason=no server confirmed its session in time"), losses()::toString);
        String expiry = lines("session-expired").get(0);
        assertTrue(expiry.endsWith("reason=no server answered for longer than the session timeout"), expiry);
    }

    @SimulatedTest(members = 1)
    void clientWarnsOnceOfRefusedCredentials(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertThrows(AuthFailedException.class, () -> client.addAuth("unknown", new byte[1]));
        assertThrows(AuthFailedException.class, DistributedLock.at(client, "/lock")::acquire);
        client.close();

        List<String> warnings = log.list.stream()
                .filter(line -> line.getLevel().isGreaterOrEqual(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).matches("session-ended .* refused the credentials"), warnings::toString);
    }

    @SimulatedTest(members = 1)
    void sessionThatAnotherClientHasTakenOverIsNotClosed(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient first = client(ensemble, "first");
        first.awaitConnected(SESSION);
        Session session = first.session();
        ensemble.faults().pause(first, SESSION.multipliedBy(2));
        PinfoldClient second = ensemble.client(
                "second", builder -> builder.sessionTimeout(SESSION).resume(session.id(), session.password()));

        try (Lease lease = DistributedLock.at(second, "/lock").acquire()) {
            ensemble.advance(SESSION.multipliedBy(4));

            assertEquals(session.id(), second.session().id());
            assertEquals(LeaseState.HELD, lease.state());
        }
    }

    @SimulatedTest(members = 3)
    void leasesSurviveAShortLossOfTheQuorumBesideAFrozenMember(SimulatedEnsemble ensemble) throws Exception {
        List<Lease> leases = new ArrayList<>();
        ensemble.faults().pause(1);
        for (int i = 0; i < 12; i++) {
            leases.add(DistributedLock.at(client(ensemble, "holder" + i), "/lock" + i)
                    .acquire());
        }

        ensemble.faults().kill(2);
        ensemble.advance(Duration.ofMillis(6_500));
        ensemble.faults().restart(2);
        ensemble.advance(SESSION);

        assertEquals(List.of(), leases.stream().filter(Lease::isOver).toList());
        leases.forEach(Lease::close);
    }

    @SimulatedTest(members = 1)
    void lostLeasesAreLoggedAtALimitedRate(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        List<Lease> leases = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            leases.add(DistributedLock.at(client, "/lock" + i).acquire());
        }

        ensemble.faults().kill(1);
        ensemble.until(() -> leases.stream().allMatch(Lease::isOver));

        assertEquals(10, losses().size());
        assertTrue(losses().get(0).endsWith("reason=no server confirmed its session in time"), losses()::toString);
        leases.forEach(Lease::close);
    }

    @SimulatedTest(members = 1)
    void leaseThatIsHeldForTooLongIsLoggedWithThatReason(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        DistributedLock lock = DistributedLock.builder(client, "/lock")
                .maxHold(Duration.ofSeconds(1))
                .build();
        lock.acquire().close();
        try (Lease lease = lock.acquire()) {
            ensemble.until(lease::isOver);
        }

        assertEquals(1, losses().size());
        assertTrue(losses().get(0).endsWith("reason=it was held for longer than its time limit"), losses()::toString);
    }
}
