package io.pinfold.runner;

import static io.pinfold.runner.RunnerUser.CALLBACK_BLOCKED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.testing.junit.EnsembleExtension;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The warning of a callback that hangs. {@link RunnerContractTest} checks it for code under a lease. */
@PinfoldTest
@Tag("slow")
class BlockedCallbackTest {
    @RegisterExtension
    final RecordedLog log = new RecordedLog();

    private final PausableEnvironment process = new PausableEnvironment();
    private final String name = UUID.randomUUID().toString();
    private final Semaphore mayReturn = new Semaphore(0);
    private PinfoldClient client;

    @BeforeEach
    void connect() {
        client = PinfoldClient.builder(EnsembleExtension.current().orElseThrow().connectString())
                .name(name)
                .build(process);
        client.awaitConnected(Duration.ofMinutes(1));
    }

    @AfterEach
    void close() {
        mayReturn.release(1000);
        client.close();
    }

    @Test
    void codecOfASettingIsLoggedWithItsStack() throws Exception {
        try (ConfigTree tree = ConfigTree.at(client, "/" + name)) {
            tree.awaitReady(Duration.ofMinutes(1));
            var value = tree.value("key", Codec.of(Codec.TEXT::encode, this::hangAndDecode), "");
            tree.publish(Map.of("key", new byte[1]));
            await().until(mayReturn::hasQueuedThreads);

            assertWarnings(1);
            assertThat(value.get()).isEmpty();
        }
    }

    @Test
    void laterHangOfTheSameExecutorIsLoggedAgain() {
        Executor listeners = new SerialExecutor(client.runtime().callbackExecutor());
        listeners.execute(this::hang);
        listeners.execute(this::hang);
        await().until(mayReturn::hasQueuedThreads);
        assertWarnings(1);

        mayReturn.release();

        assertWarnings(2);
    }

    /** It is overdue twice: it delays another callback for some seconds, and it does not return for a minute. */
    @Test
    void stageThatDelaysLaterOnesIsLoggedOnce() {
        await().until(() -> {
            Thread caller = Thread.currentThread();
            var _ = client.async().exists("/", null).thenRun(() -> {
                if (!Thread.currentThread().equals(caller)) {
                    hang();
                }
            });
            return mayReturn.hasQueuedThreads();
        });
        var _ = client.async().exists("/", null);
        client.exists("/");

        assertWarnings(1);
        assertThat(hangs().get(0).getFormattedMessage()).contains("blocking all later ones");
    }

    @Test
    void hangsThatBeginTogetherCostOnlyTenLines() {
        for (int i = 0; i < 15; i++) {
            client.runtime().callbackExecutor().execute(this::hang);
        }
        await().until(() -> mayReturn.getQueueLength() == 15);

        process.passAnHour();
        process.passAnHour();

        assertThat(hangs()).isNotEmpty().hasSizeLessThan(15);
    }

    private void hang() {
        mayReturn.acquireUninterruptibly();
    }

    private String hangAndDecode(byte[] data) {
        hang();
        return Codec.TEXT.decode(data);
    }

    private void assertWarnings(int count) {
        await().until(() -> {
            process.passAnHour();
            return hangs().size() >= count;
        });
        process.passAnHour();
        process.passAnHour();
        assertThat(hangs()).hasSize(count);
    }

    /** {@return the warnings whose stack shows {@link #hang}} Any other callback can be under way when an hour passes. */
    private List<ILoggingEvent> hangs() {
        return log.events(CALLBACK_BLOCKED, name).stream()
                .filter(event -> List.of(event.getThrowableProxy().getStackTraceElementProxyArray())
                        .toString()
                        .contains("BlockedCallbackTest.hang("))
                .toList();
    }
}
