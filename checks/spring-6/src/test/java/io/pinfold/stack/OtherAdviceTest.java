package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.spring.LeaderOnly;
import io.pinfold.spring.OncePer;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.concurrent.atomic.AtomicInteger;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.annotation.Order;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** The annotations among the application's other advice. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class OtherAdviceTest {
    static class SecondProxyCreator {
        @Bean
        static DefaultAdvisorAutoProxyCreator proxyCreator() {
            DefaultAdvisorAutoProxyCreator creator = new DefaultAdvisorAutoProxyCreator();
            creator.setProxyTargetClass(true);
            return creator;
        }
    }

    @Test
    void methodBehindASecondProxyStartsAndHasItsLock() {
        Stack.checked(SecondProxyCreator.class, FlushAtShutdownTest.Totals.class)
                .run(context -> assertThat(context.getBean(FlushAtShutdownTest.Totals.class)
                                .add())
                        .isTrue());
    }

    enum Position {
        BEFORE,
        AFTER,
        AROUND
    }

    static class Interest {
        @LeaderOnly
        @OncePer(value = "P100Y", key = OncePer.IGNORE_ARGUMENTS)
        @Transactional
        public void pay(AtomicInteger runs, boolean commits) {
            runs.incrementAndGet();
            if (!commits) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }
    }

    /** Has a transaction of its own. */
    @Aspect
    @Order(0)
    static class Audit {
        private final PlatformTransactionManager manager;
        private final Position position;
        private final boolean commits;

        Audit(PlatformTransactionManager manager, Position position, boolean commits) {
            this.manager = manager;
            this.position = position;
            this.commits = commits;
        }

        @Around("execution(* io.pinfold.stack.OtherAdviceTest.Interest.pay(..))")
        public void audit(ProceedingJoinPoint job) throws Throwable {
            proceedIf(Position.AFTER, job);
            TransactionStatus own = manager.getTransaction(null);
            proceedIf(Position.AROUND, job);
            if (commits) {
                manager.commit(own);
            } else {
                manager.rollback(own);
            }
            proceedIf(Position.BEFORE, job);
        }

        private void proceedIf(Position wanted, ProceedingJoinPoint job) throws Throwable {
            if (position == wanted) {
                job.proceed();
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAspectJAutoProxy
    static class Aspects {}

    @ParameterizedTest
    @CsvSource({
        "BEFORE, false, true,  1",
        "BEFORE, true,  false, 2",
        "AFTER,  false, true,  1",
        "AFTER,  true,  false, 2",
        "AROUND, true,  true,  1",
        "AROUND, false, true,  2"
    })
    void onlyTheTransactionInWhichTheJobRanDecides(
            Position position, boolean auditCommits, boolean jobCommits, int expectedRuns) {
        Stack.with(Aspects.class, Interest.class)
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(
                                Audit.class,
                                () -> new Audit(
                                        context.getBean(PlatformTransactionManager.class), position, auditCommits)))
                .run(context -> {
                    AtomicInteger runs = new AtomicInteger();
                    context.getBean(Interest.class).pay(runs, jobCommits);
                    context.getBean(Interest.class).pay(runs, jobCommits);

                    assertThat(runs).hasValue(expectedRuns);
                });
    }

    static class Everything {
        @Async
        @LeaderOnly
        @OncePer("P1D")
        @WithLock("lock")
        @Retryable
        @Transactional
        public void run() {}
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    @EnableRetry
    static class Defaults {}

    @Test
    void adviceHasTheOrderThatTheManualStates() {
        Stack.with(Defaults.class, Everything.class)
                .run(context -> assertThat(Stack.adviceOf(context.getBean(Everything.class)))
                        .containsSubsequence(
                                "AnnotationAsyncExecutionInterceptor",
                                "LeaderOnlyMethods",
                                "OncePerMethods",
                                "WithLockMethods",
                                "AnnotationAwareRetryOperationsInterceptor",
                                "TransactionInterceptor"));
    }
}
