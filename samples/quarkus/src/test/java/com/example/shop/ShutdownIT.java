package com.example.shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends a real SIGTERM to the packaged application, while row locks of the test keep its work from finishing. */
@PinfoldTest
@Timeout(300)
class ShutdownIT {
    private static final Path LOG = Path.of("target", "shutdown.log");
    private static final String DATABASE = "mem:shop;LOCK_TIMEOUT=60000";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Connection observer;
    private Server database;
    private Process application;
    private URI root;

    @BeforeEach
    void start(LiveEnsemble ensemble) throws IOException, SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        observer = connect();
        database = Server.createTcpServer("-tcpPort", "0").start();
        application = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dpinfold.servers=" + ensemble.connectString(),
                        "-Dquarkus.http.port=0",
                        "-Dquarkus.datasource.jdbc.url=jdbc:h2:tcp://127.0.0.1:" + database.getPort() + '/' + DATABASE,
                        "-jar",
                        "target/quarkus-app/quarkus-run.jar")
                .redirectErrorStream(true)
                .redirectOutput(LOG.toFile())
                .start();
        root = URI.create(awaitLog("Listening on: (http://[\\d.:]+)").group(1));
        await(() -> send("GET", "/q/health/ready").join().statusCode() == 200);
    }

    @AfterEach
    void stop() throws SQLException {
        if (application != null) {
            application.destroyForcibly();
        }
        if (database != null) {
            database.stop();
        }
        observer.close();
    }

    @Test
    void requestHandlerAndJobFinishAfterSigterm(PinfoldClient client) throws Exception {
        assertEquals(204, send("POST", "/sales/tea").join().statusCode());
        await(() -> query(observer, "select count(*) from Report") == 1);
        query(observer, "select count(*) from final table (insert into Shipment (orderId, sent) values ('42', false))");
        try (Connection blocksRequest = connect();
                Connection blocksBackground = connect()) {
            blocksRequest.setAutoCommit(false);
            blocksBackground.setAutoCommit(false);
            query(blocksRequest, "select sold from Stock for update");
            long slot = query(blocksBackground, "select slot from Report for update");
            query(blocksBackground, "select 1 from Shipment for update");
            CompletableFuture<HttpResponse<String>> request = send("POST", "/sales/tea");
            assertEquals(204, send("POST", "/shipments/42").join().statusCode());
            await(() -> query(observer, "select count(blocker_id) from information_schema.sessions") == 3);

            application.destroy();

            awaitLog("Waiting for HTTP requests to complete");
            blocksRequest.rollback();
            assertEquals(204, request.join().statusCode());
            awaitLog("Waiting for running handlers and jobs");
            blocksBackground.rollback();
            assertEquals(143, application.waitFor());
            assertTrue(query(observer, "select slot from Report") > slot, "the job has committed");
        }
        assertEquals(2, query(observer, "select sold from Stock"));
        assertEquals(1, query(observer, "select count(*) from Shipment where sent"));
        assertEquals(0, WorkQueue.at(client, "/shop/shipments", Codec.TEXT).size(), "the item is acknowledged");
        String log = Files.readString(LOG);
        assertFalse(log.contains(" ERROR "), log);
    }

    private static Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:h2:" + DATABASE);
    }

    private static long query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            assertTrue(rows.next(), sql);
            return rows.getLong(1);
        }
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(root.resolve(path))
                .method(method, BodyPublishers.noBody())
                .build();
        return http.sendAsync(request, BodyHandlers.ofString());
    }

    private static Matcher awaitLog(String pattern) {
        Matcher line = Pattern.compile(pattern).matcher("");
        await(() -> line.reset(Files.readString(LOG)).find());
        return line;
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(2)).until(condition);
    }
}
