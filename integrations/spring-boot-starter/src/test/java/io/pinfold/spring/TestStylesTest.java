package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.junit.Share;
import io.pinfold.testing.kit.TestEnsemble;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;

/** The faults of the test kit reach the application's client in each usual style of test. */
@Timeout(180)
@Tag("slow")
@ResourceLock("logging") // each starting application configures Logback, which is not thread-safe
class TestStylesTest {
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(PinfoldAutoConfiguration.class)
    static class Application {}

    private static void assertExpiryReaches(PinfoldClient application, TestEnsemble ensemble) throws Exception {
        try (Lease lease =
                DistributedLock.at(application, "/" + UUID.randomUUID()).acquire()) {
            ensemble.faults().expire(application);
            await().until(lease::isOver);
        }
    }

    private static void assertEnsembleIsNew(PinfoldClient application) {
        assertThat(application.exists("/used")).isEmpty();
        application.create("/used", new byte[0]);
    }

    @Nested
    @SpringBootTest(classes = Application.class)
    @PinfoldTest
    class FieldInjection {
        @Autowired
        PinfoldClient application;

        @Test
        void isolationReachesOnlyTheApplication(TestEnsemble ensemble, PinfoldClient other) throws Exception {
            try (Lease lease = DistributedLock.at(application, "/isolated").acquire()) {
                ensemble.faults().isolate(application);
                ensemble.faults().disconnect(application);
                await().until(() -> !lease.isHeld());
                assertThat(other.exists(lease.path())).isPresent();
            }
        }

        @Nested
        class Inner {
            @Test
            void expiry(TestEnsemble ensemble) throws Exception {
                assertExpiryReaches(application, ensemble);
            }
        }
    }

    @Nested
    @SpringBootTest(classes = Application.class)
    @PinfoldTest
    @TestInstance(Lifecycle.PER_CLASS)
    class OneInstance {
        private final PinfoldClient application;
        private final TestEnsemble ensemble;

        @Autowired
        OneInstance(PinfoldClient application, TestEnsemble ensemble) {
            this.application = application;
            this.ensemble = ensemble;
        }

        @RepeatedTest(2)
        void expiry() throws Exception {
            assertExpiryReaches(application, ensemble);
        }
    }

    @Nested
    @SpringBootTest(classes = Application.class)
    @PinfoldTest(share = Share.PER_METHOD)
    class EnsemblePerMethod {
        private final PinfoldClient application;
        private final TestEnsemble ensemble;

        EnsemblePerMethod(@Autowired PinfoldClient application, TestEnsemble ensemble) {
            this.application = application;
            this.ensemble = ensemble;
        }

        @RepeatedTest(2)
        void expiry() throws Exception {
            assertEnsembleIsNew(application);
            assertExpiryReaches(application, ensemble);
        }
    }

    @Nested
    @SpringBootTest(classes = Application.class)
    @PinfoldTest(share = Share.PER_METHOD)
    @TestInstance(Lifecycle.PER_CLASS)
    class OneInstanceAndEnsemblePerMethod {
        @Autowired
        PinfoldClient application;

        @RepeatedTest(2)
        void expiry(TestEnsemble ensemble) throws Exception {
            assertEnsembleIsNew(application);
            assertExpiryReaches(application, ensemble);
        }
    }
}
