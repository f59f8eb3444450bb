package com.example.shop;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.testing.kit.LiveEnsemble;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.narayana.jta.QuarkusTransactionException;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import jakarta.inject.Inject;
import jakarta.persistence.TransactionRequiredException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.TransactionalException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@QuarkusTest
@QuarkusTestResource(EnsembleResource.class)
@Timeout(180)
class ShopTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    LiveEnsemble ensemble;

    @TestHTTPResource("/")
    URI root;

    @Inject
    PinfoldClient client;

    @Inject
    LeasedTransactions transactions;

    @Inject
    ReactiveLocks reactiveLocks;

    @Inject
    Shop shop;

    @Inject
    BackgroundTasks background;

    @Inject
    TransactionSynchronizationRegistry synchronizations;

    @Test
    void concurrentUpdatesLoseNothing() {
        List<CompletableFuture<HttpResponse<String>>> sales =
                Stream.generate(() -> send("POST", "/sales/tea")).limit(50).toList();

        sales.forEach(sale -> assertEquals(204, sale.join().statusCode()));
        assertEquals("50", send("GET", "/sales/tea").join().body());
    }

    @Test
    void lostLockRollsBack() {
        ensemble.attach(EnsembleResource.APPLICATION, client);
        long session = client.session().id();

        assertThrows(
                LeaseLostException.class,
                () -> transactions.tryWithLock(DistributedLock.at(client, "/lost"), TIMEOUT, lease -> {
                    shop.sell("lost");
                    expireSessionOf(lease);
                }));

        assertEquals(0, shop.sold("lost"));
        await().atMost(TIMEOUT).until(() -> client.session().id() != session); // for the next test
    }

    /** Swallows the interrupt for the loss, so that only the check before the commit can roll the transaction back. */
    private void expireSessionOf(Lease lease) {
        try {
            ensemble.faults().expire(client);
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            assertTrue(lease.isOver());
        }
    }

    @Test
    void lockInsideATransactionIsRefused() {
        DistributedLock lock = DistributedLock.at(client, "/inside");
        QuarkusTransaction.begin();
        try {
            assertThrows(TransactionalException.class, () -> transactions.tryWithLock(lock, TIMEOUT, lease -> {}));
        } finally {
            QuarkusTransaction.rollback();
        }
    }

    @Test
    void jobRunsAgainUntilItsTransactionCommits() throws InterruptedException {
        JobGuard job =
                JobGuard.builder(client, "/job").period(Duration.ofDays(36_500)).build();

        assertThrows(
                QuarkusTransactionException.class,
                () -> transactions.runIfDue(job, run -> {
                    shop.sell("job");
                    synchronizations.registerInterposedSynchronization(new FailingCommit());
                }));
        assertThrows(
                TransactionRequiredException.class,
                () -> transactions.runIfDue(job, run -> QuarkusTransaction.setRollbackOnly()));

        assertTrue(transactions.runIfDue(job, run -> shop.sell("job")));
        assertFalse(transactions.runIfDue(job, run -> shop.sell("job")));
        assertEquals(1, shop.sold("job"));
    }

    private static final class FailingCommit implements Synchronization {
        @Override
        public void beforeCompletion() {
            throw new IllegalStateException("The commit fails, as this test intends");
        }

        @Override
        public void afterCompletion(int status) {}
    }

    @Test
    void reactiveWorkKeepsItsLockUntilItsUniEnds() throws InterruptedException {
        DistributedLock rival = DistributedLock.at(ensemble.client("rival"), "/reactive");
        CompletableFuture<Boolean> beganOnEventLoop = new CompletableFuture<>();
        CompletableFuture<String> reply = new CompletableFuture<>();

        CompletableFuture<String> result = reactiveLocks
                .withLock(DistributedLock.at(client, "/reactive"), lease -> {
                    beganOnEventLoop.complete(Context.isOnEventLoopThread());
                    return Uni.createFrom().completionStage(reply);
                })
                .subscribeAsCompletionStage();

        assertTrue(beganOnEventLoop.join());
        assertFalse(rival.tryWithLock(Duration.ofSeconds(1), lease -> {}));
        reply.complete("done");
        assertEquals("done", result.join());
        assertTrue(rival.tryWithLock(TIMEOUT, lease -> {}));
    }

    @Test
    void reactiveEndpointAnswers() {
        String answer = send("POST", "/reorders/tea").join().body();

        assertTrue(answer.matches("Reordered tea with the token \\d+"), answer);
    }

    @Test
    void consumerAndElectionStartWithTheApplication() {
        assertEquals(204, send("POST", "/shipments/42").join().statusCode());

        await().atMost(TIMEOUT).until(() -> shop.isShipped("42") && background.election.hasLeadership());
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(root.resolve(path))
                .method(method, BodyPublishers.noBody())
                .build();
        return http.sendAsync(request, BodyHandlers.ofString());
    }
}
