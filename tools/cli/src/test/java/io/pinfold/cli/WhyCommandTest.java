package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.groups.Group;
import io.pinfold.groups.Membership;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.Permits;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code pinfold why} says, with numbers and times left out. */
@Tag("slow")
class WhyCommandTest extends CommandScene {
    @Test
    void aLockHasAHolderAndWaitersInOrder() throws InterruptedException {
        try (Lease held = lock("/l/a", "one").acquire()) {
            CompletableFuture<Lease> second = lock("/l/a", "two").acquireAsync();
            waiters("/l/a", 1);
            CompletableFuture<Lease> third = lock("/l/a", "three").acquireAsync();
            waiters("/l/a", 2);

            String expected = """
                    /l/a: lock, held, 2 waiters
                      note: elections of Curator's LeaderSelector look the same
                      holder         one  token N  requested T  session S
                      waiter         two  token N  since T  session S
                      waiter         three  token N  since T  session S
                      no fault was found in the znodes
                    """;
            assertSays(0, expected, why("/l/a"));
            assertSays(0, expected, why(held.path()));
            second.cancel(false);
            third.cancel(false);
        }
    }

    /** The names take 18 MB, which is more than a client accepts by default. */
    @Test
    void aWideParentIsExamined() {
        List<String> paths = IntStream.range(0, 1_200)
                .mapToObj(i -> "/wide/" + i + "x".repeat(15_000))
                .toList();
        client.create("/wide", null);
        paths.forEach(path -> client.create(path, null));
        client.create("/wide/last", null, CreateMode.EPHEMERAL);
        try {
            Invocation run = why("/wide");

            assertTrue(run.out().startsWith("/wide: group, 1 member"), run.err());
            assertTrue(run.out().contains("1200 znodes here belong to no session"), run.out());
        } finally {
            paths.forEach(client::delete); // the deadlock searches of the other tests would read them
        }
    }

    @Test
    void aHolderThatWaitsForItsOwnLockIsFound() throws InterruptedException {
        try (Lease held = lock("/l/self", "one").acquire()) {
            CompletableFuture<Lease> again = lock("/l/self", "one").acquireAsync();
            waiters("/l/self", 1);

            Invocation run = why("/l/self");

            assertTrue(held.isHeld());
            assertTrue(run.out().contains("\n  ? one both holds and waits at this path; "), run.out());
            assertTrue(run.out().contains("blocks itself forever, but this is normal for two threads"), run.out());
            assertFalse(run.out().contains("no fault was found in the znodes"), run.out());
            assertEquals(1, run.exitCode());
            again.cancel(false);
        }
    }

    @Test
    void clientsThatWaitForEachOtherAreFound() throws InterruptedException {
        try (PinfoldClient other = PinfoldClient.connect(server.connectString());
                Lease left = lock("/l/left", "one").acquire();
                Lease right = lock(other, "/l/right", "two").acquire()) {
            assertTrue(left.isHeld() && right.isHeld());
            CompletableFuture<Lease> forRight = lock("/l/right", "one").acquireAsync();
            CompletableFuture<Lease> forLeft = lock(other, "/l/left", "two").acquireAsync();
            waiters("/l/left", 1);
            waiters("/l/right", 1);

            assertSays(1, """
                    /l/left: lock, held, 1 waiter
                      note: elections of Curator's LeaderSelector look the same
                      holder         one  token N  requested T  session S
                      waiter         two  token N  since T  session S
                      ! deadlock, if the same threads hold and wait: two (session S) waits for /l/left, which one (session S)\
                     holds; one (session S) waits for /l/right, which two (session S) holds; all of them have waited since T;\
                     restart one of these processes, and acquire these locks in the same order everywhere
                    """, why("/l/left"));
            forRight.cancel(false);
            forLeft.cancel(false);
        }
    }

