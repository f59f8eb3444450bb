package io.pinfold.move;

import io.pinfold.shell.UserLocale;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The operator's command that stops servers. It ends with this process, and with all that it started, or it would stop servers that the
 * operator has just started again. Thread-safe.
 */
final class StopScript implements AutoCloseable {
    private final Process process;
    private final Thread atExit = new Thread(this::end, "pinfold-stop-script");
    /** Held while the command starts, so that it cannot outlive this process if that ends right then. */
    private final ReentrantLock starting = new ReentrantLock();

    /**
     * Starts the command in a shell.
     *
     * @throws IllegalStateException if this process is ending
     */
    StopScript(String command) throws IOException {
        boolean isStarted = false;
        starting.lock();
        try {
            Runtime.getRuntime().addShutdownHook(atExit);
            process = UserLocale.start(new ProcessBuilder("sh", "-c", command).inheritIO());
            isStarted = true;
        } finally {
            starting.unlock();
            if (!isStarted) {
                keep();
            }
        }
    }

    Process process() {
        return process;
    }

    /** Lets the command go on whatever happens, because the servers must not decide any more. */
    void keep() {
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            // this process ends already
        }
    }

    private void end() {
        starting.lock();
        try {
            List<ProcessHandle> started = process.descendants().toList(); // nobody knows them when the process is gone
            process.destroy();
            started.forEach(ProcessHandle::destroy);
        } finally {
            starting.unlock();
        }
    }

    /** Ends the command if it still runs. */
    @Override
    public void close() {
        keep();
        end();
    }
}
