package io.pinfold.spring;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.pinfold.internal.shutdown.WorkHooks.QueueItem;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Makes each queue item an observation, whose span is a child of the span that has put the item. That also applies in a batch, so the
 * metrics count items. The handler of a batch runs in a further span, which links to those of the items that have a trace, and is the
 * parent of the others. Immutable.
 *
 * @param traces null without a tracer
 */
record QueueObservations(
        ObservationRegistry registry, @Nullable Traces traces) {
    static final QueueObservations NONE = new QueueObservations(ObservationRegistry.NOOP, null);

    private static final boolean HAS_TRACING =
            ClassUtils.isPresent("io.micrometer.tracing.Tracer", QueueObservations.class.getClassLoader());

    static QueueObservations of(BeanFactory beans) {
        return new QueueObservations(
                beans.getBeanProvider(ObservationRegistry.class).getIfUnique(() -> ObservationRegistry.NOOP),
                HAS_TRACING ? Traces.of(beans) : null);
    }

    /** {@return the trace of the calling thread; null if it has none} */
    @Nullable
    String traceParent() {
        return traces == null ? null : traces.current();
    }

    /** Runs a handler in the calling thread. */
    void observe(String consumer, String queue, List<QueueItem> items, Runnable handler) {
        if (items.size() == 1) {
            QueueItem item = items.getFirst();
            inTraceOf(item, () -> observation(consumer, queue, item).observe(handler));
            return;
        }
        List<Observation> observations = new ArrayList<>(items.size());
        Runnable rest = () -> {
            items.stream()
                    .filter(item -> !isTraced(item))
                    .forEach(item ->
                            observations.add(observation(consumer, queue, item).start()));
            handler.run();
        };
        try {
            items.stream()
                    .filter(this::isTraced)
                    .forEach(item -> inTraceOf(
                            item,
                            () -> observations.add(
                                    observation(consumer, queue, item).start())));
            if (traces == null) {
                rest.run();
            } else {
                traces.runInBatchSpan(consumer, queue, List.copyOf(observations), rest);
            }
        } catch (RuntimeException failure) {
            observations.forEach(observation -> observation.error(failure));
            throw failure;
        } finally {
            observations.forEach(Observation::stop);
        }
    }

    private boolean isTraced(QueueItem item) {
        return traces != null && item.traceParent() != null;
    }

    private void inTraceOf(QueueItem item, Runnable code) {
        String traceParent = item.traceParent();
        if (traces == null || traceParent == null) {
            code.run();
        } else {
            traces.runIn(traceParent, code);
        }
    }

    private Observation observation(String consumer, String queue, QueueItem item) {
        return Observation.createNotStarted("pinfold.queue.item", registry)
                .contextualName("queue item " + consumer)
                .lowCardinalityKeyValue("consumer", consumer)
                .highCardinalityKeyValue("queue", queue)
                .highCardinalityKeyValue("item", item.id());
    }
}
