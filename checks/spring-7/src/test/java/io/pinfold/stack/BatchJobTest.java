package io.pinfold.stack;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.ThreadOwnedLock;
import io.pinfold.spring.CurrentLock;
import io.pinfold.spring.WithLock;
import io.pinfold.stack.Locking.Body;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.configuration.support.MapJobRegistry;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.support.TaskExecutorJobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.repository.support.JdbcJobRepositoryFactoryBean;
import org.springframework.batch.core.scope.context.StepSynchronizationManager;
import org.springframework.batch.core.step.Step;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.core.step.tasklet.Tasklet;
import org.springframework.batch.infrastructure.item.support.ListItemReader;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.support.TransactionTemplate;

/** Spring Batch under a lock, and a lock in its tasklet. This pins the names of the transactions that {@code BatchSteps} spares. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class BatchJobTest {
    static class Imports {
        @WithLock("imports")
        public void locked(Body body) throws Exception {
            body.run();
        }
    }

    private final DataSource source =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate database = new JdbcTemplate(source);
    private final JdbcTransactionManager manager = new JdbcTransactionManager(source);
    private final ApplicationContextRunner shop =
            Stack.with(Imports.class).withBean("batchManager", JdbcTransactionManager.class, () -> manager);

    BatchJobTest() {
        new ResourceDatabasePopulator(new ClassPathResource("org/springframework/batch/core/schema-h2.sql"))
                .execute(source);
        database.execute("create table imported as select 0 as items");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobWhoseLockIsLostIsRecordedAsEndedAndCanBeRestarted(boolean isAnnotated, PinfoldClient operator) {
        shop.run(context -> {
            Acquirable.Work<Lease, Exception> losing = lease -> run(TransactionDefinition.PROPAGATION_REQUIRED, () -> {
                importItem();
                var _ = operator.async().delete(lease.path());
                lease.lost().join();
            });
            Body call = isAnnotated
                    ? () -> context.getBean(Imports.class)
                            .locked(() -> losing.run(CurrentLock.lease().orElseThrow()))
                    : () -> DistributedLock.at(context.getBean(PinfoldClient.class), "/imports")
                            .withLock(losing);

            assertThatThrownBy(call::run).isInstanceOf(LeaseLostException.class);

            assertThat(items()).isZero();
            assertThat(run(TransactionDefinition.PROPAGATION_REQUIRED, this::importItem)
                            .getStatus())
                    .isEqualTo(BatchStatus.COMPLETED);
            assertThat(items()).isOne();
        });
    }

    @Test
    void stepThatSwallowsRefusedCommitsIsNotCompleted(PinfoldClient operator) {
        shop.run(context -> {
            TransactionTemplate transactions = new TransactionTemplate(manager);
            Body tasklet = () -> {
                var step = requireNonNull(StepSynchronizationManager.getContext());
                var progress = step.getStepExecution().getExecutionContext();
                if (!progress.containsKey("read")) {
                    progress.putInt("read", 1); // a restart skips what has been read
                    var _ = catchThrowable(() -> transactions.executeWithoutResult(_ -> importItem()));
                }
            };

            underJavaLock(
                    context,
                    operator,
                    loss -> run(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, () -> {
                        loss.run();
                        tasklet.run();
                    }));

            assertThat(items()).isZero();
            assertThat(run(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, tasklet)
                            .getStatus())
                    .isEqualTo(BatchStatus.COMPLETED);
            assertThat(items()).isOne();
        });
    }

    /** Nothing interrupts the holder of a Java lock, and this kind of step repeats a chunk whose commit has failed. */
    @Test
    @SuppressWarnings("removal") // the only chunk-oriented step of Spring Batch 5
    void faultTolerantStepStopsInsteadOfRetryingForever(PinfoldClient operator) {
        shop.run(context -> {
            AtomicInteger writes = new AtomicInteger();

            underJavaLock(context, operator, loss -> {
                JobExecution job = run(step -> step.<String, String>chunk(1, manager)
                        .reader(new ListItemReader<>(List.of("item")))
                        .writer(_ -> {
                            if (writes.incrementAndGet() > 10) {
                                throw new AssertionError("The step does not stop");
                            }
                            loss.run();
                            importItem();
                        })
                        .faultTolerant()
                        .skip(Exception.class)
                        .skipLimit(100)
                        .build());
                assertThat(job.getStatus()).isEqualTo(BatchStatus.STOPPED);
            });

            assertThat(writes).hasValue(1);
            assertThat(items()).isZero();
        });
    }

    @Test
    void taskletTakesALockIfItsStepHasNoTransaction() {
        shop.run(context -> {
            Body tasklet = () -> Locking.WITH_LOCK.run(context, this::importItem);

            assertThat(run(TransactionDefinition.PROPAGATION_REQUIRED, tasklet).getAllFailureExceptions())
                    .singleElement()
                    .asString()
                    .contains("would be released before");
            assertThat(run(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, tasklet)
                            .getStatus())
                    .isEqualTo(BatchStatus.COMPLETED);
            assertThat(items()).isOne();
        });
    }

    /** Runs work under a lock that does not interrupt it. The work gets the action that loses this lock, and must use it. */
    private static void underJavaLock(ApplicationContext context, PinfoldClient operator, ThrowingConsumer<Body> work) {
        ThreadOwnedLock lock = DistributedLock.at(context.getBean(PinfoldClient.class), "/imports")
                .asJavaLock();
        lock.lock();
        try {
            work.accept(() -> {
                var _ = operator.async().delete(lock.lease().path());
                lock.lease().lost().join();
            });
        } finally {
            assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
        }
    }

    private JobExecution run(int propagation, Body work) throws Exception {
        Tasklet tasklet = (_, _) -> {
            work.run();
            return RepeatStatus.FINISHED;
        };
        return run(step -> step.tasklet(tasklet, manager)
                .transactionAttribute(new DefaultTransactionAttribute(propagation))
                .build());
    }

    /** Starts or restarts the same instance of a job. */
    private JobExecution run(Function<StepBuilder, Step> step) throws Exception {
        JdbcJobRepositoryFactoryBean factory = new JdbcJobRepositoryFactoryBean();
        factory.setDataSource(source);
        factory.setTransactionManager(manager);
        factory.afterPropertiesSet();
        JobRepository repository = factory.getObject();
        TaskExecutorJobOperator jobs = new TaskExecutorJobOperator();
        jobs.setJobRepository(repository);
        jobs.setJobRegistry(new MapJobRegistry());
        jobs.afterPropertiesSet();
        return jobs.start(
                new JobBuilder("import", repository)
                        .start(step.apply(new StepBuilder("items", repository)))
                        .build(),
                new JobParametersBuilder().addString("day", "monday").toJobParameters());
    }

    private void importItem() {
        database.update("update imported set items = items + 1");
    }

    private int items() {
        return database.queryForObject("select items from imported", Integer.class);
    }
}
