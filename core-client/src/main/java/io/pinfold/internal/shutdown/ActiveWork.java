package io.pinfold.internal.shutdown;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pinfold.internal.shutdown.Admission.Caller;
import io.pinfold.internal.shutdown.HeldLeases.Held;
import io.pinfold.mistakes.MistakeLog;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The leases of one client, including all its namespaces, and the application's work under them. Thread-safe. */
public final class ActiveWork {
    private static final MistakeLog LOG = new MistakeLog(ActiveWork.class);
    /** The work of all clients whose code a thread is running, outermost first. Another thread may end a call. */
    private static final ThreadLocal<List<Entry>> CURRENT = ThreadLocal.withInitial(CopyOnWriteArrayList::new);

    /** The work under one lease, or under a set of leases. */
    public interface Work {
        /** {@return the znodes of the leases} */
        List<String> paths();

        /** {@return the threads that run its code now} */
        List<Thread> threads();

        /** {@return an object that is equal for all work that cannot end while this work's code runs} */
        Object group();

        /** {@return whether it ends without further help, unlike the work of a leader whose election is still open} */
        boolean isFinishing();

        /** {@return whether it is the handler or the subscriber of a queue} */
        default boolean isHandler() {
            return false;
        }

        /** One of its leases was reported as lost, so the code may stop early even if the loss is not final. */
        void lossReported();
    }

    /** Requests of a recipe that run none of the application's code. */
    private record Requests(List<String> paths, Object group, boolean isFinishing) implements Work {
        @Override
        public List<Thread> threads() {
            return List.of();
        }

        @Override
        public void lossReported() {}
    }

    /** The registration of one piece of work. */
    public final class Entry {
        private final long number = entriesSoFar.getAndIncrement();
        private final Work work;
        /** Completes first, so that recipes release their znodes before a closing client ends the session. */
        private final CompletableFuture<Void> finished = new CompletableFuture<>();

        private final CompletableFuture<Void> removed = new CompletableFuture<>();
        private volatile boolean givenUp;

        private Entry(Work work) {
            this.work = work;
        }

        /** {@return the action that ends a call of the work's code, which begins in the calling thread} */
        public Runnable enter() {
            List<Entry> current = CURRENT.get();
            current.add(this);
            return () -> current.remove(this);
        }

        /** Ends all waiting for the work. Removing it twice has no effect. */
        public void remove() {
            finished.complete(null);
            entries.remove(number);
            unindex();
            removed.complete(null);
        }

        /** Lets the work be found by its current leases. */
        public void index() {
            work.paths().forEach(path -> leases.workUnder(path).add(this));
            if (finished.isDone()) {
                unindex();
            }
        }

        private void unindex() {
            work.paths().forEach(path -> leases.workUnder(path).remove(this));
        }

        Work work() {
            return work;
        }

        CompletableFuture<Void> finished() {
            return finished;
        }
    }

    private final AtomicLong entriesSoFar = new AtomicLong();
    private final AtomicLong leasedWorkSoFar = new AtomicLong();
    /** Ordered, so that simulations are repeatable. */
    private final NavigableMap<Long, Entry> entries = new ConcurrentSkipListMap<>();

    private final HeldLeases<Entry> leases = new HeldLeases<>();
    private volatile WorkHooks hooks = WorkHooks.NONE;

    ActiveWork() {}

    HeldLeases<Entry> leases() {
        return leases;
    }

    /** {@return the hooks of the application's framework} */
    public WorkHooks hooks() {
        return hooks;
    }

    /**
     * Replaces the hooks.
     *
     * @param hooks apply to the client and all its namespaces
     */
    public void setHooks(WorkHooks hooks) {
        this.hooks = hooks;
    }

    /**
     * {@return the registration of work that begins}
     *
     * @param work the work
     */
    public Entry add(Work work) {
        if (!(work instanceof Requests)) {
            leasedWorkSoFar.incrementAndGet();
        }
        Entry entry = new Entry(work);
        entries.put(entry.number, entry);
        entry.index();
        return entry;
    }

    /**
     * {@return the registration of requests that need a working client, such as a claim that may have to be returned} A
     * closing client waits for it as for running code. Register first and then check the {@link Admission}, so that
     * the client cannot miss the requests.
     *
     * @param path the path of the recipe
     */
    public Entry addRequests(String path) {
        return add(new Requests(List.of(path), new Object(), true));
    }

    /**
     * {@return the registration of requests on which none of the application's code depends} A closing client waits for
     * them only in its last step, while its terms end, so that they cannot use up the time of a leader.
     *
     * @param path the path of the recipe
     */
    public Entry addBackgroundRequests(String path) {
        return add(new Requests(List.of(path), new Object(), false));
    }

    /** {@return a future that completes when neither finishing work nor any requests are active} */
    CompletableFuture<Void> withoutFinishingWorkOrRequests() {
        return without(work -> work.isFinishing() || work instanceof Requests);
    }

    /** Ends all waiting for {@linkplain #addRequests requests}, because the client no longer sends any. */
    void removeRequests() {
        remove(Requests.class::isInstance);
    }

    /**
     * Records that the holder of a lease was told that it is lost, although it may recover.
     *
     * @param path the znode of the lease
     */
    public void lossReported(String path) {
        leases.workUnder(path).forEach(entry -> entry.work.lossReported());
    }

