package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.pinfold.Acl;
import io.pinfold.server.admin.AdminHttpServer;
import io.pinfold.server.admin.Answer;
import io.pinfold.server.admin.DataDirectoryInfo;
import io.pinfold.server.admin.FourLetterWords;
import io.pinfold.server.admin.MemberInfo;
import io.pinfold.server.admin.MonitorProvider;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators ask about very many clients keeps none of them waiting. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LongAnswersTest {
    private static final int CLIENTS = 100_000;
    /** About 40 bytes for each client, which is less than any line about it. */
    private static final long MAX_STEP_BYTES = 4_000_000;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Set<String> WORDS = Set.of("stat", "cons", "dump", "wchc", "wchp", "mntr");

    /** Measures the node loop's largest step by the memory that it allocates, because its time depends on the machine. */
    private final class MeasuredMember implements AdminHttpServer.Member {
        long mostBytes;

        @Override
        public <T> CompletableFuture<T> ask(BiFunction<EngineView, Long, T> question) {
            long begun = THREADS.getCurrentThreadAllocatedBytes();
            T answer = question.apply(harness.engine.inspect(), 0L);
            mostBytes = Math.max(mostBytes, THREADS.getCurrentThreadAllocatedBytes() - begun);
            return CompletableFuture.completedFuture(answer);
        }
    }

    private final EngineHarness harness = new EngineHarness(
            new DataTree(),
            1,
            new EngineOptions(
                    1,
                    new byte[32],
                    1000,
                    2000,
                    20_000,
                    1000,
                    10,
                    1 << 20,
                    1 << 24,
                    3 * CLIENTS,
                    0,
                    Policy.DEFAULT,
                    Integer.MAX_VALUE,
                    TurnLimits.DEFAULT));

    @BeforeAll
    void connectClients() {
        Client watcher = harness.session();
        for (int i = 0; i < CLIENTS; i++) {
            watcher.send(new Request.Exists("/many" + i, true));
            harness.settle();
            watcher.received();
        }
        for (int i = 0; i < CLIENTS; i++) {
            harness.random = i;
            Client client = harness.session();
            client.send(new Request.Create(OpCode.CREATE, "/e" + i, null, Acl.OPEN, 1, -1));
            client.send(new Request.Exists("/w" + i % 1000, true));
            harness.settle();
            harness.log.clear();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stat", "cons", "dump", "wchc", "wchp", "mntr"})
    void nobodyWaitsLongForTheAnswerToAnOperator(String word) {
        largestStepOf(word); // loads the classes
        long bytes = largestStepOf(word);

        assertTrue(bytes > 0 && bytes < MAX_STEP_BYTES, () -> "a step allocated " + bytes + " bytes");
    }

    private long largestStepOf(String word) {
        MeasuredMember member = new MeasuredMember();
        MemberInfo info = new MemberInfo(
                "",
                1,
                0,
                0,
                null,
                null,
                1000,
                1,
                1,
                0,
                0,
                false,
                false,
                0,
                WORDS,
                "",
                () -> DataDirectoryInfo.NONE,
                Map::of,
                () -> 0,
                () -> MonitorProvider.Monitor.NONE,
                null);
        int number = 0;
        for (byte letter : word.getBytes(StandardCharsets.US_ASCII)) {
            number = number << 8 | letter;
        }
        int asked = number;

        Answer answer = member.ask((view, now) -> new FourLetterWords(info, member).answer(asked, view, now))
                .join();

        long length = 0;
        do {
            byte[] part = answer.next().join();
            assertTrue(part.length < 64 * 1024, () -> "a part of " + part.length + " bytes");
            length += part.length;
        } while (!answer.isComplete());
        assertTrue(length > 0);
        return member.mostBytes;
    }
}
