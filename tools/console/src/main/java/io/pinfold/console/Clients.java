package io.pinfold.console;

import io.pinfold.AuthId;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.net.LocalEnvironment;
import io.pinfold.server.admin.ConsoleProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Clients of this member that act for people, so that the server's own rules decide. A client exists only while there is something to
 * do, and a few seconds longer: a login alone takes neither a session nor a connection. Confined to the console's thread.
 */
final class Clients {
    private static final int MOST_IDLE = 4;
    private static final int MAX_FORMER_USERS = 1_000;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** Somebody, as the server knows him. Immutable. */
    record Person(String address, List<AuthId> proven) {
        /** {@return what access control lists compare} */
        List<AuthId> identities() {
            List<AuthId> all = new ArrayList<>(List.of(new AuthId("ip", address)));
            all.addAll(proven);
            return List.copyOf(all);
        }
    }

    /** A client, and what it does. */
    private static final class Open {
        final PinfoldClient client;
        final String user;
        int tasks;
        long idleSinceNanos;

        Open(String user, PinfoldClient client) {
            this.user = user;
            this.client = client;
        }
    }

    private final ConsoleProvider.People people;
    private final Executor blocking;
    private final ScheduledExecutorService console;
    /** Those that were used last are the last. */
    private final Map<Person, Open> open = new LinkedHashMap<>(16, 0.75f, true);
    /** For whom closed clients acted, by session, the oldest first. */
    private final Map<Long, String> formerUsers = new LinkedHashMap<>();

    Clients(ConsoleProvider.People people, Executor blocking, ScheduledExecutorService console) {
        this.people = people;
        this.blocking = blocking;
        this.console = console;
    }

    /** Does something with a person's rights that may block. {@return its result, on the console's thread} */
    <T> CompletableFuture<T> run(Person person, Function<PinfoldClient, T> task) {
        Open used = open.computeIfAbsent(person, this::connect);
        CompletableFuture<T> running = CompletableFuture.supplyAsync(() -> task.apply(used.client), blocking);
        used.tasks++; // only now, because the pool may fail to start a thread
        return running.whenCompleteAsync((result, failure) -> done(used), console);
    }

    private Open connect(Person person) {
        return new Open(
                SessionsView.user(person.proven()),
                PinfoldClient.builder("this-member:1")
                        .name("console")
                        .operationTimeout(PATIENCE)
                        .build(new LocalEnvironment((loop, listener) ->
                                people.connect(person.address(), person.proven(), loop, listener))));
    }

    private void done(Open used) {
        used.tasks--;
        used.idleSinceNanos = System.nanoTime();
        closeIdle();
        var _ = console.schedule(this::closeIdle, IDLE_NANOS, TimeUnit.NANOSECONDS);
    }

    private void closeIdle() {
        long now = System.nanoTime();
        long idle = open.values().stream().filter(one -> one.tasks == 0).count();
        for (Iterator<Open> all = open.values().iterator(); all.hasNext(); ) {
            Open one = all.next();
            if (one.tasks == 0 && (idle > MOST_IDLE || now - one.idleSinceNanos >= IDLE_NANOS)) {
                all.remove();
                idle--;
                remember(one);
                blocking.execute(one.client::close);
            }
        }
    }

    private void remember(Open closed) {
        formerUsers.put(closed.client.session().id(), closed.user);
        if (formerUsers.size() > MAX_FORMER_USERS) {
            formerUsers.remove(formerUsers.keySet().iterator().next());
        }
    }

    /** {@return for whom the present and the latest former sessions of the console acted} */
    Map<Long, String> users() {
        Map<Long, String> users = new HashMap<>(formerUsers);
        open.values().forEach(one -> users.put(one.client.session().id(), one.user));
        users.remove(0L); // a client that never connected
        return users;
    }

    /** {@return the sessions of the console itself} */
    Set<Long> sessions() {
        return open.values().stream().map(one -> one.client.session().id()).collect(Collectors.toUnmodifiableSet());
    }

    /** Closes all. Blocks. */
    void close() {
        open.values().forEach(one -> one.client.close());
        open.clear();
    }
}
