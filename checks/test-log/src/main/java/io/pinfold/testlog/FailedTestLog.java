package io.pinfold.testlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints what the process logged while a failed test ran. Servers and clients log on their own threads, so the output cannot be
 * attributed by thread, and it includes that of tests that ran in parallel.
 *
 * <p>Surefire redirects {@code System.out} and {@code System.err} to files, but shows the standard error of the process on the console.
 */
public final class FailedTestLog implements TestExecutionListener {
    private static final int MAX_BYTES = 32 * 1024;

    /** Some tests launch other tests that are meant to fail. Only the listener of the outermost launcher prints. */
    private static final AtomicBoolean RECORDING = new AtomicBoolean();

    private final RecentOutput output = new RecentOutput(MAX_BYTES);
    private final Map<String, Long> starts = new ConcurrentHashMap<>();
    private volatile @Nullable Streams replaced;

    private record Streams(PrintStream out, PrintStream err) {}

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        if (RECORDING.compareAndSet(false, true)) {
            replaced = new Streams(System.out, System.err);
            System.setOut(output.recording(System.out));
            System.setErr(output.recording(System.err));
        }
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        Streams original = replaced;
        if (original != null) {
            System.setOut(original.out());
            System.setErr(original.err());
            replaced = null;
            RECORDING.set(false);
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        starts.put(test.getUniqueId(), output.position());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Long start = starts.remove(test.getUniqueId());
        if (replaced == null || start == null || result.getStatus() != TestExecutionResult.Status.FAILED) {
            return;
        }
        String log = output.since(start);
        if (!log.isBlank()) {
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8)
                    .printf("Log of the failed test %s:%n%s%n", test.getUniqueId(), log);
        }
    }
}
