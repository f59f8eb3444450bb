package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Codec;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.groups.Partitioner;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** What the application's code leaves in the MDC appears in the log line of its own failure, and nowhere else. */
@PinfoldTest
@Tag("slow")
@Timeout(180)
@SuppressWarnings("try") // the recipes only have to be open
class MdcTest {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final List<ILoggingEvent> failures = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getThrowableProxy() != null
                    && "No such customer".equals(event.getThrowableProxy().getMessage())) {
                event.prepareForDeferredProcessing();
                failures.add(event);
            }
        }
    };

    @BeforeEach
    void recordFailures() {
        appender.start();
        root.addAppender(appender);
    }

    @AfterEach
    void cleanUp() {
        root.detachAppender(appender);
        MDC.clear();
    }

    @Test
    void handlerLeavesTheMdcOfItsExecutorAsItWas(PinfoldClient client) throws InterruptedException {
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        try (WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT)) {
            queue.consume(1, tasks::add, item -> failFor(item.item()));
            queue.put("ada");
            MDC.put("pool", "mail");

            tasks.take().run();

            assertThat(MDC.getCopyOfContextMap()).isEqualTo(Map.of("pool", "mail"));
            assertThat(mdcOf("queue-handler-failed")).isEqualTo(Map.of("pool", "mail", "customer", "ada"));
        }
    }

    @Test
    void listenerLeavesTheMdcOfItsExecutorAsItWas() {
        Executor listeners = new SerialExecutor(Runnable::run);
        MDC.put("customer", "bob");

        listeners.execute(() -> failFor("ada"));

        assertThat(MDC.getCopyOfContextMap()).isEqualTo(Map.of("customer", "bob"));
        assertThat(mdcOf("callback-failed")).isEqualTo(Map.of("customer", "ada"));
    }

    @Test
    void leadersBodyDoesNotSeeTheMdcOfItsLastTerm(PinfoldClient client) throws InterruptedException {
        List<String> atStart = new CopyOnWriteArrayList<>();
        LeaderElection election = LeaderElection.at(client, "/body");
        MDC.put("customer", "bob");

        election.run(term -> {
            atStart.add(MDC.get("customer"));
            if (atStart.size() == 1) {
                failFor("ada");
            }
            MDC.clear();
            election.close();
        });

        assertThat(atStart).containsExactly("bob", "bob");
        assertThat(MDC.get("customer")).isEqualTo("bob");
        assertThat(mdcOf("election-body-failed")).isEqualTo(Map.of("customer", "ada"));
    }

    @Test
    void failureOfALeaderTaskIsLoggedWithItsMdc(PinfoldClient client) {
        try (LeaderElection election = LeaderElection.at(client, "/task")) {
            var _ = election.runAsync(term -> {
                failFor("ada");
                return new CompletableFuture<>();
            });

            assertThat(mdcOf("election-body-failed")).isEqualTo(Map.of("customer", "ada"));
        }
    }

    @Test
    void failureOfAPartitionListenerIsLoggedWithItsMdc(PinfoldClient client) throws InterruptedException {
        try (Partitioner shards = Partitioner.builder(client, "/shards")
                .resources(List.of("ada"))
                .onAssigned(shard -> failFor(shard.resource()))
                .join("worker")) {
            assertThat(mdcOf("background-work-stalled")).isEqualTo(Map.of("customer", "ada"));
        }
    }

    private static void failFor(String customer) {
        MDC.put("customer", customer);
        throw new IllegalStateException("No such customer");
    }

    private Map<String, String> mdcOf(String event) {
        await().until(() -> !failures.isEmpty());
        assertThat(failures.get(0).getFormattedMessage()).startsWith(event);
        return failures.get(0).getMDCPropertyMap();
    }
}
