package io.pinfold.samples;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.RateDecision;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/*
 * What it shows:   two processes of an API limit each tenant to three calls an hour, and then pace their own calls.
 * The guarantee:   no period has more permits than the limit, whichever process asks for them.
 * The failure:     the session of a process ends. The permits that it has granted still count.
 */
public final class RateLimiterSample {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private RateLimiterSample() {}

    /** Runs on the given servers ({@code host:port}), or on a server in this process. */
    public static void main(String[] args) throws IOException, InterruptedException {
        BiConsumer<String, String> say = (who, what) -> System.out.println(who + ": " + what);
        if (args.length > 0) {
            say.accept("ok", run(args[0], PinfoldClient::close, say));
            return;
        }
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.standalone())) {
            say.accept(
                    "ok",
                    run(
                            server.connectString(),
                            client -> server.expireSession(client.session().id()),
                            say));
        }
    }

    static String run(String servers, Consumer<PinfoldClient> endSession, BiConsumer<String, String> say)
            throws InterruptedException {
        String path = "/samples/rate-limiter-" + UUID.randomUUID(); // an earlier run's permits would still count
        try (PinfoldClient ada = PinfoldClient.connect(servers);
                PinfoldClient bob = PinfoldClient.connect(servers)) {
            ada.awaitConnected(TIMEOUT); // acquire() would wait for a server without a limit
            bob.awaitConnected(TIMEOUT);
            DistributedRateLimiter adas = DistributedRateLimiter.at(ada, path, 3, HOUR);
            DistributedRateLimiter bobs = DistributedRateLimiter.at(bob, path, 3, HOUR);

            check(bobs.named("acme").tryAcquire(2, TIMEOUT), "a new tenant has all of its permits");
            say.accept("bob", "admits two of the three calls that acme may make in an hour");
            say.accept("fault", "bob's session ends");
            endSession.accept(bob);

            check(adas.named("acme").tryAcquire(TIMEOUT), "one permit is left");
            say.accept("ada", "admits the third");
            RateDecision fourth = adas.named("acme").decide();
            check(!fourth.isGranted(), "the permits of all processes count");
            say.accept(
                    "ada",
                    "refuses the fourth, with Retry-After: "
                            + fourth.retryAfter().toSeconds());
            check(adas.named("globex").tryAcquire(TIMEOUT), "each tenant has its own limit");
            say.accept("ada", "admits a call of globex");

            DistributedRateLimiter partner = DistributedRateLimiter.at(ada, path, 2, Duration.ofMillis(200));
            long start = System.nanoTime();
            for (int call = 1; call <= 5; call++) {
                partner.acquire();
                say.accept(
                        "ada",
                        "calls a partner, at most twice in 200 ms, after "
                                + Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms");
            }
        }
        return "no period has more permits than the limit.";
    }

    private static void check(boolean holds, String promise) {
        if (!holds) {
            throw new AssertionError(promise);
        }
    }
}
