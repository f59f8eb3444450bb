package io.pinfold.internal;

import io.pinfold.client.ClientRuntime;
import io.pinfold.internal.core.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the warnings that a client logs once for each subject, such as a path. Thread-safe. */
public final class LogOnce {
    /** Limits the memory and the log of a client that has a recipe for each entity. */
    private static final int MAX_SUBJECTS_PER_EVENT = 1_000;

    private final Map<String, Set<List<Object>>> subjectsByEvent = new ConcurrentHashMap<>();

    private LogOnce() {}

    /**
     * Records a warning, unless the client has logged its event for this subject, or for too many others.
     *
     * @param runtime the client's runtime
     * @param event the name of the event
     * @param subject the values that tell this warning from others of the event
     * @return whether the caller should log it
     */
    public static boolean shouldLog(ClientRuntime runtime, String event, Object... subject) {
        Set<List<Object>> logged = runtime.shared(Namespace.class, Namespace::new)
                .clientWide(LogOnce.class, LogOnce::new)
                .subjectsByEvent
                .computeIfAbsent(event, first -> ConcurrentHashMap.newKeySet());
        return logged.size() < MAX_SUBJECTS_PER_EVENT && logged.add(List.of(subject));
    }
}