    /**
     * Lets a lease count as running work once the JVM shuts down, even while no recipe runs code under it. It is meant for
     * the tasks that Pinfold hands out, such as a queue item.
     *
     * @param path the znode of the lease
     */
    public void countAsWork(String path) {
        leases.countAsWork(path);
    }

    /**
     * Reverses {@link #countAsWork} for a lease that is kept after its task has finished.
     *
     * @param path the znode of the lease
     */
    public void stopCountingAsWork(String path) {
        leases.stopCountingAsWork(path);
    }

    /** Ends all waiting for the selected work and for its leases. */
    void remove(Predicate<Work> which) {
        for (Entry entry : select(which)) {
            entry.work.paths().stream()
                    .filter(path -> leases.workUnder(path).remove(entry))
                    .forEach(leases::remove);
            entry.remove();
        }
    }

    /**
     * {@return a future that completes when the selected work that is active now has ended}
     *
     * @param which selects the work
     */
    public CompletableFuture<Void> ended(Predicate<Work> which) {
        return CompletableFuture.allOf(
                select(which).stream().map(entry -> entry.removed).toArray(CompletableFuture<?>[]::new));
    }

    /**
     * {@return a future that completes when none of the selected work is active} It also waits for work that begins
     * meanwhile.
     *
     * @param which selects the work
     */
    public CompletableFuture<Void> without(Predicate<Work> which) {
        return without(which, lease -> false);
    }

    /** {@return a future that completes when neither the selected work nor one of the selected leases is active} */
    CompletableFuture<Void> without(Predicate<Work> work, Predicate<Held> held) {
        return leases.has(held) || has(work)
                ? CompletableFuture.allOf(leases.ended(held), ended(work)).thenCompose(done -> without(work, held))
                : completedFuture(null);
    }

    List<String> leasesOf(Thread thread) {
        return select(work -> work.threads().contains(thread)).stream()
                .flatMap(entry -> entry.work.paths().stream())
                .toList();
    }

    List<Work> all() {
        return entries.values().stream().map(Entry::work).toList();
    }

    /**
     * {@return whether any of the selected work is active}
     *
     * @param which selects the work
     */
    public boolean has(Predicate<Work> which) {
        return entries.values().stream().anyMatch(entry -> which.test(entry.work));
    }

    /** {@return how often the application's work has begun} The requests of recipes do not count, because a blocked call makes them too. */
    public long leasedWorkSoFar() {
        return leasedWorkSoFar.get();
    }

    /** {@return whether any of the application's work is active that ends by itself} */
    public boolean hasFinishingLeasedWork() {
        return has(work -> work.isFinishing() && !(work instanceof Requests));
    }

    /** {@return the work whose code the calling thread is running} */
    public List<Work> current() {
        return currentEntries().stream().map(Entry::work).toList();
    }

    /** {@return what kind of code the calling thread is running} */
    Caller caller() {
        List<Work> running = current();
        if (running.isEmpty()) {
            return Caller.OTHER;
        }
        return running.stream().anyMatch(Work::isHandler) ? Caller.HANDLER : Caller.WORK;
    }

    List<Entry> currentEntries() {
        return CURRENT.get().stream()
                .filter(entry -> entry.equals(entries.get(entry.number)))
                .toList();
    }

    /** {@return a mark that separates the work that has begun from all later work} */
    long mark() {
        return entriesSoFar.get();
    }

    /** {@return the application's unfinished work that began after a mark} */
    Stream<Entry> begunSince(long mark) {
        return entries.tailMap(mark).values().stream()
                .filter(entry -> !(entry.work instanceof Requests) && !entry.finished.isDone());
    }

    /** {@return selects the work that cannot end while the calling thread waits} */
    public Predicate<Work> ofCallingThread() {
        Thread caller = Thread.currentThread();
        return inGroupsOf(select(work ->
                work.threads().stream().anyMatch(thread -> thread.equals(caller) || waitsForShutdownHooks(thread))));
    }

    /** {@return selects the work for which a wait has timed out already} */
    public Predicate<Work> givenUp() {
        return inGroupsOf(
                entries.values().stream().filter(entry -> entry.givenUp).toList());
    }

    /**
     * Logs the selected work, for which the caller no longer waits.
     *
     * @param which selects the work
     * @param consequence what happens to its leases
     */
    public void giveUp(Predicate<Work> which, String consequence) {
        for (Entry entry : select(which)) {
            entry.givenUp = true;
            LOG.warn(
                    "leased-code-still-running lease={} reason=closing no longer waits for it (threads: {}); {}",
                    String.join(",", entry.work.paths()),
                    entry.work.threads().stream().map(Thread::getName).toList(),
                    consequence);
        }
    }

    private List<Entry> select(Predicate<Work> which) {
        return entries.values().stream().filter(entry -> which.test(entry.work)).toList();
    }

    private static Predicate<Work> inGroupsOf(List<Entry> members) {
        List<Object> groups = members.stream().map(entry -> entry.work.group()).toList();
        return work -> groups.contains(work.group());
    }

    /** Code that has called {@code System.exit} never returns. */
    private static boolean waitsForShutdownHooks(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }
}
