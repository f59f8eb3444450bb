package io.pinfold.testlog;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends the cost of each test class to the file that the property {@code test.costs} names: the seconds of CPU time, the
 * elapsed seconds, and the name. The CPU time includes child processes that have exited. Classes that run in parallel share it equally.
 * Works only on Linux.
 */
public final class CpuTimeReport implements TestExecutionListener {
    private static final Path STATISTICS = Path.of("/proc/self/stat");
    private static final double TICKS_PER_SECOND = 100;
    /** The segment types of ordinary and of parameterized classes. */
    private static final Set<String> CLASS_SEGMENTS = Set.of("class", "class-template");

    private final @Nullable String report = System.getProperty("test.costs");
    private final Map<TestIdentifier, Cost> running = new HashMap<>();
    private long chargedTicks;

    private static final class Cost {
        final long startNanos = System.nanoTime();
        double ticks;
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        if (report != null && isTopLevelClass(test) && Files.isReadable(STATISTICS)) {
            chargeRunningClasses();
            running.put(test, new Cost());
        }
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Cost cost = running.get(test);
        if (cost == null || report == null) {
            return;
        }
        chargeRunningClasses();
        running.remove(test);
        String line = String.format(
                Locale.ROOT,
                "%.1f %.1f %s%n",
                cost.ticks / TICKS_PER_SECOND,
                (System.nanoTime() - cost.startNanos) / 1e9,
                test.getLegacyReportingName());
        try {
            Files.writeString(Path.of(report), line, CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Some tests launch nested classes, whose cost is part of their own. */
    private static boolean isTopLevelClass(TestIdentifier test) {
        UniqueId.Segment last = test.getUniqueIdObject().getLastSegment();
        return CLASS_SEGMENTS.contains(last.getType()) && !last.getValue().contains("$");
    }

    private void chargeRunningClasses() {
        long ticks = usedTicks();
        double share = (double) (ticks - chargedTicks) / Math.max(1, running.size());
        running.values().forEach(cost -> cost.ticks += share);
        chargedTicks = ticks;
    }

    /** {@return the sum of utime, stime, cutime and cstime, which are the 12th to 15th fields after the command's name} */
    private static long usedTicks() {
        try {
            String fields = Files.readString(STATISTICS);
            return Stream.of(fields.substring(fields.lastIndexOf(')') + 2).split(" ", -1))
                    .skip(11)
                    .limit(4)
                    .mapToLong(Long::parseLong)
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
