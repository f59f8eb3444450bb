package io.pinfold.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.Acl;
import io.pinfold.ClientClosedException;
import io.pinfold.CreateMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;

/** A candidate whose program has chosen no layout, on a path that Curator's {@code LeaderSelector} uses. */
@ResourceLock("BesideSelectorTest")
class BesideSelectorTest {
    private static final String PATH = "/leader";
    private static final String SELECTOR = PATH + "/_c_43ed1e84-7d59-461d-8271-00e50b6125b1-lock-";
    private static final CreateOptions LIVE = CreateOptions.EPHEMERAL_SEQUENTIAL.withParents();
    private static final Duration MOMENT = Duration.ofMillis(500);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @SimulatedTest
    void candidateStandsByUntilTheLastSelectorIsGone(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient old)
            throws InterruptedException {
        String first = old.create(SELECTOR, new byte[0], LIVE).path();
        AtomicInteger standbys = new AtomicInteger();
        LeaderElection election = LeaderElection.builder(a, PATH)
                .onStandby(standbys::incrementAndGet)
                .build();
        CompletableFuture<Void> run = election.start();
        ensemble.advance(MINUTE);

        String second = old.create(SELECTOR, new byte[0], LIVE).path();
        old.delete(first);
        ensemble.advance(MINUTE);
        assertFalse(election.hasLeadership());
        assertFalse(run.isDone());
        assertEquals(1, standbys.get());

        old.delete(second);
        ensemble.advance(Duration.ofSeconds(6));
        assertTrue(election.hasLeadership());
    }

    /** Observers would take its znode for that of the leader. */
    @SimulatedTest
    void candidateCreatesNoZnodeWhileTheSameSelectorLives(
            SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient old) throws InterruptedException {
        old.create(SELECTOR, new byte[0], LIVE);
        var _ = LeaderElection.at(a, PATH).campaignAsync();
        ensemble.advance(MOMENT);
        int changes = old.get(PATH).stat().cversion();

        ensemble.advance(MINUTE);

        assertEquals(changes, old.get(PATH).stat().cversion());
        assertEquals(1, old.children(PATH).size());
    }

    @SimulatedTest
    void electionSaysOnceWhyItWaits(PinfoldClient a, PinfoldClient old) throws InterruptedException {
        old.create(SELECTOR, new byte[0], LIVE);
        LeaderElection election = LeaderElection.at(a, PATH);
        Logger logger = (Logger) LoggerFactory.getLogger(SelectorCheck.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            assertEquals(Optional.empty(), election.tryCampaign(MINUTE));
            assertEquals(Optional.empty(), election.tryCampaign(MINUTE));
        } finally {
            logger.detachAppender(lines);
        }

        assertEquals(1, lines.list.size());
        String line = lines.list.getFirst().getFormattedMessage();
        assertTrue(line.contains("stop all such candidates before you start any with layout(SELECTOR)"), line);
    }

    @SimulatedTest
    void selectorThatMayNotBeReadIsAwaitedToo(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient old)
            throws InterruptedException {
        old.create(PATH, new byte[0]);
        String selector = old.create(
                        SELECTOR, new byte[0], LIVE.withAcl(List.of(new Acl(Acl.ADMIN, "world", "anyone"))))
                .path();
        assertEquals(Optional.empty(), LeaderElection.at(a, PATH).tryCampaign(Duration.ZERO));
        CompletableFuture<Leadership> campaign = LeaderElection.at(a, PATH).campaignAsync();
        ensemble.advance(MINUTE);
        assertFalse(campaign.isDone());

        old.delete(selector);

        assertTrue(ensemble.await(campaign).isHeld());
    }

    @SimulatedTest
    void closingTheClientEndsTheWait(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient old)
            throws InterruptedException {
        old.create(SELECTOR, new byte[0], LIVE);
        CompletableFuture<Leadership> campaign = LeaderElection.at(a, PATH).campaignAsync();
        ensemble.advance(MOMENT);

        a.close();
        ensemble.until(campaign::isDone);

        assertEquals(
                ClientClosedException.class,
                assertThrows(CompletionException.class, campaign::join)
                        .getCause()
                        .getClass());
    }

    @SimulatedTest
    void chosenLatchLayoutLeadsBesideCuratorsMutex(PinfoldClient a, PinfoldClient old) throws InterruptedException {
        old.create(SELECTOR, new byte[0], LIVE);

        LeaderElection election =
                LeaderElection.builder(a, PATH).layout(ElectionLayout.LATCH).build();

        assertTrue(election.tryCampaign(MOMENT).isPresent());
    }

    @SimulatedTest
    void copiesOfSelectorsAndPinfoldsOwnLockNodesAreIgnored(PinfoldClient a, PinfoldClient other)
            throws InterruptedException {
        other.create(
                SELECTOR,
                new byte[0],
                CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL).withParents());
        other.create(PATH + "/_c_" + other.runtime().newGuid() + "-lock-", new byte[0], LIVE);

        assertTrue(LeaderElection.at(a, PATH).tryCampaign(MOMENT).isPresent());
    }
}
