package io.pinfold.testing.junit;

import io.pinfold.server.ServerConfig;
import io.pinfold.testing.kit.LiveEnsemble;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * An ensemble that starts when it is first needed, which may be before JUnit has created the test instance. JUnit closes
 * it with its store, so that it outlives the callbacks of all other extensions. Thread-safe.
 */
@SuppressWarnings("deprecation") // JUnit closes an AutoCloseable only since 5.13
final class LazyEnsemble implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    private final int members;
    private final UnaryOperator<ServerConfig> settings;
    private final Turn turn = new Turn();
    private @Nullable LiveEnsemble ensemble;
    private boolean closed;

    LazyEnsemble(int members, UnaryOperator<ServerConfig> settings) {
        this.members = members;
        this.settings = settings;
    }

    Turn turn() {
        return turn;
    }

    /** {@return the running ensemble; empty after {@link #close}} */
    synchronized Optional<LiveEnsemble> get() {
        if (ensemble == null && !closed) {
            try {
                ensemble = LiveEnsemble.start(members, settings);
            } catch (IOException e) {
                throw new UncheckedIOException("The ensemble of the test cannot be started", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("Interrupted while the ensemble of the test was starting", e);
            }
        }
        return Optional.ofNullable(ensemble);
    }

    @Override
    public synchronized void close() {
        closed = true;
        LiveEnsemble running = ensemble;
        ensemble = null;
        if (running != null) {
            running.close();
        }
    }
}
