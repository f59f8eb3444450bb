package io.pinfold.server.admin;

import io.pinfold.server.threads.ThreadShortage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs tasks for operators one at a time, because anybody may ask. The thread ends when it has been idle for a while. */
final class AnswerThread {
    private static final int IDLE_SECONDS = 10;

    private AnswerThread() {}

    static Executor create() {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons("pinfold-answers"));
        executor.allowCoreThreadTimeOut(true);
        return ThreadShortage.guard(executor);
    }

    static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
