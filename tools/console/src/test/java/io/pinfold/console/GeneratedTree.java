package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.pinfold.Acl;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Real recipes among unrelated znodes with misleading names, and a record of what was created. */
final class GeneratedTree implements AutoCloseable {
    private static final List<RecipeKind> KINDS = List.copyOf(EnumSet.complementOf(EnumSet.of(RecipeKind.JOB)));
    private static final List<String> NAMES = List.of("locks", "leases", "items", "claims", "dead", "locks", "leases");
    private static final int SESSIONS = 8;

    /**
     * The truth about one recipe.
     *
     * @param holders the numbers of the sessions that hold it
     * @param waiters the numbers of the sessions that wait for it
     */
    record Made(String path, RecipeKind kind, List<Integer> holders, List<Integer> waiters, int items, int dead) {
        boolean isAlarming() {
            return kind.isBlocking() && !waiters.isEmpty() || items + dead > 0;
        }
    }

    final List<Made> recipes = new ArrayList<>();
    /** The znodes that only the user {@code ada} may read. */
    final Set<String> secrets = new TreeSet<>();
    /** All are logged in as {@code ada}. */
    final List<PinfoldClient> clients = new ArrayList<>();

    private final Random random;
    private final List<String> directories = new ArrayList<>(List.of(ZnodePath.ROOT));
    private final Set<String> used = new HashSet<>();

    GeneratedTree(String servers, long seed) throws InterruptedException {
        random = new Random(seed);
        for (int i = 0; i < SESSIONS; i++) {
            clients.add(PinfoldClient.connect(servers));
            clients.get(i).addAuth("digest", "ada:secret".getBytes(UTF_8));
        }
        for (int i = 0; i < 40; i++) {
            String path = newPath();
            if (i < 3 || random.nextInt(3) == 0) {
                clients.get(0).create(path + "/notes", null, CreateOptions.PERSISTENT.withParents());
                directories.add(path);
            } else {
                recipes.add(make(path, pick(KINDS)));
            }
        }
    }

    private String newPath() {
        String path;
        do {
            boolean isNested = !recipes.isEmpty() && random.nextInt(8) == 0;
            String name = isNested || random.nextInt(4) == 0 ? "n" + used.size() : pick(NAMES);
            path = ZnodePath.child(isNested ? pick(recipes).path : pick(directories), name);
        } while (!used.add(path));
        return path;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private Made make(String path, RecipeKind kind) throws InterruptedException {
        if (kind == RecipeKind.QUEUE) {
            return queue(path);
        }
        List<Integer> sessions =
                new ArrayList<>(IntStream.range(0, SESSIONS).boxed().toList());
        Collections.shuffle(sessions, random);
        int holders = kind == RecipeKind.LOCK || kind == RecipeKind.ELECTION ? 1 : 1 + random.nextInt(2);
        int all = holders + random.nextInt(3);
        for (int i = 0; i < all; i++) {
            PinfoldClient client = clients.get(sessions.get(i));
            CompletableFuture<?> granted = switch (kind) {
                case LOCK -> DistributedLock.at(client, path).acquireAsync();
                case ELECTION -> LeaderElection.builder(client, path).build().campaignAsync();
                case SEMAPHORE ->
                    DistributedSemaphore.builder(client, path)
                            .permits(holders)
                            .build()
                            .acquireAsync();
                default ->
                    i == holders
                            ? DistributedReadWriteLock.at(client, path).write().acquireAsync()
                            : DistributedReadWriteLock.at(client, path).read().acquireAsync();
            };
            if (i < holders) {
                granted.join();
            } else {
                String directory = kind == RecipeKind.SEMAPHORE ? path + "/locks" : path;
                int expected = i + 1 - (kind == RecipeKind.SEMAPHORE ? holders : 0);
                await().atMost(Duration.ofSeconds(60))
                        .pollInterval(Duration.ofMillis(2))
                        .until(() ->
                                client.exists(directory).map(Stat::numChildren).orElse(0) == expected);
            }
        }
        return new Made(path, kind, sessions.subList(0, holders), sessions.subList(holders, all), 0, 0);
    }

    private Made queue(String path) throws InterruptedException {
        int items = random.nextInt(4);
        int dead = random.nextInt(2);
        try (WorkQueue<String> queue = WorkQueue.builder(clients.get(0), path, Codec.TEXT)
                .bucketSize(2)
                .build()) {
            queue.put("first");
            if (dead == 0) {
                queue.take().ack();
            } else {
                queue.take().reject("broken");
            }
            for (int i = 0; i < items; i++) {
                queue.put("item");
            }
        }
        return new Made(path, RecipeKind.QUEUE, List.of(), List.of(), items, dead);
    }

    /** Protects some directories and recipes. What is below them keeps its open access control list. */
    void protect() {
        for (int i = 0; i < 2; i++) {
            secrets.add(pick(directories.subList(1, directories.size())));
            secrets.add(pick(recipes).path);
        }
        secrets.forEach(path -> clients.get(0).setAcl(path, Acl.CREATOR_ALL));
    }

    boolean isPublic(Made recipe) {
        return secrets.stream().noneMatch(secret -> (recipe.path + "/").startsWith(secret + "/"));
    }

    /** {@return the recipes that are never granted to their waiters} Each session releases everything once it no longer waits. */
    Set<String> deadlocked() {
        Set<Integer> finished = new HashSet<>();
        Predicate<Made> isGranted = recipe -> !recipe.kind.isBlocking()
                || recipe.waiters.isEmpty()
                || (recipe.kind == RecipeKind.SEMAPHORE
                        ? !Collections.disjoint(finished, recipe.holders)
                        : finished.containsAll(recipe.holders));
        for (int round = 0; round < SESSIONS * SESSIONS; round++) {
            int session = round % SESSIONS;
            if (recipes.stream()
                    .filter(recipe -> recipe.waiters.contains(session))
                    .allMatch(isGranted)) {
                finished.add(session);
            }
        }
        return recipes.stream().filter(isGranted.negate()).map(Made::path).collect(Collectors.toSet());
    }

    @Override
    public void close() {
        clients.forEach(PinfoldClient::close);
    }
}
