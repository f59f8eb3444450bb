package io.pinfold.testing.junit;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** JUnit runs the nested classes with concurrent methods. */
@Tag("slow")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConcurrentTestsTest {
    private static final CyclicBarrier TWO_TESTS = new CyclicBarrier(2);

    private static TestExecutionSummary run(Class<?>... classes) {
        String parallel = "junit.jupiter.execution.parallel.";
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(Arrays.stream(classes)
                                        .map(DiscoverySelectors::selectClass)
                                        .toList())
                                .enableImplicitConfigurationParameters(false)
                                .configurationParameter(parallel + "enabled", "true")
                                .configurationParameter(parallel + "mode.default", "concurrent")
                                .configurationParameter(parallel + "config.strategy", "fixed")
                                .configurationParameter(parallel + "config.fixed.parallelism", "4")
                                .build(),
                        results);
        return results.getSummary();
    }

    private static void assertPassed(int tests, TestExecutionSummary summary) {
        assertEquals(
                List.of(),
                summary.getFailures().stream()
                        .map(TestExecutionSummary.Failure::getException)
                        .toList());
        assertEquals(tests, summary.getTestsSucceededCount());
    }

    @PinfoldTest
    static final class SharedCases {
        private final PinfoldClient fromConstructor;

        SharedCases(PinfoldClient client) {
            fromConstructor = client;
        }

        @RepeatedTest(8)
        void usesItsClients(PinfoldClient client) {
            for (int i = 0; i < 20; i++) {
                fromConstructor.sync("/");
                client.sync("/");
            }
        }

        @Test
        @Disabled("JUnit creates an instance, but calls no callback of the test")
        void disabled() {}

        @TestFactory
        @Disabled("JUnit does not even call a TestWatcher for it")
        List<DynamicTest> disabledFactory() {
            return List.of();
        }

        @Nested
        @TestInstance(TestInstance.Lifecycle.PER_CLASS)
        final class WithOneInstance {
            @RepeatedTest(2)
            void usesItsClient(PinfoldClient client) {
                client.sync("/");
            }
        }
    }

    @Test
    void methodsThatShareAnEnsembleKeepTheirClients() {
        assertPassed(10, run(SharedCases.class));
    }

    @PinfoldTest
    static final class BrokenCases {
        BrokenCases() {
            throw new IllegalStateException("as expected");
        }

        @RepeatedTest(8)
        void neverRuns() {}
    }

    @Test
    void constructorThatThrowsBlocksNoOtherTest() {
        assertEquals(8, run(BrokenCases.class).getTestsFailedCount());
    }

    /** JUnit calls no extension after it has failed to create the instance for a factory or for such a nested class. */
    @ExtendWith(InThreeThreads.class)
    @PinfoldTest
    abstract static class UnreportedCases {
        @TestFactory
        List<DynamicTest> orders() {
            return List.of();
        }

        @TestFactory
        List<DynamicTest> payments() {
            return List.of();
        }

        @Nested
        @TestInstance(TestInstance.Lifecycle.PER_CLASS)
        final class WithOneInstance {
            @Test
            void neverRuns() {}
        }
    }

    /** Keeps one thread from running all cases, because it would never wait for its own turn. */
    static final class InThreeThreads implements TestInstancePreConstructCallback {
        private final CountDownLatch threads = new CountDownLatch(3);

        @Override
        public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context)
                throws InterruptedException {
            threads.countDown();
            threads.await();
        }
    }

    static final class BrokenConstructorCases extends UnreportedCases {
        BrokenConstructorCases() {
            throw new IllegalStateException("as expected");
        }
    }

    static final class BrokenParameterCases extends UnreportedCases {
        BrokenParameterCases(PinfoldClient unusedClient, String unusedAndUnresolvable) {}
    }

    static final class BrokenPostProcessorCases extends UnreportedCases {
        @RegisterExtension
        static final TestInstancePostProcessor BROKEN = (instance, context) -> {
            throw new IllegalStateException("as expected");
        };
    }

    @ParameterizedTest
    @ValueSource(classes = {BrokenConstructorCases.class, BrokenParameterCases.class, BrokenPostProcessorCases.class})
    void failedSetUpOfAFactoryOrNestedClassBlocksNoOtherTest(Class<?> cases) {
        assertEquals(3, run(cases).getTotalFailureCount());
    }

    @PinfoldTest
    static final class DynamicCases {
        @TestFactory
        @Execution(ExecutionMode.SAME_THREAD)
        Stream<DynamicTest> usesItsClient(PinfoldClient client) {
            return Stream.generate(() -> DynamicTest.dynamicTest("sync", () -> client.sync("/")))
                    .limit(50);
        }

        @RepeatedTest(30)
        void closesAllClientsAtItsEnd(PinfoldClient client) {
            client.sync("/");
        }
    }

    @Test
    void factoryKeepsItsClientsUntilItsLastTestHasEnded() {
        assertPassed(80, run(DynamicCases.class));
    }

    @PinfoldTest(share = Share.PER_METHOD)
    static final class SeparateCases {
        @RepeatedTest(2)
        void meetsTheOther(PinfoldClient client) throws Exception {
            TWO_TESTS.await(1, TimeUnit.MINUTES);
            assertTrue(client.exists("/").isPresent());
        }
    }

    @Test
    void methodsWithTheirOwnEnsemblesRunConcurrently() {
        assertPassed(2, run(SeparateCases.class));
    }

    @PinfoldTest
    abstract static class MeetingCases {
        private static final AtomicInteger BEGUN = new AtomicInteger();

        @RepeatedTest(8)
        void firstTestWaitsForTheOtherClass() {
            BEGUN.incrementAndGet();
            await().until(() -> BEGUN.get() > 1);
        }
    }

    static final class FirstCases extends MeetingCases {}

    static final class SecondCases extends MeetingCases {}

    @Test
    void classesRunConcurrently() {
        assertPassed(16, run(FirstCases.class, SecondCases.class));
    }
}
