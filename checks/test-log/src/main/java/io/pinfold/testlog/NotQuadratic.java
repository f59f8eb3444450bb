package io.pinfold.testlog;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Marks a test whose input is so large that only a quadratic algorithm needs ten seconds for it. The limit applies to
 * the CPU time of the test's own thread, so other work on the machine cannot make the test fail.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Timeout(180)
@ExtendWith(NotQuadratic.CpuTimeLimit.class)
public @interface NotQuadratic {
    /** Fails a test that has used too much CPU time. */
    final class CpuTimeLimit implements InvocationInterceptor {
        private static final Duration LIMIT = Duration.ofSeconds(10);

        @Override
        public void interceptTestMethod(
                Invocation<@Nullable Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
                throws Throwable {
            long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            test.proceed();
            Duration used = Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before);
            if (used.compareTo(LIMIT) > 0) {
                throw new AssertionError(
                        "The test used " + used.toSeconds() + " s of CPU time. Is the work quadratic?");
            }
        }
    }
}
