package io.pinfold.internal.lease;

import java.lang.StackWalker.Option;
import java.util.Set;
import java.util.concurrent.ForkJoinTask;

/**
 * Tells apart the tasks that a {@code ForkJoinPool} runs on top of each other in one thread. A pool does that while a task waits for a
 * future or a subtask, and it has no API that names the current task. Stateless.
 */
final class TaskDepth {
    private static final StackWalker CLASSES =
            StackWalker.getInstance(Set.of(Option.RETAIN_CLASS_REFERENCE, Option.DROP_METHOD_INFO));

    private TaskDepth() {}

    /** {@return a number that is constant within a task, and larger in each task above it} It is zero, at no cost, outside a pool. */
    static long current() {
        if (!ForkJoinTask.inForkJoinPool()) {
            return 0;
        }
        return CLASSES.walk(frames -> frames.filter(frame -> frame.getDeclaringClass() == ForkJoinTask.class)
                .count());
    }
}
