package com.example.shop;

import io.pinfold.testing.kit.LiveEnsemble;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** Starts an ensemble before the application, and injects it into the fields of tests. */
public class EnsembleResource implements QuarkusTestResourceLifecycleManager {
    /** The name under which a test attaches the application's client before it injects faults. */
    static final String APPLICATION = "shop";

    private LiveEnsemble ensemble;

    @Override
    public Map<String, String> start() {
        try {
            ensemble = LiveEnsemble.start(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while the ensemble was starting", e);
        }
        return Map.of("pinfold.servers", ensemble.connectString(APPLICATION));
    }

    @Override
    public void inject(TestInjector test) {
        test.injectIntoFields(ensemble, new TestInjector.MatchesType(LiveEnsemble.class));
    }

    @Override
    public void stop() {
        if (ensemble != null) {
            ensemble.close();
        }
    }
}
