package io.pinfold.embedded;

import io.pinfold.testing.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Instances of an application in one JVM, numbered from 1. They have the same list, and keep their ports. Not thread-safe. */
final class Instances implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path directory;
    private final List<String> addresses;
    private final List<EmbeddedEnsemble> running = new ArrayList<>();

    private final UnaryOperator<EmbeddedEnsemble.Builder> commonOptions;

    Instances(Path directory, int count) {
        this(directory, count, builder -> builder);
    }

    Instances(Path directory, int count, UnaryOperator<EmbeddedEnsemble.Builder> commonOptions) {
        this.commonOptions = commonOptions;
        this.directory = directory;
        this.addresses = IntStream.rangeClosed(1, count)
                .mapToObj(number -> "127.0.0.1:" + ServerProcess.freePort() + ":" + ServerProcess.freePort())
                .toList();
        addresses.forEach(address -> running.add(null));
    }

    EmbeddedEnsemble.Builder builder(int number) {
        return commonOptions.apply(EmbeddedEnsemble.builder()
                .instances(addresses.toArray(String[]::new))
                .self(addresses.get(number - 1))
                .dataDir(dataDir(number))
                .client(builder -> builder.sessionTimeout(Duration.ofSeconds(20))));
    }

    Path dataDir(int number) {
        return directory.resolve("instance-" + number);
    }

    String address(int number) {
        return addresses.get(number - 1);
    }

    EmbeddedEnsemble get(int number) {
        return running.get(number - 1);
    }

    EmbeddedEnsemble start(int number) throws Exception {
        return start(number, builder -> builder);
    }

    EmbeddedEnsemble start(int number, UnaryOperator<EmbeddedEnsemble.Builder> options) throws Exception {
        EmbeddedEnsemble started = options.apply(builder(number)).start();
        running.set(number - 1, started);
        return started;
    }

    /** Starts all at the same time, and waits until they are ready. */
    void startAll() throws Exception {
        List<CompletableFuture<EmbeddedEnsemble>> starting = new ArrayList<>();
        for (int number = 1; number <= addresses.size(); number++) {
            starting.add(inBackground(builder(number)));
        }
        for (int number = 1; number <= addresses.size(); number++) {
            running.set(number - 1, starting.get(number - 1).join());
        }
        for (EmbeddedEnsemble each : running) {
            awaitReady(each);
        }
    }

    static void awaitReady(EmbeddedEnsemble instance) throws InterruptedException {
        if (!instance.awaitReady(TIMEOUT)) {
            throw new AssertionError(instance.notReadyReason());
        }
    }

    static CompletableFuture<EmbeddedEnsemble> inBackground(EmbeddedEnsemble.Builder builder) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return builder.start();
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                task -> new Thread(task).start());
    }

    void stop(int number) {
        EmbeddedEnsemble instance = running.set(number - 1, null);
        if (instance != null) {
            instance.close();
        }
    }

    @Override
    public void close() {
        for (int number = addresses.size(); number >= 1; number--) {
            stop(number);
        }
    }
}
