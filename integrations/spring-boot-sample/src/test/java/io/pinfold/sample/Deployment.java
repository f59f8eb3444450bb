package io.pinfold.sample;

import static org.awaitility.Awaitility.await;

import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** Processes with the sample, and the database server that they share. Thread-safe. */
final class Deployment implements AutoCloseable {
    static final Duration SESSION = Duration.ofSeconds(3);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final String servers;
    private final Path log;
    private final Database database;

    record Instance(Process process, int port) {}

    /** @param status the HTTP status, or 0 if there was no response */
    record Response(int status, String body) {}

    /** Takes over the database, and stops it when it is closed. */
    Deployment(String servers, Database database, Path directory) {
        this.servers = servers;
        this.log = directory.resolve("log");
        this.database = database;
        try {
            new ResourceDatabasePopulator(new ClassPathResource("schema.sql")).execute(dataSource());
        } catch (DataAccessException e) {
            close();
            throw e;
        }
    }

    JdbcTemplate database() {
        return new JdbcTemplate(dataSource());
    }

    private DataSource dataSource() {
        return new DriverManagerDataSource(database.url(), database.user(), database.password());
    }

    Instance start() throws IOException {
        int port = ServerProcess.freePort();
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SampleApplication.class.getName(),
                        "--server.address=127.0.0.1",
                        "--server.port=" + port,
                        "--spring.datasource.url=" + database.url(),
                        "--spring.datasource.username=" + database.user(),
                        "--spring.profiles.active=slow-commits",
                        "--spring.sql.init.mode=never",
                        "--pinfold.session-timeout=" + SESSION.toMillis() + "ms",
                        "--management.endpoint.health.show-details=always",
                        "--pinfold.config.root=/config",
                        "--pinfold.config.timeout=1m",
                        "--pinfold.servers=" + servers)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().put("SPRING_DATASOURCE_PASSWORD", database.password());
        Process process = builder.start();
        processes.add(process);
        return new Instance(process, port);
    }

    void awaitStart(Instance instance) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(200))
                .until(() -> send(instance, "GET", "products").status() == 200);
    }

    Response send(Instance instance, String method, String path) {
        try {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + instance.port() + "/" + path))
                            .method(method, HttpRequest.BodyPublishers.noBody())
                            .timeout(Duration.ofSeconds(20))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            return new Response(response.statusCode(), response.body());
        } catch (IOException e) {
            return new Response(0, "no answer: " + e);
        } catch (InterruptedException e) {
            throw new IllegalStateException("Interrupted while waiting for a response", e);
        }
    }

    /** {@return the output of all processes} */
    String log() throws IOException {
        return Files.readString(log);
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        database.stop().run();
    }
}
