package io.pinfold.console.monitor;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.admin.AdminHttpServer;
import io.pinfold.server.admin.MemberInfo;
import io.pinfold.server.admin.MonitorProvider;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The thread that checks for alarms. */
@Tag("slow")
class MemberMonitorTest {
    private final AtomicInteger rounds = new AtomicInteger();

    @Test
    void errorIsReportedAsUnchecked() {
        try (MemberMonitor monitor = monitorThatMeets(new OutOfMemoryError("planted"))) {
            await().untilAsserted(() -> assertTrue(monitor.unchecked().contains("could not finish its checks")));
        }
    }

    @Test
    void checksContinueAfterAnErrorThatCannotBeLogged() {
        Error unloggable = new OutOfMemoryError() {
            @Override
            public String getMessage() {
                throw new OutOfMemoryError("planted");
            }
        };
        try (MemberMonitor monitor = monitorThatMeets(unloggable)) {
            await().until(() -> rounds.get() > 1);

            assertFalse(monitor.unchecked().isEmpty());
        }
    }

    private MemberMonitor monitorThatMeets(Error error) {
        MemberInfo info = new MemberInfo(
                "1",
                1,
                -1,
                -1,
                null,
                null,
                1,
                1,
                1,
                1,
                1,
                false,
                false,
                0,
                Set.of(),
                "",
                () -> null,
                Map::of,
                () -> 0,
                () -> null,
                null);
        AdminHttpServer.Member member = (AdminHttpServer.Member) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {AdminHttpServer.Member.class},
                (self, method, arguments) -> {
                    rounds.incrementAndGet();
                    throw error;
                });
        MemberMonitor monitor = new MemberMonitor(new MonitorProvider.Host(
                info, member, peer -> new CompletableFuture<>(), MonitorProvider.Limits.DEFAULT, true));
        monitor.start();
        return monitor;
    }
}
