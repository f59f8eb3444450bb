package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.QuotaExceededException;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

@Timeout(180)
@ResourceLock(ServerWords.LOG)
@Tag("slow")
class QuotaMessagesTest {
    @Test
    void eachExceededQuotaIsLoggedWithItsUseAndItsLimit() throws Exception {
        try (ServerWords words = new ServerWords();
                PinfoldServer server =
                        PinfoldServer.start(ServerConfig.standalone().withClientPort(0));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            quota(client, "/many", "count=2,bytes=-1");
            quota(client, "/large", "count=-1,bytes=10");

            client.create("/many/1", new byte[0]);
            client.create("/many/2", new byte[0]);
            client.set("/large", new byte[11]);

            assertTrue(words.contain("soft-quota-exceeded path=/many unit=count used=3 limit=2"), words::toString);
            assertTrue(words.contain("soft-quota-exceeded path=/large unit=bytes used=11 limit=10"), words::toString);
        }
    }

    private static PinfoldServer enforcing() throws IOException {
        ServerConfig config = ServerConfig.standalone();
        return PinfoldServer.start(config.withPolicy(config.policy().withQuotasEnforced(true)));
    }

    @Test
    void aRefusalNamesTheQuotaItsLimitAndItsUseToTheClientAndInTheLog() throws Exception {
        try (ServerWords words = new ServerWords();
                PinfoldServer server = enforcing();
                PinfoldClient client = PinfoldClient.connect(server.connectString());
                PinfoldClient below = PinfoldClient.connect(server.connectString() + "/full/a")) {
            quota(client, "/full", "count=-1,bytes=-1=;countHardLimit=2;byteHardLimit=10");
            client.create("/full/a", new byte[4]);
            String quota = "the quota of /full allows 2 znodes, of which 2 are used, and 10 bytes, of which 4 are used";

            List<PinfoldException> refusals = List.of(
                    assertThrows(QuotaExceededException.class, () -> client.create("/full/a/b", null)),
                    assertThrows(QuotaExceededException.class, () -> client.set("/full/a", new byte[11])),
                    assertThrows(QuotaExceededException.class, () -> below.create("/b", null)),
                    assertThrows(
                            TransactionFailedException.class,
                            () -> client.multi(List.of(Op.create("/free", null), Op.create("/full/b", null)))));

            refusals.forEach(refusal -> assertTrue(refusal.getMessage().contains(quota), refusal.getMessage()));
            assertTrue(words.contain("quota-refused path=/full unit=count wanted=3 limit=2"), words::toString);
            assertTrue(words.contain("quota-refused path=/full unit=bytes wanted=11 limit=10"), words::toString);
        }
    }

    @Test
    void aRefusalDoesNotWaitForItsExplanationWhileLaterCallsComplete() throws Exception {
        try (PinfoldServer server = enforcing();
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            quota(client, "/full", "count=-1,bytes=-1=;countHardLimit=1");

            for (int i = 0; i < 100; i++) {
                CompletableFuture<?> creation = client.async().create("/full/a", null, CreateOptions.PERSISTENT);
                client.async().exists("/full", null).join();

                assertTrue(creation.isCompletedExceptionally());
            }
        }
    }

    @Test
    void aRefusalByAQuotaThatTheClientMayNotReadStaysARefusal() throws Exception {
        try (PinfoldServer server = enforcing();
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            quota(client, "/full", "count=-1,bytes=-1=;countHardLimit=1");
            client.setAcl("/zookeeper/quota/full/zookeeper_limits", List.of(new Acl(Acl.ALL, "digest", "ada:x")));

            PinfoldException refusal = assertThrows(QuotaExceededException.class, () -> client.create("/full/a", null));

            assertTrue(refusal.getMessage().endsWith("listquota shows its limits and its use"), refusal.getMessage());
        }
    }

    private static void quota(PinfoldClient client, String path, String limits) throws InterruptedException {
        client.create(path, new byte[0]);
        client.create("/zookeeper/quota" + path, new byte[0]);
        client.create("/zookeeper/quota" + path + "/zookeeper_limits", limits.getBytes(StandardCharsets.UTF_8));
        client.create("/zookeeper/quota" + path + "/zookeeper_stats", new byte[0]);
    }
}
