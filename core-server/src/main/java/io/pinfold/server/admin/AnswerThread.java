package io.pinfold.server.admin;

import io.pinfold.server.threads.OnDemandPool;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Runs tasks for operators one at a time, because anybody may ask. The thread ends when it has been idle for a while. */
final class AnswerThread {
    private static final int IDLE_SECONDS = 10;

    private AnswerThread() {}

    static Executor create() {
        return new OnDemandPool(1, IDLE_SECONDS, daemons("pinfold-answers"));
    }

    static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
