package io.pinfold.stack;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.ThreadOwnedLock;
import io.pinfold.spring.CurrentLock;
import io.pinfold.spring.WithLock;
import io.pinfold.stack.Locking.Body;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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
import org.springframework.batch.core.job.JobInterruptedException;
import org.springframework.batch.core.job.builder.FlowBuilder;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.flow.Flow;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.support.TaskExecutorJobOperator;
import org.springframework.batch.core.listener.StepExecutionListener;
import org.springframework.batch.core.partition.support.SimplePartitioner;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.repository.support.JdbcJobRepositoryFactoryBean;
import org.springframework.batch.core.repository.support.ResourcelessJobRepository;
import org.springframework.batch.core.scope.context.StepSynchronizationManager;
import org.springframework.batch.core.step.Step;
import org.springframework.batch.core.step.StepExecution;
import org.springframework.batch.core.step.builder.ChunkOrientedStepBuilder;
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
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.support.TransactionTemplate;

/** Spring Batch under a lock, and a lock in its tasklet. This pins the names by which {@code BatchSteps} recognizes transactions. */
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

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final DataSource source = new DriverManagerDataSource(url);
    private final JdbcTemplate database = new JdbcTemplate(source);
    private final JdbcTransactionManager manager = new JdbcTransactionManager(source);
    private final ApplicationContextRunner shop =
            Stack.with(Imports.class).withBean("batchManager", JdbcTransactionManager.class, () -> manager);

    private JobRepository repository;

    BatchJobTest() throws Exception {
        new ResourceDatabasePopulator(new ClassPathResource("org/springframework/batch/core/schema-h2.sql"))
                .execute(source);
        database.execute("create table imported as select 0 as items");
        repository = repository(manager);
    }

    @Test
    void jobWhoseLockIsLostIsRecordedAsEndedAndCanBeRestarted(PinfoldClient operator) {
        shop.run(context -> {
            Body losing = () -> run(TransactionDefinition.PROPAGATION_REQUIRED, () -> {
                importItem();
                lose(CurrentLock.lease().orElseThrow(), operator);
            });

            assertThatThrownBy(() -> context.getBean(Imports.class).locked(losing))
                    .isInstanceOf(LeaseLostException.class);

            assertThat(items()).isZero();
            assertThat(run(TransactionDefinition.PROPAGATION_REQUIRED, this::importItem)
                            .getStatus())
                    .isEqualTo(BatchStatus.COMPLETED);
            assertThat(items()).isOne();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockWithoutAnnotationAroundAJobRefusesNoCommit(boolean isInMemory, PinfoldClient operator) {
        if (isInMemory) {
            repository = new ResourcelessJobRepository(); // the default of Spring Boot 4
        }
        shop.run(context -> underJavaLock(context, operator, loss -> assertCompletes(step -> step, loss)));
    }

    @Test
    void lockWithoutAnnotationInAListenerRefusesNoCommit(PinfoldClient operator) {
        shop.run(context -> {
            ThreadOwnedLock lock = javaLock(context);
            StepExecutionListener locking = new StepExecutionListener() {
                @Override
                public void beforeStep(StepExecution step) {
                    lock.lock();
                }
            };

            try {
                assertCompletes(step -> step.listener(locking), () -> lose(lock.lease(), operator));
            } finally {
                assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
            }
        });
    }

    @Test
    void lockWithoutAnnotationRollsBackAgainAfterItsJob(PinfoldClient operator) {
        shop.run(context -> underJavaLock(context, operator, loss -> {
            assertCompletes(step -> step, loss);

            assertThatThrownBy(this::commitItem).isInstanceOf(LeaseLostException.class);
        }));
    }

    @Test
    void stepThatSwallowsRefusedCommitsIsNotCompleted(PinfoldClient operator) {
        shop.run(context -> {
            Body tasklet = () -> {
                var step = requireNonNull(StepSynchronizationManager.getContext());
                var progress = step.getStepExecution().getExecutionContext();
                if (!progress.containsKey("read")) {
                    progress.putInt("read", 1); // a restart skips what has been read
                    var _ = catchThrowable(this::commitItem);
                }
            };

            underAnnotation(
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

    @Test
    void partitionedJobCanBeRestarted(PinfoldClient operator) {
        assertRestartsAfterLoss(
                operator,
                2,
                worker -> step -> step.partitioner("part", new SimplePartitioner())
                        .step(worker)
                        .gridSize(2)
                        .build());
    }

    /** The flow has recorded its step as starting, and the step has no context of its own yet. */
    @Test
    void flowInsideAStepCanBeRestartedAfterALossAtTheStartOfItsStep(PinfoldClient operator) {
        Step worker = tasklet(
                new StepBuilder("worker", repository), TransactionDefinition.PROPAGATION_REQUIRED, this::importItem);
        Function<Step, Function<StepBuilder, Step>> flow = first -> step ->
                step.flow(new FlowBuilder<Flow>("inner").start(first).build()).build();
        shop.run(context -> {
            underAnnotation(
                    context,
                    operator,
                    loss -> run(flow.apply(new Step() {
                        @Override
                        public String getName() {
                            return worker.getName();
                        }

                        @Override
                        public void execute(StepExecution execution) throws JobInterruptedException {
                            assertThatCode(loss::run).doesNotThrowAnyException();
                            worker.execute(execution);
                        }
                    })));

            assertThat(run(flow.apply(worker)).getStatus()).isEqualTo(BatchStatus.COMPLETED);
            assertThat(items()).isOne();
        });
    }

    @Test
    void jobInsideAStepCanBeRestarted(PinfoldClient operator) {
        assertRestartsAfterLoss(
                operator,
                1,
                worker -> step -> step.job(new JobBuilder("inner", repository)
                                .start(worker)
                                .build())
                        .operator(jobs())
                        .build());
    }

    @Test
    void jobThatATaskletLaunchesCanBeRestarted(PinfoldClient operator) {
        assertRestartsAfterLoss(
                operator,
                1,
                worker -> step -> tasklet(step, TransactionDefinition.PROPAGATION_NOT_SUPPORTED, () -> {
                    JobExecution inner = jobs().start(
                                    new JobBuilder("inner", repository)
                                            .start(worker)
                                            .build(),
                                    new JobParameters());
                    if (inner.getStatus() != BatchStatus.COMPLETED) {
                        throw new IllegalStateException("The inner job is " + inner.getStatus());
                    }
                }));
    }

    /** The interrupt changes the step's status in the middle of a chunk, whose progress would commit before its rows. */
    @Test
    void interruptedJobWithADatabaseOfItsOwnCanBeRestarted(PinfoldClient operator) throws Exception {
        JdbcTransactionManager own = new JdbcTransactionManager(new DriverManagerDataSource(url));
        repository = repository(own);
        shop.withBean("ownManager", JdbcTransactionManager.class, () -> own).run(context -> {
            underAnnotation(
                    context,
                    operator,
                    loss -> run(TransactionDefinition.PROPAGATION_REQUIRED, () -> {
                        importItem();
                        loss.run();
                        Thread.currentThread().interrupt();
                    }));
            var _ = Thread.interrupted();

            assertThat(items()).isZero();
            assertThat(run(TransactionDefinition.PROPAGATION_REQUIRED, this::importItem)
                            .getStatus())
                    .isEqualTo(BatchStatus.COMPLETED);
            assertThat(items()).isOne();
        });
    }

    /** This kind of step repeats a chunk whose commit has failed. */
    @Test
    void faultTolerantStepStopsInsteadOfRetryingForever(PinfoldClient operator) {
        shop.run(context -> underAnnotation(context, operator, loss -> assertStops(loss)));
    }

    @Test
    void faultTolerantStepThatLocksInItsWriterDropsNoChunk(PinfoldClient operator) {
        shop.run(context -> assertStops(() -> {
            AtomicReference<Lease> lease = new AtomicReference<>();
            context.getBean(Imports.class)
                    .locked(() -> lease.set(CurrentLock.lease().orElseThrow()));
            lose(requireNonNull(lease.get()), operator);
        }));
    }

    @Test
    void taskletThatTakesItsLostLockAgainCompletes(PinfoldClient operator) {
        shop.run(context -> {
            JobExecution job = run(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, () -> {
                underJavaLock(context, operator, loss -> {
                    assertThat(repository.getJobNames()).containsExactly("import");
                    loss.run();
                    assertThatThrownBy(this::commitItem).isInstanceOf(LeaseLostException.class);
                });
                context.getBean(Imports.class).locked(this::commitItem);
            });

            assertThat(job.getStatus()).isEqualTo(BatchStatus.COMPLETED);
            assertThat(items()).isOne();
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

    /** Loses the lock in a step that another step runs, and then restarts the job. */
    private void assertRestartsAfterLoss(
            PinfoldClient operator, int workers, Function<Step, Function<StepBuilder, Step>> parent) {
        Function<Body, Function<StepBuilder, Step>> steps = work -> parent.apply(
                tasklet(new StepBuilder("worker", repository), TransactionDefinition.PROPAGATION_REQUIRED, work));
        shop.run(context -> {
            underAnnotation(context, operator, loss -> run(steps.apply(loss)));

            assertThat(run(steps.apply(this::importItem)).getStatus()).isEqualTo(BatchStatus.COMPLETED);
            assertThat(items()).isEqualTo(workers);
        });
    }

    /** Runs a step without a transaction manager. Its rows commit apart from its progress, so a refusal would repeat or skip a chunk. */
    private void assertCompletes(UnaryOperator<ChunkOrientedStepBuilder<String, String>> setup, Body loss)
            throws Exception {
        JobExecution job = run(step -> setup.apply(step.chunk(1))
                .reader(new ListItemReader<>(List.of("first", "second")))
                .writer(_ -> {
                    loss.run();
                    commitItem();
                })
                .build());

        assertThat(job.getStatus()).isEqualTo(BatchStatus.COMPLETED);
        assertThat(items()).isEqualTo(2);
    }

    /** Runs a step that skips every failure, and whose writer loses the lock. */
    @SuppressWarnings("removal") // the only chunk-oriented step of Spring Batch 5
    private void assertStops(Body loss) throws Exception {
        AtomicInteger writes = new AtomicInteger();

        JobExecution job = run(step -> step.<String, String>chunk(1, manager)
                .reader(new ListItemReader<>(List.of("first", "second")))
                .writer(_ -> {
                    if (writes.incrementAndGet() > 1) {
                        requireNonNull(StepSynchronizationManager.getContext())
                                .getStepExecution()
                                .setTerminateOnly(); // so that the test fails instead of hanging
                    }
                    loss.run();
                    importItem();
                })
                .faultTolerant()
                .skip(Exception.class)
                .skipLimit(100)
                .build());

        assertThat(writes).hasValue(1);
        assertThat(job.getStatus()).isEqualTo(BatchStatus.STOPPED);
        assertThat(items()).isZero();
    }

    private static void lose(Lease lease, PinfoldClient operator) {
        var _ = operator.async().delete(lease.path());
        lease.lost().join();
    }

    private static ThreadOwnedLock javaLock(ApplicationContext context) {
        return DistributedLock.at(context.getBean(PinfoldClient.class), "/imports")
                .asJavaLock();
    }

    /** Runs work in an annotated method. The work gets the action that loses the lock and ignores the interrupt, and must use it. */
    private static void underAnnotation(
            ApplicationContext context, PinfoldClient operator, ThrowingConsumer<Body> work) {
        AtomicBoolean hasEnded = new AtomicBoolean();
        Body method = () -> {
            Lease lease = CurrentLock.lease().orElseThrow();
            work.accept(() -> {
                if (!lease.isOver()) {
                    var _ = operator.async().delete(lease.path());
                    assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
                }
            });
            hasEnded.set(true);
        };

        assertThatThrownBy(() -> context.getBean(Imports.class).locked(method)).isInstanceOf(LeaseLostException.class);
        assertThat(hasEnded).isTrue();
    }

    /** Runs work under a lock that does not interrupt it. The work gets the action that loses this lock, and must use it. */
    private static void underJavaLock(ApplicationContext context, PinfoldClient operator, ThrowingConsumer<Body> work) {
        ThreadOwnedLock lock = javaLock(context);
        lock.lock();
        try {
            work.accept(() -> lose(lock.lease(), operator));
        } finally {
            assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
        }
    }

    private JobExecution run(int propagation, Body work) throws Exception {
        return run(step -> tasklet(step, propagation, work));
    }

    /** Starts or restarts the same instance of a job. */
    private JobExecution run(Function<StepBuilder, Step> step) throws Exception {
        return jobs().start(
                        new JobBuilder("import", repository)
                                .start(step.apply(new StepBuilder("items", repository)))
                                .build(),
                        new JobParametersBuilder().addString("day", "monday").toJobParameters());
    }

    private Step tasklet(StepBuilder step, int propagation, Body work) {
        Tasklet tasklet = (_, _) -> {
            work.run();
            return RepeatStatus.FINISHED;
        };
        // Spring Batch repeats a tasklet forever if its exception causes no rollback.
        List<RollbackRuleAttribute> always = List.of(new RollbackRuleAttribute(Exception.class));
        return step.tasklet(tasklet, manager)
                .transactionAttribute(new RuleBasedTransactionAttribute(propagation, always))
                .build();
    }

    private TaskExecutorJobOperator jobs() {
        TaskExecutorJobOperator jobs = new TaskExecutorJobOperator();
        jobs.setJobRepository(repository);
        jobs.setJobRegistry(new MapJobRegistry());
        assertThatCode(jobs::afterPropertiesSet).doesNotThrowAnyException();
        return jobs;
    }

    private static JobRepository repository(JdbcTransactionManager transactions) throws Exception {
        JdbcJobRepositoryFactoryBean factory = new JdbcJobRepositoryFactoryBean();
        factory.setDataSource(requireNonNull(transactions.getDataSource()));
        factory.setTransactionManager(transactions);
        factory.afterPropertiesSet();
        return factory.getObject();
    }

    private void importItem() {
        database.update("update imported set items = items + 1");
    }

    private void commitItem() {
        new TransactionTemplate(manager).executeWithoutResult(_ -> importItem());
    }

    private int items() {
        return database.queryForObject("select items from imported", Integer.class);
    }
}
