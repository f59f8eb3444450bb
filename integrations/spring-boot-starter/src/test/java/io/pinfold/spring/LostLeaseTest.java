package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.JobRun;
import io.pinfold.spring.Applications.Balance;
import io.pinfold.spring.Applications.Database;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** A transaction commits only under the lease of its annotation. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class LostLeaseTest {
    enum Annotation {
        WITH_LOCK,
        ONCE_PER,
        LEADER_ONLY;

        void call(ApplicationContext context, Consumer<Lease> work) {
            Methods methods = context.getBean(Methods.class);
            Leaders leaders = context.getBean(Leaders.class);
            switch (this) {
                case WITH_LOCK ->
                    methods.locked(() -> work.accept(CurrentLock.lease().orElseThrow()));
                case ONCE_PER ->
                    methods.job(
                            () -> work.accept(OncePerRun.current().orElseThrow().lease()));
                case LEADER_ONLY ->
                    methods.led(() -> work.accept(leaders.leadership("leader").orElseThrow()));
            }
        }
    }

    static class Methods {
        @WithLock("lock")
        @Transactional
        public void locked(Runnable work) {
            work.run();
        }

        @OncePer(value = "P100Y", key = OncePer.IGNORE_ARGUMENTS)
        @Transactional
        public void job(Runnable work) {
            work.run();
        }

        @LeaderOnly
        @Transactional
        public void led(Runnable work) {
            work.run();
        }
    }

    @ParameterizedTest
    @EnumSource
    void lossDuringTheMethodRollsItsTransactionBack(Annotation annotation, LiveEnsemble ensemble) {
        Applications.with(Database.class, Methods.class).run(context -> {
            Balance balance = context.getBean(Balance.class);

            assertThatThrownBy(() -> annotation.call(context, lease -> {
                        balance.increment();
                        Applications.lose(lease, context.getBean(PinfoldClient.class), ensemble);
                    }))
                    .isInstanceOf(LeaseLostException.class);

            assertRolledBackAndRepeatable(annotation, context);
        });
    }

    @ParameterizedTest
    @EnumSource
    void lossAfterTheMethodRollsTheCallersTransactionBack(Annotation annotation, LiveEnsemble ensemble) {
        Applications.with(Database.class, Methods.class).run(context -> {
            AtomicReference<Lease> used = new AtomicReference<>();

            assertThatThrownBy(() -> context.getBean(TransactionTemplate.class).executeWithoutResult(transaction -> {
                        annotation.call(context, used::set);
                        context.getBean(Balance.class).increment();
                        Applications.lose(used.get(), context.getBean(PinfoldClient.class), ensemble);
                    }))
                    .isInstanceOf(LeaseLostException.class);

            assertRolledBackAndRepeatable(annotation, context);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobInTheCallersTransactionIsInterruptedOnlyIfItWillBeRepeated(boolean completes, LiveEnsemble ensemble) {
        Applications.with(Database.class, Methods.class).run(context -> {
            AtomicReference<Boolean> interrupted = new AtomicReference<>();
            Runnable job = () -> {
                JobRun run = OncePerRun.current().orElseThrow();
                if (completes) {
                    run.complete();
                }
                Applications.lose(run.lease(), context.getBean(PinfoldClient.class), ensemble);
                interrupted.set(Thread.currentThread().isInterrupted());
            };

            assertThatThrownBy(() -> context.getBean(TransactionTemplate.class)
                            .executeWithoutResult(
                                    _ -> context.getBean(Methods.class).job(job)))
                    .isInstanceOf(LeaseLostException.class);

            assertThat(interrupted).hasValue(!completes);
        });
    }

    private static void assertRolledBackAndRepeatable(Annotation annotation, ApplicationContext context) {
        Balance balance = context.getBean(Balance.class);
        assertThat(Thread.interrupted()).isFalse();
        assertThat(balance.get()).isZero();

        annotation.call(context, lease -> balance.increment());

        assertThat(balance.get()).isOne();
    }
}
