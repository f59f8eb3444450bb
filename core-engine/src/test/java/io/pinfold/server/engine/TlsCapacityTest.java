package io.pinfold.server.engine;

import static io.pinfold.server.engine.SharedMemory.TLS_CONNECTION_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Limit;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The base limit is 10 connections, the loans would admit 300, and the heap holds 100 with TLS if nothing else is in use. */
class TlsCapacityTest {
    private static final int DATA_LIMIT = 4 << 20;

    private final EngineHarness harness = new EngineHarness(new DataTree(), 1, EngineHarness.options(40));

    @ParameterizedTest
    @CsvSource({
        "0, 0, 0, 0, 100",
        "1, 0, 0, 0, 99",
        "194560, 0, 0, 0, 90",
        "0, 760, 0, 0, 90",
        "0, 0, 760, 0, 90",
        "0, 0, 0, 19, 97",
        "4194304, 0, 0, 0, 10",
        "4194304, 0, 0, 4, 6",
        "4194304, 0, 0, 11, 0"
    })
    void connectionsBeyondTheBaseLimitMustFitBesideEverythingInUse(
            long dataBytes, long sessions, long watches, long plain, long expected) {
        MemoryUse use = new MemoryUse(dataBytes, sessions, watches, plain, 0);

        assertEquals(expected, TlsCapacity.of(budget(false), use).limitBeside(plain));
    }

    @Test
    void explicitLimitDecides() {
        harness.engine.share(budget(true));
        connect(1, true);

        assertTrue(harness.engine.limits().tlsCapacity().limitBeside(0) > 300);
        assertEquals(300, maximum());
    }

    @Test
    void alarmsSeeTheLowerLimitOnlyWhileThereAreTlsConnections() {
        harness.engine.share(budget(false));
        connect(19, false);
        assertEquals(300, maximum());

        List<EngineClient> secure = connect(2, true);
        assertEquals(19 + 96, maximum());
        assertEquals(96, harness.engine.limits().tlsCapacity().limitBeside(19));
        assertEquals((19 * 3 + 2 * 19) * 1024, harness.engine.inspect().connectionBytes());

        for (EngineClient client : secure) {
            client.usesTls = false; // as for a closed socket
            client.disconnect();
        }
        assertEquals(300, maximum());
    }

    @Test
    void tlsConnectionsBorrowNoMoreThanOthers() {
        harness.engine.limits().setDataLimit(1, DATA_LIMIT);
        harness.engine.share(budget(false));

        connect(30, true);

        assertEquals(DATA_LIMIT - 20 * 3 * 1024, harness.engine.inspect().dataLimit());
    }

    private static SharedMemory budget(boolean isFixed) {
        return new SharedMemory(DATA_LIMIT, 1 << 20, 300, 100, 50, 10, 300, isFixed, 100 * TLS_CONNECTION_BYTES);
    }

    private long maximum() {
        return harness.engine.inspect().use(Limit.CONNECTIONS).maximum();
    }

    private List<EngineClient> connect(int count, boolean usesTls) {
        List<EngineClient> clients = Stream.generate(() -> new EngineClient(harness.engine))
                .limit(count)
                .toList();
        for (EngineClient client : clients) {
            client.usesTls = usesTls;
            client.connection = harness.engine.onConnected(client, "127.0.0.1");
        }
        harness.settle();
        return clients;
    }
}
