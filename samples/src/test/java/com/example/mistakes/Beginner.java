package com.example.mistakes;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;

import io.pinfold.Acl;
import io.pinfold.WatchMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.groups.Group;
import io.pinfold.groups.TypedServiceRegistry;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.ThreadOwnedLock;
import io.pinfold.queue.WorkQueue;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Small programs with one mistake each, and what their author then reads. They run side by side, in a process without a logger. */
final class Beginner {
    /** A program, with a client of its own. */
    interface Program {
        void run(PinfoldClient client) throws Exception;
    }

    /** @param message the end of a line of the output; {@code *} stands for any text */
    record Mistake(String name, String message, Program program) {
        @Override
        public String toString() {
            return name;
        }
    }

    private final String server;
    private final String closedPort;

    Beginner(String server, String closedPort) {
        this.server = server;
        this.closedPort = closedPort;
    }

    List<Mistake> mistakes() {
        return List.of(
                new Mistake(
                        "no server",
                        "no server has answered since the client began to connect: * (Connection refused). The"
                                + " client keeps trying.",
                        client -> DistributedLock.at(PinfoldClient.connect(closedPort), "/no-server")
                                .acquire()),
                new Mistake(
                        "the port of another program",
                        "no server has answered since the client began to connect: * (it does not answer). The"
                                + " client keeps trying.",
                        client -> {
                            try (ServerSocket other = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
                                PinfoldClient wrong = PinfoldClient.connect("127.0.0.1:" + other.getLocalPort());
                                DistributedLock.at(wrong, "/wrong-port").acquire();
                            }
                        }),
                new Mistake(
                        "a URL as address",
                        "The connect string \"http://*\" cannot be used: it begins with \"http://\"; remove that"
                                + " prefix. Expected: host:port,host:port/chroot",
                        client -> PinfoldClient.connect("http://" + server)),
                new Mistake(
                        "a forgotten close",
                        "lease-forgotten path=/forgotten reason=the lease from *(Beginner.java:*) was garbage"
                                + " collected without close(), and is held until the client is closed. Acquire it in"
                                + " try-with-resources",
                        client -> {
                            DistributedLock.at(client, "/forgotten").acquire();
                            System.gc();
                        }),
                new Mistake(
                        "acquired twice",
                        "lock-held-by-waiter path=/twice reason=a thread waits at *(Beginner.java:*) while its"
                                + " own lease from *(Beginner.java:*) is open. The lock is not reentrant: close that lease"
                                + " first, or use NamedLocks in both places. Each asJavaLock() object is reentrant only by"
                                + " itself. Ignore this if another thread will close it",
                        client -> {
                            DistributedLock lock = DistributedLock.at(client, "/twice");
                            try (Lease outer = lock.acquire();
                                    Lease inner = lock.acquire()) {
                                System.out.println("Never printed");
                            }
                        }),
                new Mistake("closed twice", "The second close did nothing: HELD", client -> {
                    DistributedLock lock = DistributedLock.at(client, "/closed-twice");
                    Lease first = lock.acquire();
                    first.close();
                    try (Lease second = lock.acquire()) {
                        first.closeAsync().join();
                        System.out.println("The second close did nothing: " + second.state());
                    }
                }),
                new Mistake(
                        "a lease after close",
                        "The lease /released/* is RELEASED. Stop the work, or acquire a new lease",
                        client -> {
                            Lease lease =
                                    DistributedLock.at(client, "/released").acquire();
                            lease.close();
                            lease.ensureHeld();
                        }),
                new Mistake(
                        "a client after close",
                        "The client is closed; the call on /closed-client/* had no effect. Close the client last",
                        client -> {
                            client.close();
                            DistributedLock.at(client, "/closed-client").acquire();
                        }),
                new Mistake(
                        "an election after close",
                        "The election /closed-election is closed. Build a new one to campaign again",
                        client -> {
                            LeaderElection election = LeaderElection.at(client, "/closed-election");
                            election.close();
                            election.start();
                        }),
                new Mistake(
                        "started twice",
                        "The election /started is already running. Call run, runAsync or start once",
                        client -> {
                            LeaderElection election = LeaderElection.at(client, "/started");
                            election.start();
                            election.start();
                        }),
                new Mistake(
                        "unlocked by another thread",
                        "This thread does not hold DistributedLock[/thread]. Unlock it in the thread that locked"
                                + " it, or use a Lease",
                        client -> {
                            ThreadOwnedLock lock =
                                    DistributedLock.at(client, "/thread").asJavaLock();
                            CompletableFuture.runAsync(lock::lock, NEW_THREAD).join();
                            lock.unlock();
                        }),
                new Mistake(
                        "a null client",
                        "The client for /null-client is null",
                        client -> DistributedLock.at(null, "/null-client")),
                new Mistake(
                        "a null item",
                        "Cannot put null into /null-item: its codec needs an item",
                        client -> WorkQueue.at(client, "/null-item", Codec.TEXT).put(null)),
                new Mistake(
                        "zero permits",
                        "The initial size of the semaphore /zero must be at least 1, not 0",
                        client -> DistributedSemaphore.builder(client, "/zero").permits(0)),
                new Mistake(
                        "a session timeout of zero",
                        "The session timeout must be positive, not PT0S",
                        client -> PinfoldClient.builder(server)
                                .sessionTimeout(Duration.ZERO)
                                .build()),
                new Mistake(
                        "a semaphore without a size",
                        "The size of the semaphore /no-size is not known. Set it with builder(...).permits(n) or"
                                + " resize(n)",
                        client -> DistributedSemaphore.at(client, "/no-size").acquire()),
                new Mistake(
                        "a slash too many",
                        "The path \"/locks/slash/\" ends with '/'. A valid path looks like /app/orders",
                        client -> DistributedLock.at(client, "/locks/slash/")),
                new Mistake(
                        "a slash too few",
                        "The path \"locks/no-slash\" does not start with '/'. A valid path looks like /app/orders",
                        client -> DistributedLock.at(client, "locks/no-slash")),
                new Mistake(
                        "a key with a slash",
                        "The key \"/limit\" starts with '/', but keys are relative to /config. Remove the slash",
                        client -> ConfigTree.at(client, "/config").value("/limit", Codec.INT_TEXT, 1)),
                new Mistake(
                        "a missing parent",
                        "The znode /missing/child cannot be created: its parent /missing does not exist. Create"
                                + " that first, or use CreateOptions.withParents()",
                        client -> client.create("/missing/child", null)),
                new Mistake(
                        "a znode with children",
                        "The znode /full has children. Delete them first, or delete recursively",
                        client -> {
                            client.create("/full/child", null, CreateOptions.PERSISTENT.withParents());
                            client.delete("/full");
                        }),
                new Mistake(
                        "a swallowed interrupt",
                        "The thread was interrupted before the call on /interrupted, so nothing was sent."
                                + " Thread.interrupted() clears the flag",
                        client -> {
                            Thread.currentThread().interrupt();
                            client.get("/interrupted");
                        }),
                new Mistake(
                        "an exception of a leader",
                        "election-body-failed path=/failing-leader reason=the leader resigns, backs off and"
                                + " rejoins. What it has started is not stopped, so it must undo that before it throws",
                        client -> LeaderElection.at(client, "/failing-leader").run(leadership -> {
                            throw new IllegalStateException("no database");
                        })),
                new Mistake(
                        "an exception of a handler",
                        "queue-handler-failed path=/failing-handler item=* delivery=1 reason=the item returns to"
                                + " the queue, or becomes a dead letter",
                        client -> {
                            WorkQueue<String> queue = WorkQueue.at(client, "/failing-handler", Codec.TEXT);
                            queue.put("item");
                            queue.consume(1, delivery -> {
                                throw new IllegalStateException("no printer");
                            });
                        }),
                new Mistake("an exception of a watcher", "IllegalStateException: no cache", client -> {
                    client.exists("/failing-watcher", event -> {
                        throw new IllegalStateException("no cache");
                    });
                    client.create("/failing-watcher", null);
                }),
                new Mistake(
                        "a value that is too large",
                        "The request on /large takes * bytes, but servers accept at most 1048575 bytes. Compress or"
                                + " split the data, or store it elsewhere",
                        client -> client.create("/large", new byte[2_000_000])),
                new Mistake(
                        "no permission",
                        "The client has no permission to create /private/*: that requires CREATE on its parent"
                                + " /private. Its identities come from addAuth, SASL and its certificate; whoAmI() lists them",
                        client -> {
                            client.create("/private", null, CreateOptions.PERSISTENT.withAcl(Acl.READ_ONLY));
                            DistributedLock.at(client, "/private").acquire();
                        }),
                new Mistake(
                        "two clients with one id",
                        "Another member has the id worker: /workers/worker exists. If it belongs to a process"
                                + " that was killed, join with a timeout to wait until its session ends",
                        client -> {
                            Group.at(client, "/workers", Codec.TEXT).join("worker", "");
                            Group.at(PinfoldClient.connect(server), "/workers", Codec.TEXT)
                                    .join("worker", "");
                        }),
                new Mistake(
                        "a blocked callback",
                        "callback-blocked client=client reason=a callback is blocking all later ones, perhaps"
                                + " because it waits for one of them. Move slow work to your own thread",
                        client -> {
                            client.watch("/blocked", WatchMode.PERSISTENT, event -> new CompletableFuture<>().join());
                            client.create("/blocked", null);
                            client.delete("/blocked");
                        }),
                new Mistake(
                        "a callback that waits for a call",
                        "A callback must not wait for another asynchronous call of the same client: *. Use"
                                + " thenCompose(...), or the blocking call of PinfoldClient",
                        client -> {
                            client.exists(
                                    "/joining",
                                    event ->
                                            client.async().get("/joining", null).join());
                            client.create("/joining", null);
                        }),
                new Mistake(
                        "a clock that is behind",
                        "job-clock-wrong path=/behind reason=the clock of this process says *, but the job last"
                                + " ran at *, so this process runs nothing. Set its clock",
                        client -> {
                            JobGuard.Builder job =
                                    JobGuard.builder(client, "/behind").period(Duration.ofHours(1));
                            job.build().runIfDue(run -> {});
                            job.clock(Clock.offset(Clock.systemUTC(), Duration.ofDays(-1)))
                                    .build()
                                    .runIfDue(run -> {});
                        }),
                new Mistake(
                        "a clock that is behind, for a job that runs at most once",
                        "job-clock-wrong path=/once reason=the clock of this process says *. Either its clock is behind:"
                                + " set it. Or the clocks were ahead at that run: *",
                        client -> {
                            JobGuard.Builder job = JobGuard.builder(client, "/once")
                                    .period(Duration.ofHours(1))
                                    .atMostOnce();
                            job.build().runIfDue(run -> {});
                            job.clock(Clock.offset(Clock.systemUTC(), Duration.ofDays(-1)))
                                    .build()
                                    .runIfDue(run -> {});
                        }),
                new Mistake(
                        "a clock that is ahead",
                        "job-clock-wrong path=/ahead reason=a process whose clock is ahead ran the job at *, so"
                                + " its run is ignored. Set the clock of that process",
                        client -> {
                            JobGuard.Builder job =
                                    JobGuard.builder(client, "/ahead").period(Duration.ofHours(1));
                            JobGuard right = job.build();
                            job.clock(Clock.offset(Clock.systemUTC(), Duration.ofDays(1)))
                                    .build()
                                    .runIfDue(run -> {});
                            right.runIfDue(run -> {});
                        }),
                new Mistake(
                        "a missing dependency",
                        "The payloads of /services need Jackson Databind. Add the dependency"
                                + " com.fasterxml.jackson.core:jackson-databind*",
                        client -> TypedServiceRegistry.at(client, "/services", String.class)));
    }

    /** Runs all programs until the process is ended. */
    public static void main(String[] args) throws InterruptedException {
        for (Mistake mistake : new Beginner(args[0], args[1]).mistakes()) {
            PinfoldClient client = PinfoldClient.connect(args[0]);
            new Thread(() -> {
                        try {
                            mistake.program().run(client);
                        } catch (Exception e) {
                            System.out.println(e);
                        }
                    })
                    .start();
        }
        new CountDownLatch(1).await();
    }
}
