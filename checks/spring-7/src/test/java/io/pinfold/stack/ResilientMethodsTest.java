package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.spring.OncePer;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.annotation.Transactional;

/** Spring 7 has a {@code @Retryable} of its own, which a post-processor applies. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class ResilientMethodsTest {
    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods
    static class Retries {}

    static class Interest {
        @OncePer(value = "P100Y", key = OncePer.IGNORE_ARGUMENTS)
        @WithLock("interest")
        @Retryable(delay = 1)
        @Transactional
        public void pay(AtomicInteger attempts) {
            if (attempts.incrementAndGet() == 1) {
                throw new CannotAcquireLockException("deadlock detected");
            }
        }
    }

    @Test
    void jobThatCommitsAtItsSecondAttemptIsDone() {
        Stack.with(Retries.class, Interest.class).run(context -> {
            AtomicInteger attempts = new AtomicInteger();
            context.getBean(Interest.class).pay(attempts);
            context.getBean(Interest.class).pay(attempts);

            assertThat(attempts).hasValue(2);
        });
    }

    static class InCycle {
        static final List<String> ADVICE =
                List.of("OncePerMethods", "AbstractRetryInterceptor", "WithLockMethods", "TransactionInterceptor");

        @Autowired
        InCycle self;

        public InCycle injected() {
            return self;
        }

        @OncePer(value = "P100Y", key = OncePer.IGNORE_ARGUMENTS)
        @WithLock("interest")
        @Retryable(delay = 1)
        @Transactional
        public void pay(List<List<String>> attempts) {
            attempts.add(Stack.callers(ADVICE));
            if (attempts.size() == 1) {
                throw new CannotAcquireLockException("deadlock detected");
            }
        }
    }

    @Test
    void beanInACycleIsRetriedWithTheSameOrderOfAdvice() {
        Stack.checked(Retries.class, InCycle.class)
                .withAllowCircularReferences(true)
                .run(context -> {
                    List<List<String>> attempts = new ArrayList<>();
                    context.getBean(InCycle.class).injected().pay(attempts);

                    assertThat(attempts).containsExactly(InCycle.ADVICE, InCycle.ADVICE);
                });
    }

    @Test
    void adviceHasTheOrderThatTheManualStates() {
        Stack.with(Retries.class, Interest.class)
                .run(context -> assertThat(Stack.adviceOf(context.getBean(Interest.class)))
                        .containsExactly(
                                "OncePerMethods",
                                "RetryAnnotationInterceptor",
                                "WithLockMethods",
                                "TransactionInterceptor"));
    }
}
