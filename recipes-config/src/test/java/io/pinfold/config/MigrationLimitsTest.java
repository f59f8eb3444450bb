package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A step that a full server refuses names that cause. */
class MigrationLimitsTest {
    @SimulatedTest(members = 1)
    void migrationOnAFullDiskSaysSo(SimulatedEnsemble ensemble, PinfoldClient client) {
        Migrations migrations = Migrations.at(client, "/migrations");
        migrations.run();
        migrations.step("first", List.of(Op.create("/currency", new byte[1])));
        ensemble.faults().setDiskFull(1, true);

        PinfoldException refusal = assertThrows(PinfoldException.class, migrations::run);

        assertEquals(ErrorCode.NO_ROOM, refusal.code());
        assertTrue(refusal.getMessage().contains("disk is full"), refusal::toString);
    }

    /** A full disk already refuses the marker of a step, but the limit of a session's ephemeral znodes refuses its change. */
    @Test
    @Tag("slow")
    void changeThatReachesALimitIsNotCalledATimeout() throws Exception {
        try (PinfoldServer server =
                        PinfoldServer.start(ServerConfig.standalone().withClientPort(0));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            Migrations migrations = Migrations.at(client, "/migrations");
            for (int i = 0; i < 400; i++) {
                migrations.step(
                        "step-" + i,
                        List.of(Op.create("/" + i + "x".repeat(60_000), new byte[0], CreateMode.EPHEMERAL)));
            }

            TransactionFailedException refusal = assertThrows(TransactionFailedException.class, migrations::run);

            assertEquals(ErrorCode.NO_ROOM, refusal.code());
            assertTrue(refusal.getMessage().endsWith("its data limit or another limit"));
        }
    }
}
