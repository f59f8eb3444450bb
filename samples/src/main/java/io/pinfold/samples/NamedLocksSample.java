package io.pinfold.samples;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.NamedLocks;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/*
 * What it shows:   a lock for each customer, which the same thread takes again in a nested call.
 * The guarantee:   another process gets other customers, but not this one, until the outermost call returns.
 * The failure:     the holder's session ends inside the nested call. The work is interrupted, and both calls throw.
 */
public final class NamedLocksSample {
    private NamedLocksSample() {}

    /** Runs on the given servers ({@code host:port}), or on a server in this process. */
    public static void main(String[] args) throws IOException, InterruptedException {
        BiConsumer<String, String> say = (who, what) -> System.out.println(who + ": " + what);
        if (args.length > 0) {
            say.accept("ok", run(args[0], PinfoldClient::close, say));
            return;
        }
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.standalone())) {
            Consumer<PinfoldClient> endSession =
                    client -> server.expireSession(client.session().id());
            say.accept("ok", run(server.connectString(), endSession, say));
        }
    }

    static String run(String servers, Consumer<PinfoldClient> endSession, BiConsumer<String, String> say)
            throws InterruptedException {
        try (PinfoldClient ada =
                        PinfoldClient.builder(servers).closeAtShutdown().build();
                PinfoldClient bob =
                        PinfoldClient.builder(servers).closeAtShutdown().build()) {
            ada.awaitConnected(Duration.ofSeconds(5)); // withLock would wait for a server without a limit
            NamedLocks adas = NamedLocks.at(ada, "/samples/customers");
            NamedLocks bobs = NamedLocks.at(bob, "/samples/customers");

            bobs.withLock("4711", outer -> {
                say.accept("bob", "locks customer 4711, token " + outer.fencingToken());
                bobs.withLock(List.of("4711", "0815"), both -> {
                    check(both.fencingToken("4711") == outer.fencingToken(), "a nested call reuses the lease");
                    say.accept("bob", "locks 4711 again together with 0815, without waiting for himself");
                });
                check(!adas.tryWithLock("4711", Duration.ZERO, lease -> {}), "only the outermost call releases");
                check(adas.tryWithLock("0815", Duration.ofSeconds(5), lease -> {}), "other names are free");
                say.accept("ada", "gets 0815 after the nested call, but not 4711");
            });

            try {
                bobs.withLock(
                        "4711",
                        outer -> bobs.withLock("4711", inner -> {
                            say.accept("fault", "bob's session ends inside a nested call");
                            endSession.accept(bob);
                            new CountDownLatch(1).await(); // stands for work that only an interrupt ends
                        }));
            } catch (LeaseLostException e) {
                say.accept("bob", "is interrupted, and gets a LeaseLostException");
            }
            adas.withLock("4711", lease -> say.accept("ada", "locks 4711, token " + lease.fencingToken()));
        }
        return "one holder for each name, and no wait for oneself.";
    }

    private static void check(boolean holds, String promise) {
        if (!holds) {
            throw new AssertionError(promise);
        }
    }
}
