package io.pinfold.spring;

import static io.pinfold.spring.AnnotatedBean.fullNameOf;

import io.pinfold.spring.KnownLosses.Loss;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/** Finds the methods for which {@link OncePer} or {@link LeaderOnly} would skip calls that each have their own work. Thread-safe. */
final class SkippedCalls {
    /** The annotations for the listeners of JMS, Kafka and RabbitMQ all have this annotation. */
    private static final String MESSAGE_MAPPING = "org.springframework.messaging.handler.annotation.MessageMapping";

    private record Singleton(String name, Object target) {}

    /** The first singleton of each class that has a job without a key. */
    private final Map<Class<?>, Singleton> firstSingletons = new ConcurrentHashMap<>();

    /** {@return the losses that each bean of a class would have} */
    static List<Loss> ofClass(Class<?> type, UnaryOperator<String> placeholders) {
        List<Loss> losses = new ArrayList<>();
        AnnotatedMethods.find(type, LeaderOnly.class).keySet().stream()
                .filter(SkippedCalls::isListener)
                .forEach(method -> losses.add(droppedMessages(
                        method,
                        LeaderOnly.class,
                        "start and stop the listener's container in a Lifecycle bean with @LeaderOnly")));
        AnnotatedMethods.find(type, OncePer.class).forEach((method, job) -> {
            CronZoneCheck.certainLoss(method, job, placeholders).ifPresent(losses::add);
            if (isListener(method) && !job.key().equals(OncePer.IGNORE_ARGUMENTS)) {
                losses.add(
                        droppedMessages(method, OncePer.class, "use @WithLock, and let the method ignore duplicates"));
            } else if (method.getParameterCount() > 0 && job.key().isEmpty()) {
                losses.add(
                        new Loss(
                                fullNameOf(method),
                                "The method " + fullNameOf(method)
                                        + " has @OncePer without a key, so only its first call in each"
                                        + " period would run, whatever its arguments are.",
                                "If it is one job, as a runner or a listener of the start is, set key = OncePer.IGNORE_ARGUMENTS."
                                        + " For one job per entity, make its ID the key, as in @OncePer(key = \"#tenantId\")."));
            }
        });
        return losses;
    }

    /** {@return the jobs that a singleton would share with an earlier one of its class} */
    @SuppressWarnings("ReferenceEquality") // one bean can have two names
    List<Loss> ofSingleton(Class<?> type, String name, Object bean) {
        List<Loss> losses = new ArrayList<>();
        AnnotatedMethods.find(type, OncePer.class).forEach((method, job) -> {
            if (!job.key().isEmpty()) {
                return;
            }
            Object target = AdviceChain.withoutProxies(bean);
            Singleton first = firstSingletons.computeIfAbsent(type, unknown -> new Singleton(name, target));
            if (!first.name().equals(name) && first.target() != target) {
                losses.add(new Loss(
                        fullNameOf(method),
                        "The method " + fullNameOf(method) + " has @OncePer without a key, so only one of the beans "
                                + first.name() + " and " + name + " would run it in each period.",
                        "For one job per bean, set a key, as in @OncePer(key = \"#root.target.region\")."
                                + " If one job is intended, set key = OncePer.IGNORE_ARGUMENTS."));
            }
        });
        return losses;
    }

    private static boolean isListener(Method method) {
        return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(MESSAGE_MAPPING);
    }

    /** A listener's container cannot tell a call that was skipped from one that has handled its message. */
    private static Loss droppedMessages(Method method, Class<?> annotation, String remedy) {
        return new Loss(
                fullNameOf(method),
                "When @" + annotation.getSimpleName() + " skips a call of the listener " + fullNameOf(method)
                        + ", its message would be acknowledged without being handled.",
                "Unless each instance gets its own copy of a message, " + remedy + '.');
    }
}
