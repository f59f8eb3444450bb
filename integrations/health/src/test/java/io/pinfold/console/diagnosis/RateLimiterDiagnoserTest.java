package io.pinfold.console.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.format.RatePaths;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the tools say about the znodes of a real rate limiter. */
@Timeout(120)
class RateLimiterDiagnoserTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private static PinfoldServer server;
    private static PinfoldClient client;

    @BeforeAll
    static void start() throws Exception {
        server = PinfoldServer.start(ServerConfig.standalone());
        client = PinfoldClient.connect(server.connectString());
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    /** {@return the log of a name that has used three of five permits} */
    private static Node use(String path, String name) throws InterruptedException {
        DistributedRateLimiter.at(client, path, 5, HOUR).named(name).acquire(3);
        String znode = RatePaths.name(RatePaths.directory(path, HOUR.toMillis()), name);
        return client.get(ZnodePath.child(znode, client.children(znode).getFirst()));
    }

    @Test
    void eachZnodeOfALimiterShowsTheLimitTheUseAndItsTime() throws Exception {
        Node log = use("/tenants", "1000ms"); // a name may look like a directory
        String expected = "3 of 5 permits in 3600000 ms were used at the last write, at "
                + Instant.ofEpochMilli(log.stat().mtime());

        for (String path = log.path(); !path.equals("/"); path = ZnodePath.parent(path)) {
            Diagnosis found = PathDiagnoser.examine(client, path);
            assertEquals("rate limiter, 1 name", found.kind() + ", " + found.verdict(), path);
            assertEquals(Map.of(ZnodePath.parent(log.path()), expected), found.facts());
            assertTrue(found.judgement().isGood());
        }
        assertEquals(Optional.of(expected), RateLimiterDiagnoser.explain(log.path(), log.data(), log.stat()));
        assertEquals(Optional.empty(), RateLimiterDiagnoser.explain("/tenants", log.data(), log.stat()));
    }

    @Test
    void onlyTwentyNamesAreShown() throws Exception {
        for (int i = 0; i < 25; i++) {
            use("/many", "tenant-" + i);
        }

        Diagnosis found = PathDiagnoser.examine(client, "/many");

        assertEquals("more than 20 names", found.verdict());
        assertEquals(
                20,
                found.facts().keySet().stream()
                        .filter(name -> name.startsWith("/many/"))
                        .count());
    }

    @Test
    void newerFormatIsAFault() throws Exception {
        client.set(use("/newer", "").path(), new byte[] {2});

        Diagnosis found = PathDiagnoser.examine(client, "/newer");

        assertTrue(found.faults().getFirst().contains("newer format 2"), found::toString);
    }

    @Test
    void unreadableLogIsNotCalledHealthy() throws Exception {
        String log = use("/secret", "").path();
        client.setAcl(log, List.of(new Acl(Acl.ADMIN, "world", "anyone")), -1);

        Diagnosis found = PathDiagnoser.examine(client, "/secret");

        assertEquals(List.of("you may not read " + log), found.gaps());
        assertFalse(found.judgement().isGood());
    }

    @Test
    void nameOfADirectoryAloneMakesNoLimiter() {
        client.create("/timeouts/500ms/read/a/b", null, CreateOptions.PERSISTENT.withParents());

        assertEquals("znode", PathDiagnoser.examine(client, "/timeouts").kind());
        assertEquals("znode", PathDiagnoser.examine(client, "/timeouts/500ms").kind());
    }
}
