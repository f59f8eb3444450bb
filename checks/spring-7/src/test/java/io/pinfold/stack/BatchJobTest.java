package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.spring.CurrentLock;
import io.pinfold.spring.WithLock;
import io.pinfold.stack.Locking.Body;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.UUID;
import javax.sql.DataSource;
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
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.core.step.tasklet.Tasklet;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;

/** Spring Batch under a lock, and a lock in its tasklet. This pins the names of the transactions that {@code CommitGuard} spares. */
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

    /** Starts or restarts the same instance of a job. */
    private JobExecution run(int propagation, Body work) throws Exception {
        JdbcJobRepositoryFactoryBean factory = new JdbcJobRepositoryFactoryBean();
        factory.setDataSource(source);
        factory.setTransactionManager(manager);
        factory.afterPropertiesSet();
        JobRepository repository = factory.getObject();
        TaskExecutorJobOperator jobs = new TaskExecutorJobOperator();
        jobs.setJobRepository(repository);
        jobs.setJobRegistry(new MapJobRegistry());
        jobs.afterPropertiesSet();
        Tasklet tasklet = (_, _) -> {
            work.run();
            return RepeatStatus.FINISHED;
        };
        return jobs.start(
                new JobBuilder("import", repository)
                        .start(new StepBuilder("items", repository)
                                .tasklet(tasklet, manager)
                                .transactionAttribute(new DefaultTransactionAttribute(propagation))
                                .build())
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