    @Test
    void partThatMayNotBeReadLeavesADoubt() throws InterruptedException {
        try (PinfoldClient ada = PinfoldClient.connect(server.connectString());
                Lease held = lock("/l/doubt", "one").acquire()) {
            ada.addAuth("digest", "ada:secret".getBytes(UTF_8));
            ada.create("/hidden", null, CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));
            assertSays(0, """
                    /l/doubt: lock, held, no waiters
                      note: elections of Curator's LeaderSelector look the same
                      holder         one  token N  requested T  session S
                      no fault was found in the znodes
                    """, why(held.path()));

            CompletableFuture<Lease> second = lock("/l/doubt", "two").acquireAsync();
            waiters("/l/doubt", 1);
            assertSays(1, """
                    /l/doubt: lock, held, 1 waiter
                      note: elections of Curator's LeaderSelector look the same
                      holder         one  token N  requested T  session S
                      waiter         two  token N  since T  session S
                      ? a deadlock with other locks cannot be ruled out: you may not read /hidden
                    """, why("/l/doubt"));
            second.cancel(false);
            ada.delete("/hidden");
        }
    }

    @Test
    void whatBelongsToNoSessionIsFound() throws InterruptedException {
        client.create("/l", null, CreateOptions.PERSISTENT.withParents());
        client.create("/l/o", null);
        client.create("/l/o/lock-", null, CreateMode.PERSISTENT_SEQUENTIAL);
        client.create("/l/o/notes", null);

        assertSays(1, """
                /l/o: lock, free
                  note: elections of Curator's LeaderSelector look the same
                  ! /l/o/lock-0000000000 is named like a lock node but is persistent: Pinfold clients ignore it, \
                and Curator clients wait behind it forever; delete it, unless it is the path of another recipe
                  ! 2 children are not part of the recipe and ignored: lock-0000000000, notes
                """, why("/l/o"));
    }

    @Test
    void recipesThatShareAPathByMistakeAreFound() throws InterruptedException {
        try (Lease lock = lock("/mixed", "one").acquire();
                Lease writer = DistributedReadWriteLock.builder(client, "/mixed")
                        .owner("two")
                        .build()
                        .write()
                        .acquire()) {
            assertTrue(lock.isHeld() && writer.isHeld());

            assertSays(1, """
                    /mixed: lock and read-write lock, 1 holder, no waiters
                      note: elections of Curator's LeaderSelector look the same
                      holder         one  token N  requested T  session S
                      writer         two  token N  requested T  session S
                      ! different recipes use this path, and they do not exclude each other
                    """, why("/mixed"));
        }
    }

    @Test
    void lockThatKazooMayHoldAsWellIsNotCalledSound() throws InterruptedException {
        String kazoos = "/python/0123456789abcdef0123456789abcdef__lock__";
        client.create(kazoos, "worker.py".getBytes(UTF_8), CreateOptions.EPHEMERAL_SEQUENTIAL.withParents());
        assertSays(0, """
                /python: lock, held, no waiters
                  note: elections of Curator's LeaderSelector look the same
                  holder         worker.py  token N  requested T  session S  (another library, such as Curator)
                  no fault was found in the znodes
                """, why("/python"));
        CompletableFuture<Lease> waiter = lock("/python", "two").acquireAsync();
        waiters("/python", 1);

        assertSays(1, """
                /python: lock, held, 1 waiter
                  note: elections of Curator's LeaderSelector look the same
                  holder         worker.py  token N  requested T  session S  (another library, such as Curator)
                  waiter         two  token N  since T  session S
                  ? a kazoo client may also hold the lock, because kazoo's Lock waits for other clients only with \
                extra_lock_patterns=["lock-"]
                """, why("/python"));
        waiter.cancel(true);
    }

    @Test
    void anElectionHasALeader() throws InterruptedException {
        try (LeaderElection election = LeaderElection.builder(client, "/e")
                        .candidate("node-1")
                        .metadata("here:1")
                        .build();
                Leadership leadership = election.campaign()) {
            assertTrue(leadership.isHeld());

            assertSays(0, """
                    /e: election, led, no other candidates
                      leader         node-1  token N  requested T  session S  (here:1)
                      no fault was found in the znodes
                    """, why("/e"));
        }
    }

    @Test
    void rateLimiterShowsWhatWasUsedAtTheLastWrite() throws InterruptedException {
        DistributedRateLimiter.at(client, "/r", 5, Duration.ofHours(1))
                .named("a")
                .acquire(2);

        assertSays(0, """
                /r: rate limiter, 1 name
                  /r/3600000ms/61/a: 2 of 5 permits in 3600000 ms were used at the last write, at T
                  no fault was found in the znodes
                """, why("/r"));
    }

    @Test
    void aSemaphoreHasASizeOrProcessesMayDiffer() throws InterruptedException {
        DistributedSemaphore semaphore = DistributedSemaphore.builder(client, "/s")
                .permits(3)
                .owner("one")
                .build();
        try (Permits permits = semaphore.acquire(2)) {
            assertEquals(2, permits.count());
            assertSays(0, """
                    /s: semaphore, 2 given out, no waiters
                      size: 3
                      permit         one  token N  requested T  session S
                      permit         one  token N  requested T  session S
                      no fault was found in the znodes
                    """, why("/s"));

            semaphore.resize(1);
            assertSays(1, """
                    /s: semaphore, 2 given out, no waiters
                      size: 1
                      permit         one  token N  requested T  session S
                      permit         one  token N  requested T  session S
                      ! 2 permits are held, but the size is 1: the semaphore was shrunk, or processes assume different sizes
                    """, why("/s"));
        }
        client.set("/s", new byte[0]);
        Invocation run = why("/s");
        assertTrue(run.out().contains("! the number of permits is not stored"), run.out());
    }

    @Test
    void aQueueHasItemsAndClaims() throws InterruptedException {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/q", Codec.TEXT)) {
            queue.put("a");
            queue.put("b");
            assertSays(1, """
                    /q: queue, 2 items, no claims
                      items: 2
                      delayed: 0
                      dead letters: 0
                      oldest since: T
                      ! items are due but none is claimed: no consumer is running, or none has claimed one yet
                    """, why("/q"));

            Delivery<String> taken = queue.take();
            Invocation run = why("/q");
            assertEquals(0, run.exitCode(), run.out());
            assertTrue(run.out().startsWith("/q: queue, 2 items, 1 claim\n"), run.out());
            taken.ack();
        }
    }

    /** Reading the first item of every key would time out on a slow link, so the second key's item is unreadable. */
    @Test
    void itemsBehindADelayAreNoBacklogAndAreFoundByTheirNames() throws InterruptedException {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/delays", Codec.TEXT)) {
            for (String key : List.of("a", "b")) {
                queue.put("tomorrow", PutOptions.DEFAULT.withKey(key).withDelay(Duration.ofDays(1)));
                queue.put("behind", PutOptions.DEFAULT.withKey(key));
            }
            String bucket = "/delays/items/0000000000";
            String third = client.children(bucket).stream()
                    .filter(name -> name.endsWith(".0000000002"))
                    .findFirst()
                    .orElseThrow();
            client.setAcl(bucket + "/" + third, List.of(new Acl(Acl.ADMIN, "world", "anyone")));

            assertSays(0, """
                    /delays: queue, 4 items, no claims
                      items: 4
                      delayed: 2
                      dead letters: 0
                      oldest since: T
                      behind a delay: 2
                      no fault was found in the znodes
                    """, why("/delays"));

            queue.put("first", PutOptions.DEFAULT.withKey("c"));
            queue.put("tomorrow", PutOptions.DEFAULT.withKey("c").withDelay(Duration.ofDays(1)));
            assertEquals(1, why("/delays").exitCode());
        }
    }

    @Test
    void aGroupHasMembers() throws InterruptedException {
        try (Group<String> group = Group.at(client, "/g", Codec.TEXT);
                Membership<String> membership = group.join("node-1", "here:1")) {
            assertEquals("node-1", membership.id());
            assertSays(0, """
                    /g: group, 1 member
                      member         node-1  token N  since T  session S  (here:1)
                      no fault was found in the znodes
                    """, why("/g"));
        }
    }

    /** Somebody may have named the directory of the locks. */
    @Test
    void pathWhoseUseIsUnknownIsNotCalledSound() throws InterruptedException {
        try (Lease held = lock("/directory/a", "one").acquire()) {
            assertTrue(held.isHeld());

            assertSays(1, """
                    /directory: znode, not used by a known recipe
                      ? nothing was examined: name the path of a lock, an election, a semaphore, a queue or a group, such as /directory/a
                    """, why("/directory"));
        }
    }

    @Test
    void internalZnodesAreNotSuggested() {
        client.create("/marked", null);
        client.create("/marked/_pinfold-marks", null);
        assertTrue(why("/marked").out().strip().endsWith("a queue or a group"));

        client.create("/marked/orders", null);
        assertTrue(why("/marked").out().strip().endsWith("such as /marked/orders"));
    }

    @Test
    void aPathThatIsNotThereIsSaidSo() {
        assertSays(1, """
                /no/such: nothing, nobody holds or waits
                  ! the path does not exist; its nearest existing ancestor is /
                """, why("/no/such"));
    }

    @Test
    void programsGetJson() throws InterruptedException {
        try (Lease held = lock("/l/json", "\"me\"").acquire()) {
            Invocation run = invoke("why", "--json", "/l/json");

            assertTrue(
                    run.out()
                            .contains("\"role\":\"holder\",\"who\":\"\\\"me\\\"\",\"token\":" + held.fencingToken()
                                    + ",\"since\":\""),
                    run.out());
            assertTrue(run.out().endsWith("\"faults\":[]}" + System.lineSeparator()), run.out());
        }
    }

    private static DistributedLock lock(String path, String owner) {
        return lock(client, path, owner);
    }

    private static DistributedLock lock(PinfoldClient client, String path, String owner) {
        return DistributedLock.builder(client, path).owner(owner).build();
    }

    private static void waiters(String path, int count) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() ->
                        DistributedLock.at(client, path).inspect().waiters().size() == count);
    }

    private static Invocation why(String path) {
        return invoke("why", path);
    }

    private static void assertSays(int exitCode, String expected, Invocation run) {
        String said = run.out()
                .replaceAll("token \\d+", "token N")
                .replaceAll("(since|requested|write, at):? [-0-9T:.]+Z", "$1 T")
                .replaceAll("session 0x[0-9a-f]+", "session S");
        assertEquals(expected.replace("since: T", "since T"), said, run.err());
        assertEquals(exitCode, run.exitCode());
    }
}
