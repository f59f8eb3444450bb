package io.pinfold.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import picocli.CommandLine;

@Tag("extended")
class BenchmarksTest {
    @TempDir
    private Path results;

    private List<String> run(String name, String... args) throws Exception {
        CommandLine program = Main.commandLine();
        String[] all = new String[args.length + 5];
        all[0] = name;
        System.arraycopy(args, 0, all, 1, args.length);
        System.arraycopy(new String[] {"--rounds", "1", "--results", results.toString()}, 0, all, args.length + 1, 4);
        assertEquals(0, program.execute(all));
        try (var files = Files.list(results)) {
            Path table = files.filter(file -> file.toString().endsWith(".csv"))
                    .findFirst()
                    .orElseThrow();
            return Files.readAllLines(table);
        }
    }

    @Test
    void operationsOfBothProductsAreMeasured() throws Exception {
        List<String> rows =
                run("operations", "--products", "pinfold,zookeeper", "--duration", "300ms", "--warmup", "100ms");

        assertEquals(1 + 2 * 7, rows.size(), rows::toString);
        assertTrue(rows.get(1).matches("1,Pinfold,read,[1-9][0-9]*,.*"), rows.get(1));
        assertTrue(rows.get(14).matches("1,ZooKeeper,one writer,[1-9][0-9]*,.*"), rows.get(14));
    }

    @Test
    void operationsAreMeasuredWithTls() throws Exception {
        List<String> rows = run("operations", "--tls", "--duration", "300ms", "--warmup", "100ms");

        assertEquals(1 + 2 * 7, rows.size(), rows::toString);
    }

    @Test
    void locksAreMeasuredWithTls() throws Exception {
        List<String> rows = run("recipes", "--tls", "--only", "acquire and release", "--limit", "10m");

        assertEquals(5, rows.size(), rows::toString);
    }

    @Test
    void sessionsMoveToTheOtherMembersOfEachProduct() throws Exception {
        List<String> rows = run("reconnect", "--clients", "5", "--bystanders", "2");

        assertEquals(5, rows.size(), rows::toString);
        rows.subList(1, 5).forEach(row -> assertTrue(row.matches("1,[^,]+,5,5,.*"), row));
    }

    @Test
    void startSessionsAndWatchersAreMeasured() throws Exception {
        List<String> rows = run("clients", "--watchers", "10", "--duration", "300ms", "--warmup", "100ms");

        assertEquals(3, rows.size(), rows::toString);
    }

    @Test
    void listingsOfBothProductsAreMeasured() throws Exception {
        List<String> rows = run("listing", "--children", "100000");

        assertEquals(3, rows.size(), rows::toString);
        assertTrue(rows.get(1).matches("1,Pinfold,100000,[1-9][0-9]*,.*"), rows.get(1));
    }

    @Test
    void throughputOfSeveralSizesIsDrawn() throws Exception {
        List<String> rows =
                run("read-share", "--members", "1,3", "--reads", "50,100", "--duration", "300ms", "--warmup", "100ms");

        assertEquals(1 + 2 * 2 * 2, rows.size(), rows::toString);
        Document picture = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(results.resolve("read-share.svg").toFile());
        assertEquals(4, picture.getElementsByTagName("polyline").getLength());
    }

    @Test
    void slowDiskDelaysTheFailoverOfBothProducts() throws Exception {
        List<String> rows = run("slow", "--only", "one fsync 500 ms");

        assertEquals(3, rows.size(), rows::toString);
        rows.subList(1, 3).forEach(row -> assertTrue(Long.parseLong(row.replaceAll(".*,", "")) >= 500, row));
    }

    @Test
    void countersOfBothLibrariesAreMeasuredOnBothServers() throws Exception {
        List<String> rows = run("recipes", "--only", "writers in turn", "--limit", "10m");

        assertEquals(5, rows.size(), rows::toString);
    }

    @Test
    void recipesOfBothLibrariesAreMeasuredOnBothServers() throws Exception {
        List<String> rows = run("recipes", "--only", "takeover after a close");

        assertEquals(5, rows.size(), rows::toString);
    }
}
