package io.pinfold.spring;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Stops the start for a method that will probably lose work. The starter cannot be certain, so the application can allow the
 * method. Once the application runs, this only warns: nobody would see the refusal, and a job would never run. Thread-safe.
 */
final class KnownLosses {
    private static final String ALLOWED = "pinfold.allow-methods";
    private static final Logger LOG = LoggerFactory.getLogger(KnownLosses.class);

    /**
     * What a check has found.
     *
     * @param method the full name of the method, or of the class if that has the annotation
     * @param situation what would happen, in a sentence
     * @param action what to do, in a sentence
     */
    record Loss(String method, String situation, String action) {}

    private final Environment environment;
    private final Set<Loss> warned = ConcurrentHashMap.newKeySet();

    KnownLosses(Environment environment) {
        this.environment = environment;
    }

    void report(Loss loss, boolean isStarting) {
        String method = loss.method().replace('$', '.');
        if (isAllowed(method)) {
            return;
        }
        String action = loss.action() + " If it is correct as it is, set " + ALLOWED + '=' + method;
        if (isStarting && !environment.getProperty(ProtectionCheck.ALLOWED, Boolean.class, false)) {
            throw new UnprotectedException(loss.situation(), action);
        }
        if (warned.add(loss)) {
            LOG.warn("unprotected reason={} {}", loss.situation(), action);
        }
    }

    /** An entry may leave out the package, but not the class. */
    private boolean isAllowed(String method) {
        return Binder.get(environment).bind(ALLOWED, Bindable.listOf(String.class)).orElse(List.of()).stream()
                .map(entry -> entry.replace('$', '.'))
                .anyMatch(entry -> method.equals(entry) || (entry.contains(".") && method.endsWith('.' + entry)));
    }
}
