package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.spring.CurrentLock;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What the starter relies on, and Spring's documentation leaves open. Each test names the class that would be wrong. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class SpringAssumptionsTest {
    private final List<String> events = new ArrayList<>();
    private final Set<TransactionExecution> seen = new HashSet<>();
    private final JdbcTransactionManager manager =
            new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    private Runnable beforeCommit = () -> {};

    SpringAssumptionsTest() {
        manager.addListener(new TransactionExecutionListener() {
            @Override
            public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
                record(transaction.isNewTransaction() ? "begun" : "begun nested", transaction);
            }

            @Override
            public void beforeCommit(TransactionExecution transaction) {
                record("committing", transaction);
                beforeCommit.run();
            }

            @Override
            public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
                record("committed", transaction);
            }

            @Override
            public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
                record("rolled back", transaction);
            }
        });
    }

    /** For {@code CommitGuard}, which checks last, and {@code LeaseScope}, which releases the lock in a synchronization. */
    @Test
    void listenersRunAfterTheSynchronizationsAndBeforeTheCompletion() {
        inTransaction(TransactionDefinition.PROPAGATION_REQUIRED, status -> synchronize());

        assertThat(events)
                .containsExactly(
                        "begun", "sync committing", "sync completing", "committing", "sync committed", "committed");
    }

    /** For {@code CommitGuard}. */
    @Test
    void exceptionOfAListenerRollsBack() {
        beforeCommit = () -> {
            throw new IllegalStateException("lost");
        };

        assertThatThrownBy(() -> inTransaction(TransactionDefinition.PROPAGATION_REQUIRED, status -> {}))
                .hasMessage("lost");
        assertThat(events).containsExactly("begun", "committing", "rolled back");
    }

    /** For {@code PersistenceContexts} and {@code CommitGuard}, which therefore do both themselves. */
    @Test
    void transactionExceptionOfAListenerNeitherRollsBackNorReachesListeners() {
        beforeCommit = () -> {
            throw new TransactionSystemException("invalid");
        };

        assertThatThrownBy(() -> inTransaction(TransactionDefinition.PROPAGATION_REQUIRED, status -> synchronize()))
                .hasMessage("invalid");
        assertThat(events).endsWith("committing", "sync unknown");
    }

    /** For {@code RollbackWatch} and {@code CommitGuard}. */
    @Test
    void listenersGetOneStatusObjectForATransactionAndNoneForItsParticipants() {
        inTransaction(TransactionDefinition.PROPAGATION_REQUIRED, status -> {
            inTransaction(TransactionDefinition.PROPAGATION_REQUIRED, participant -> {});
            status.setRollbackOnly();
        });

        assertThat(events).containsExactly("begun", "rolled back");
        assertThat(seen).singleElement().isInstanceOf(TransactionStatus.class);
    }

    /** For {@code RollbackWatch} and {@code Transactions}. */
    @Test
    void savepointsReachListenersAndSynchronizations() {
        inTransaction(TransactionDefinition.PROPAGATION_REQUIRED, status -> {
            synchronize();
            inTransaction(TransactionDefinition.PROPAGATION_NESTED, TransactionStatus::setRollbackOnly);
        });

        assertThat(events)
                .startsWith("begun", "sync savepoint", "begun nested", "sync savepoint undone", "rolled back");
    }

    /** For {@code Transactions}: a synchronization that is registered in either place would not follow a commit. */
    @Test
    void noTransactionIsOpenInAnEmptyScopeOrAfterTheCompletion() {
        List<Boolean> open = new ArrayList<>();
        inTransaction(
                TransactionDefinition.PROPAGATION_SUPPORTS,
                status -> open.add(TransactionSynchronizationManager.isActualTransactionActive()));
        inTransaction(
                TransactionDefinition.PROPAGATION_REQUIRED,
                status -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int outcome) {
                        open.add(TransactionSynchronizationManager.isSynchronizationActive());
                    }
                }));

        assertThat(open).containsExactly(false, false);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    static class Ticks {
        private final CompletableFuture<Boolean> locked = new CompletableFuture<>();

        @Scheduled(initialDelay = 0)
        @WithLock("tick")
        public void tick() {
            locked.complete(CurrentLock.lease().isPresent());
        }

        public CompletableFuture<Boolean> locked() {
            return locked;
        }
    }

    /** For the order of {@code AnnotatedMethods} among the post-processors. */
    @Test
    void schedulerCallsTheProxy() {
        Stack.with(Scheduling.class, Ticks.class)
                .run(context ->
                        assertThat(context.getBean(Ticks.class).locked().get()).isTrue());
    }

    /** For {@code EarlyStopper} and {@code WorkAwaiter}. */
    @Test
    void contextAnnouncesItsClosingThenStopsDependentsAndPhasesAndThenDestroys() {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.registerBean("last", Part.class, () -> new Part("last", Integer.MIN_VALUE + 1));
            context.registerBean("used", Part.class, () -> new Part("used", Integer.MAX_VALUE));
            context.registerBean("dependent", Part.class, () -> new Part("dependent", 0));
            context.registerBean("other", Part.class, () -> new Part("other", 1));
            context.getBeanFactory().registerDependentBean("used", "dependent");
            ApplicationListener<ContextClosedEvent> listener = new ApplicationListener<>() {
                @Override
                public void onApplicationEvent(ContextClosedEvent event) {
                    events.add("closing");
                }
            };
            context.addApplicationListener(listener);
            context.refresh();
        }

        assertThat(events)
                .startsWith("closing", "stop dependent", "stop used", "stop other", "stop last")
                .containsSubsequence("destroy dependent", "destroy used", "destroy last");
    }

    /** For {@code ClientCloser}. */
    @Test
    void postProcessorCanTakeOverCloseAndIsDestroyedLast() {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.registerBean("older", AutoCloseable.class, () -> () -> events.add("older closed"));
            context.registerBean("client", AutoCloseable.class, () -> () -> events.add("client closed"));
            context.registerBean(Closer.class, () -> new Closer(context));
            context.refresh();
        }

        assertThat(events).containsExactly("client's turn", "older closed", "processor of a closed context");
    }

    private final class Closer
            implements MergedBeanDefinitionPostProcessor, DestructionAwareBeanPostProcessor, DisposableBean {
        private final GenericApplicationContext context;

        Closer(GenericApplicationContext context) {
            this.context = context;
        }

        @Override
        public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {
            if (name.equals("client")) {
                definition.registerExternallyManagedDestroyMethod("close");
            }
        }

        @Override
        public void postProcessBeforeDestruction(Object bean, String name) {
            if (name.equals("client")) {
                events.add("client's turn");
            }
        }

        @Override
        public void destroy() {
            events.add(context.isClosed() ? "processor of a closed context" : "processor");
        }
    }

    /** For {@code LoadedConfig} and {@code EmptyPrefixHandler}. */
    @Test
    void bindingFindsANewNameAfterTheCacheWasClearedAlthoughItIsOn() {
        Map<String, Object> values = new HashMap<>(Map.of("routes.acme", "eu"));
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("live", values));
        ConfigurationPropertySources.attach(environment);
        ConfigurationPropertyCaching cache = ConfigurationPropertyCaching.get(environment);
        cache.enable();
        Supplier<Map<String, String>> routes = () -> Binder.get(environment)
                .bind("routes", Bindable.mapOf(String.class, String.class))
                .get();
        assertThat(routes.get()).containsOnlyKeys("acme");
        values.put("routes.globex", "us");

        cache.clear();

        assertThat(routes.get()).containsOnlyKeys("acme", "globex");
    }

    private final class Part implements SmartLifecycle, DisposableBean {
        private final String name;
        private final int phase;
        private boolean running;

        Part(String name, int phase) {
            this.name = name;
            this.phase = phase;
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            events.add("stop " + name);
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return phase;
        }

        @Override
        public void destroy() {
            events.add("destroy " + name);
        }
    }

    private void record(String event, TransactionExecution transaction) {
        events.add(event);
        seen.add(transaction);
    }

    private void inTransaction(int propagation, Consumer<TransactionStatus> work) {
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(work);
    }

    private void synchronize() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void savepoint(Object savepoint) {
                events.add("sync savepoint");
            }

            @Override
            public void savepointRollback(Object savepoint) {
                events.add("sync savepoint undone");
            }

            @Override
            public void beforeCommit(boolean readOnly) {
                events.add("sync committing");
            }

            @Override
            public void beforeCompletion() {
                events.add("sync completing");
            }

            @Override
            public void afterCompletion(int status) {
                events.add(
                        status == STATUS_COMMITTED
                                ? "sync committed"
                                : status == STATUS_UNKNOWN ? "sync unknown" : "sync rolled back");
            }
        });
    }
}
