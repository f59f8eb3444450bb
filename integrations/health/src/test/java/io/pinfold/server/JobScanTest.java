package io.pinfold.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.console.monitor.JobState;
import io.pinfold.console.monitor.RecipeScan;
import io.pinfold.console.monitor.Scan;
import io.pinfold.console.monitor.TreeWalk;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.server.engine.EngineView;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a member finds the jobs in its tree. This class is in the server's package, because it needs the node loop. */
@Timeout(120)
class JobScanTest {
    @Test
    void walkFindsJobsByTheirRecordsFailuresAndLocks() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.standalone());
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/other/failure", "80 443 open".getBytes(UTF_8), CreateOptions.PERSISTENT.withParents());
            assertThrows(
                    IOException.class,
                    () -> job(client, "/failed").runIfDue(run -> {
                        throw new IOException();
                    }));
            job(client, "/done").runIfDue(run -> {});
            // Release 1.2.0 leaves the failure behind when it succeeds.
            client.create("/done/failure", client.get("/failed/failure").data());
            try (JobRun run = job(client, "/first").tryBegin().orElseThrow()) {
                Map<String, JobState> jobs = server.node().call(engine -> jobsIn(engine.inspect()));

                assertEquals(Set.of("/failed", "/done", "/first"), jobs.keySet());
                assertEquals(
                        "java.io.IOException", jobs.get("/failed").failure().exceptionClass());
                assertEquals("ada", jobs.get("/done").last().owner());
                assertNull(jobs.get("/done").failure());
                assertNull(jobs.get("/done").runner());
                assertEquals(run.fencingToken(), jobs.get("/first").runner().token());
            }
        }
    }

    private static JobGuard job(PinfoldClient client, String path) {
        return JobGuard.builder(client, path)
                .period(Duration.ofDays(1))
                .owner("ada")
                .build();
    }

    private static Map<String, JobState> jobsIn(EngineView tree) {
        Map<String, JobState> jobs = new HashMap<>();
        finish(tree, new TreeWalk(new TreeWalk.Visitor() {
            @Override
            public boolean wantsJobs() {
                return true;
            }

            @Override
            public void candidate(EngineView view, String path) {
                RecipeScan scan = new RecipeScan(view, path, null, 0);
                finish(view, scan);
                if (scan.result() != null && scan.result().job() != null) {
                    jobs.put(path, scan.result().job());
                }
            }

            @Override
            public void tooLong(String parent) {
                throw new AssertionError(parent);
            }
        }));
        return jobs;
    }

    private static void finish(EngineView view, Scan scan) {
        while (scan.step(view)) {}
    }
}
