package io.pinfold.console.history;

import io.pinfold.console.monitor.Health;
import io.pinfold.console.monitor.RecipeTotals;
import io.pinfold.server.admin.AdminHttpServer;
import io.pinfold.server.admin.MemberInfo;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Takes a reading of the member every two seconds, whether or not somebody looks, and adds it to the history. Confined to the console's
 * thread, except for {@link #start} and {@link #close}.
 */
public final class HistoryRecorder implements AutoCloseable {
    private static final long PERIOD_MILLIS = 2_000;
    private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** So long after the start, a missing leader or member is no news. */
    private static final long STARTING_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** An older reading does not describe the present. */
    private static final long PRESENT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** How long the end of a server waits for the last reading, and then for the disk. */
    private static final long CLOSE_MILLIS = 2_000;

    private final MemberInfo info;
    private final AdminHttpServer.Member member;
    private final ScheduledExecutorService console;
    private final ExecutorService writer;
    private final History history;
    private final LeaderEvents leaders;
    private final MemberEvents members;
    private final AlarmEvents alarms;

    private @Nullable Reading last;
    private Point present = new Point();
    private long presentNanos = System.nanoTime();
    private long savedNanos = System.nanoTime();
    private long savedEvents;
    private boolean isAsking;

    /**
     * Reads the history of a member. Blocks on the disk.
     *
     * @param writer one thread that writes the file; it ends with this recorder
     */
    public HistoryRecorder(
            MemberInfo info, AdminHttpServer.Member member, ScheduledExecutorService console, ExecutorService writer) {
        this.info = info;
        this.member = member;
        this.console = console;
        this.writer = writer;
        this.history = new History(info.dataDir(), writer);
        this.leaders = new LeaderEvents(history);
        this.members = new MemberEvents(history, info.memberId());
        this.alarms = new AlarmEvents(history);
    }

    /** Begins to record, until the console's thread ends. */
    public void start() {
        var _ = console.scheduleWithFixedDelay(this::tick, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** {@return what was recorded} */
    public History history() {
        return history;
    }

    /** {@return the latest reading; nothing is known if there is no recent one} */
    public Point present() {
        return System.nanoTime() - presentNanos < PRESENT_NANOS ? present : new Point();
    }

    private void tick() {
        if (!isAsking) {
            isAsking = true;
            var _ = read().whenCompleteAsync((done, failure) -> isAsking = false, console);
        }
    }

    private CompletableFuture<?> read() {
        return member.ask(Reading::of).thenAcceptAsync(this::record, console);
    }

    private void record(Reading reading) {
        long runningNanos = reading.nanos() - info.startNanos();
        if (last == null) {
            long startMillis = reading.millis() - TimeUnit.NANOSECONDS.toMillis(runningNanos);
            members.started(startMillis, info.version(), info.configuration());
        }
        Point point = last == null ? new Point() : reading.since(last);
        last = reading;
        if (!reading.isCopy()) { // otherwise the leader and the members are those of ZooKeeper
            recordEnsemble(reading, runningNanos < STARTING_NANOS, point);
        }
        Health health = Health.of(info);
        alarms.update(health, reading.millis(), point);
        recordResources(point);
        if (reading.isUpToDate()) {
            point.add(Measure.SESSIONS, reading.sessions()).add(Measure.DATA, reading.dataPercent());
            RecipeTotals totals = health.totals();
            if (totals != null) {
                point.add(Measure.WAITERS, (double) totals.waiters()).add(Measure.ITEMS, (double) totals.items());
            }
        }
        history.add(reading.millis(), point);
        present = point;
        presentNanos = System.nanoTime();
        if (history.eventsAdded() != savedEvents || presentNanos - savedNanos >= SAVE_NANOS) {
            savedEvents = history.eventsAdded();
            savedNanos = presentNanos;
            var _ = history.save();
        }
    }

    private void recordResources(Point point) {
        Runtime runtime = Runtime.getRuntime();
        point.add(
                Measure.HEAP,
                100.0 * (double) (runtime.totalMemory() - runtime.freeMemory()) / (double) runtime.maxMemory());
        long freeBytes = info.directory().get().freeBytes();
        if (freeBytes >= 0) {
            point.add(Measure.DISK, (double) (freeBytes >> 20));
        }
    }

    private void recordEnsemble(Reading reading, boolean isStarting, Point point) {
        leaders.update(reading.leaderships(), reading.nanos(), reading.millis());
        members.update(reading, isStarting);
        if (!isStarting || reading.leader() != 0) {
            point.add(Measure.LEADER, reading.leader()).add(Measure.UNREACHABLE, members.unreachable());
        }
    }

    /** Takes a last reading, which has the hand-over of a leader that stops, and saves. Waits for a short time at most. */
    @Override
    public void close() {
        CompletableFuture<Boolean> now = CompletableFuture.completedFuture(true);
        await(now.thenComposeAsync(begun -> read(), console));
        await(now.thenComposeAsync(begun -> history.save(), console) // perhaps one that began before the last reading
                .thenComposeAsync(saved -> history.save(), console));
        writer.shutdown();
    }

    private static void await(CompletableFuture<?> step) {
        try {
            step.get(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            return; // the history lacks its last seconds, which must not keep the server from ending
        }
    }
}
