package io.pinfold.server.learner;

import io.pinfold.server.engine.Engine;
import io.pinfold.server.move.LiveMove;
import io.pinfold.server.threads.ThreadShortage;
import java.io.IOException;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** The process of a server, for what follows a ZooKeeper ensemble in it. Thread-safe. */
final class HostEnvironment implements LearnerEnvironment {
    private final LiveMove.Host server;
    private final SecureRandom random = new SecureRandom();

    HostEnvironment(LiveMove.Host server) {
        this.server = server;
    }

    @Override
    public void inputLater(Consumer<Engine> input) {
        server.node().inputLater(input);
    }

    @Override
    public <T> T call(Function<Engine, T> work) {
        return server.node().call(work);
    }

    @Override
    public void beside(Runnable task) {
        server.node().beside(task);
    }

    @Override
    public Thread start(String name, Runnable task) {
        Thread thread = daemon(name, task);
        ThreadShortage.startOrThrow(thread::start);
        return thread;
    }

    private static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void join(Thread thread) {
        server.join(thread);
    }

    @Override
    public boolean await(CompletableFuture<?> event, long nanos) throws InterruptedException {
        try {
            event.get(nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            return true; // it has happened, and failed
        } catch (TimeoutException e) {
            return false; // the time is over
        }
        return true;
    }

    @Override
    public ExecutorService worker(String name) {
        ThreadPoolExecutor worker = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> daemon(name, task),
                new ThreadPoolExecutor.DiscardPolicy());
        ThreadShortage.startOrThrow(worker::prestartCoreThread); // a failure on the node loop would stop the member
        return worker;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long random() {
        return random.nextLong();
    }

    @Override
    public Socket connect(String host, int port, int timeoutMillis) throws IOException {
        return LIVE.connect(host, port, timeoutMillis);
    }
}
