package io.pinfold.spring;

import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.ContextStartedEvent;

/**
 * Keeps the JVM running while the application has beans that wait for work: those of a leader, and queue consumers. The
 * client's own threads are daemons. Thread-safe.
 */
final class KeepAlive implements ApplicationListener<ApplicationContextEvent>, DisposableBean {
    static final String THREAD = "pinfold-keep-alive";
    private static final String PROPERTY = "spring.main.keep-alive";
    private static final Logger LOG = LoggerFactory.getLogger(KeepAlive.class);

    /** Hides the types of an optional module. */
    interface Consumers {
        /** {@return whether the context runs, and has a queue consumer that is not closed} */
        boolean hasWorkLeft();
    }

    private final ApplicationContext context;
    private final Leaders leaders;
    private final Consumers consumers;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicBoolean waiting = new AtomicBoolean();

    KeepAlive(ApplicationContext context, Leaders leaders, Consumers consumers) {
        this.context = context;
        this.leaders = leaders;
        this.consumers = consumers;
    }

    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        boolean hasStarted = context.equals(event.getApplicationContext())
                && (event instanceof ContextRefreshedEvent || event instanceof ContextStartedEvent);
        if (!hasStarted) {
            return;
        }
        // With either value, the application has made its own decision. Spring Boot does not see a published one.
        if (context.getEnvironment().containsProperty(PROPERTY)) {
            if (EarlyProperties.isPublishedAsTrue(PROPERTY, context.getEnvironment())
                    && waiting.compareAndSet(false, true)) {
                startThread(() -> true);
            }
            return;
        }
        boolean mayBeBatch = hasRunner();
        BooleanSupplier isNeeded = () -> leaders.hasWorkLeft() || (!mayBeBatch && consumers.hasWorkLeft());
        if (isNeeded.getAsBoolean() && waiting.compareAndSet(false, true)) {
            LOG.info(
                    "keep-alive reason=the application keeps running for its @LeaderOnly beans or queue consumers. If it"
                            + " is meant to finish, close its context or set spring.main.keep-alive=false");
            startThread(isNeeded);
        }
    }

    private void startThread(BooleanSupplier isNeeded) {
        Thread thread = new Thread(() -> waitWhile(isNeeded), THREAD);
        thread.setDaemon(false);
        thread.start();
    }

    /** A runner may wait until a queue is empty, and expect the application to end when it returns. */
    private boolean hasRunner() {
        return Stream.<Class<?>>of(ApplicationRunner.class, CommandLineRunner.class)
                .flatMap(type -> Arrays.stream(context.getBeanNamesForType(type)))
                .anyMatch(name -> !name.equals(EmbeddedConfiguration.RUNNER));
    }

    /** A bean that stops by itself does not tell anybody, so it has to be asked. */
    private void waitWhile(BooleanSupplier isNeeded) {
        try {
            boolean isClosed = false;
            while (!isClosed && isNeeded.getAsBoolean()) {
                isClosed = closed.await(200, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting.set(false);
        }
    }

    @Override
    public void destroy() {
        closed.countDown();
    }
}
