package io.pinfold.spring;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.JobGuard;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.LocalDate;
import java.time.Period;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/** Runs the methods with {@link OncePer} if they are due. Thread-safe. */
@SuppressWarnings("serial")
final class OncePerMethods extends AnnotatedMethods<OncePer> {
    /** Slot 0 of a period of the calendar begins here: a Monday, the first day of a month and of a year. */
    private static final LocalDate FIRST_DAY = LocalDate.of(2001, 1, 1);

    private final ConfigurableBeanFactory beans;
    private final Map<Job, JobGuard> guards = new ConcurrentHashMap<>();

    /** A method of the class of a bean, which may inherit it. */
    private record Job(Class<?> type, Method method) {
        String name() {
            return type.getName().replace('$', '.') + '.' + method.getName();
        }
    }

    OncePerMethods(BeanFactory beans) {
        super(OncePer.class);
        this.beans = (ConfigurableBeanFactory) beans;
    }

    @Override
    void found(Method method, OncePer annotation) {
        schedule(annotation, method).check();
        boolean isAmbiguous = annotation.name().isEmpty()
                && find(method.getDeclaringClass(), OncePer.class).entrySet().stream()
                        .anyMatch(other -> !other.getKey().equals(method)
                                && other.getKey().getName().equals(method.getName())
                                && other.getValue().name().isEmpty());
        if (isAmbiguous) {
            throw new IllegalStateException("Only one of the methods called " + method.getName() + " in "
                    + method.getDeclaringClass().getName() + " would run in each period, because they are the same job;"
                    + " give each @OncePer a name");
        }
    }

    @Override
    void call(Method method, OncePer annotation, Work work) throws Exception {
        JobGuard guard = guards.computeIfAbsent(new Job(work.type(), method), job -> guard(job, annotation));
        guard.runIfDue(run -> OncePerRun.call(run, work));
    }

    private JobGuard guard(Job job, OncePer annotation) {
        String name = annotation.name().isEmpty() ? job.name() : resolved(annotation.name());
        JobGuard.Builder builder = JobGuard.builder(
                        beans.getBean(PinfoldClient.class),
                        beans.getBean(RecipePaths.class).job(name))
                .catchUp(annotation.catchUp())
                .interruptOnLoss();
        schedule(annotation, job.method()).apply(builder);
        return (annotation.atMostOnce() ? builder.atMostOnce() : builder).build();
    }

    private String resolved(String text) {
        String value = beans.resolveEmbeddedValue(text);
        return value == null ? "" : value;
    }

    private Slots schedule(OncePer annotation, Method method) {
        String text = resolved(annotation.value()).toUpperCase(Locale.ROOT);
        try {
            return text.startsWith("PT")
                    ? new Slots(Duration.parse(text), Period.ZERO, ZoneId.of("UTC"))
                    : new Slots(Duration.ZERO, Period.parse(text), ZoneId.of(resolved(annotation.zone())));
        } catch (DateTimeParseException e) {
            throw new IllegalStateException(
                    "@OncePer(\"" + annotation.value() + "\") of " + method
                            + " is not a valid period, such as PT1H, PT15M or P1D",
                    e);
        }
    }

    private record Slots(Duration time, Period days, ZoneId zone) {
        void check() {
            if (time.isNegative() || days.isNegative() || time.isZero() && days.isZero()) {
                throw new IllegalStateException("The period of @OncePer must be positive");
            }
        }

        void apply(JobGuard.Builder builder) {
            if (days.isZero()) {
                builder.period(time);
            } else {
                builder.period(days, FIRST_DAY.atStartOfDay(zone));
            }
        }
    }
}
