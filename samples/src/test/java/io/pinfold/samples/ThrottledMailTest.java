package io.pinfold.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.RateDecision;
import io.pinfold.queue.Handler;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The manual's handler for a queue with a rate limit for each tenant. */
class ThrottledMailTest {
    private final List<String> sent = new ArrayList<>();

    @SimulatedTest(members = 1)
    void throttledTenantKeepsItsOrderAndDelaysNoOther(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> mails =
                WorkQueue.builder(client, "/mails", Codec.TEXT).maxDeliveries(1).build();
        DistributedRateLimiter tenants = DistributedRateLimiter.at(client, "/limits", 2, Duration.ofSeconds(1));
        List<String> newsletter =
                IntStream.range(0, 10).mapToObj(i -> "news " + i).toList();
        mails.putAll(newsletter, PutOptions.DEFAULT.withKey("acme"));
        mails.put("invoice", PutOptions.DEFAULT.withKey("other"));
        Handler.Throwing<String> mailer = mail -> {
            RateDecision permit = tenants.named(mail.key().orElseThrow()).decide(); // the key is the tenant
            if (permit.isGranted()) {
                send(mail.item());
            } else {
                mail.postpone(permit.retryAfter());
            }
        };

        mails.consume(1, task -> ensemble.start(client, "mailer", task::run), mailer);

        ensemble.advance(Duration.ofMillis(900));
        assertTrue(sent.remove("invoice"));
        ensemble.advance(Duration.ofSeconds(10));
        assertEquals(newsletter, sent);
    }

    private void send(String mail) {
        sent.add(mail);
    }
}
