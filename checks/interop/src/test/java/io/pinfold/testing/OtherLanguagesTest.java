package io.pinfold.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients for other languages, with one member and with three that restart in the middle; 0 members is a released Apache
 * ZooKeeper, for which the programs must pass as well.
 */
@Tag("long")
@Timeout(240)
class OtherLanguagesTest {
    private static final Path GO_EXAMPLE =
            Path.of("/usr/share/gocode/src/github.com/samuel/go-zookeeper/examples/basic.go");

    @TempDir
    private Path dir;

    private OtherLanguages languages;

    @BeforeEach
    void findLanguages() {
        languages = new OtherLanguages(dir);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void kazooWorksWithAllItsOperations(int members) throws Exception {
        List<String> tour = languages.python(languages.resource("kazoo_tour.py"));

        assertEquals(
                "znodes, access, transactions, watches, recipes, many, ends, restart, restarted, done",
                against(members, tour));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void cClientWorksWithAllItsOperations(int members) throws Exception {
        List<String> tour = languages.c(languages.resource("c_tour.c"));

        assertEquals("znodes, access, transactions, watches, many, restart, restarted, done", against(members, tour));
    }

    /** Not on Apache ZooKeeper: a client that connects while the server starts hangs for minutes. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void goClientWorksWithAllItsOperations(int members) throws Exception {
        List<String> tour = languages.go(languages.resource("go_tour.go"));

        assertEquals("znodes, access, transactions, watches, locks, restart, restarted, done", against(members, tour));
    }

    @Test
    void exampleOfTheGoClientSeesAChangeAfterARestart() throws Exception {
        try (Ensemble ensemble = CuratorClients.members(1);
                PinfoldClient client = PinfoldClient.connect(ensemble.connectString())) {
            languages.go(languages.resource("go_tour.go")); // skips the test if there is no client
            String source = Files.readString(GO_EXAMPLE).replace("\"127.0.0.1\"", '"' + ensemble.connectString() + '"');
            List<String> example = languages.go(Files.writeString(dir.resolve("basic.go"), source));
            try (ForeignProgram program = languages.start(example)) {
                program.awaitLine("[zookeeper]");
                restart(ensemble);

                client.create("/new", new byte[0]);

                program.awaitLine("{Type:EventNodeChildrenChanged");
                assertEquals(0, program.awaitEnd());
            }
        }
    }

    @Test
    void examplesOfTheNodeClientWork() throws Exception {
        try (Ensemble ensemble = CuratorClients.members(1)) {
            String servers = ensemble.connectString();
            example("mkdirp", "Path: /app/a is successfully created.", servers, "/app/a");
            example("create", "Node: /app/b is successfully created.", servers, "/app/b");
            example("set", "Set data \"text\" on node /app/b, version: 1.", servers, "/app/b", "text");
            example("transaction", "Transaction completed.", servers);
            try (ForeignProgram list = start("list", servers, "/app");
                    ForeignProgram get = start("get", servers, "/app/b");
                    ForeignProgram exists = start("exists", servers, "/app/c")) {
                list.awaitLine("Children of node: /app are: [\"a\",\"b\"].");
                get.awaitLine("Node: /app/b has data: text, version: 1");
                exists.awaitLine("Node /app/c does not exist.");
                restart(ensemble);

                example("create", "Node: /app/c is successfully created.", servers, "/app/c");
                example("set", "Set data \"new\" on node /app/b, version: 2.", servers, "/app/b", "new");

                list.awaitLine("Children of node: /app are: [\"a\",\"b\",\"c\"].");
                get.awaitLine("Node: /app/b has data: new, version: 2");
                exists.awaitLine("Node: /app/c exists and its version is: 0");
            }
            example("delete", "Node: /app/c is deleted.", servers, "/app/c");
            // This ACL forbids listing, which the recursive removal does for each znode.
            example("create", "Node: /guarded is successfully created.", servers, "/guarded");
            example("acl", "ACL of node: /guarded is: [{\"permission\":16,", servers, "/guarded");
            example("removeRecursive", "Removed all nodes for: /app", servers, "/app");
        }
    }

    @Test
    void examplesOfTheNodeClientWithTheCLibraryWork() throws Exception {
        Path script = Path.of(OtherLanguages.NODE_PACKAGES, "zookeeper/examples/index.js");
        List<String> example = languages.node(script, "zookeeper");
        try (Ensemble ensemble = CuratorClients.members(1);
                PinfoldClient client = PinfoldClient.connect(ensemble.connectString());
                ForeignProgram program = languages.start(example, ensemble.connectString())) {
            program.awaitLine("Elect leader: (/master)");
            program.awaitLine("addTask (created: /tasks/task-0000000000)");
            program.awaitLine("child id: worker-"); // the example does not repeat a listing that the restart interrupts
            restart(ensemble);

            client.create("/workers/another", new byte[0]);

            program.awaitLine("child id: another");
        }
    }

    /** Runs an example of node-zookeeper-client, which prints a line and ends. */
    private void example(String name, String line, String... arguments) throws Exception {
        try (ForeignProgram program = start(name, arguments)) {
            program.awaitLine(line);
            assertEquals(0, program.awaitEnd());
        }
    }

    private ForeignProgram start(String name, String... arguments) throws Exception {
        Path script = Path.of(OtherLanguages.NODE_PACKAGES, "node-zookeeper-client/examples", name + ".js");
        return languages.start(languages.node(script, "node-zookeeper-client"), arguments);
    }

    private interface Restart {
        void run() throws Exception;
    }

    private String against(int members, List<String> tour) throws Exception {
        if (members == 0) {
            try (ApacheZooKeeper server = ApacheZooKeeper.start()) {
                return output(tour, server.connectString(), server::restart);
            }
        }
        try (Ensemble ensemble = CuratorClients.members(members)) {
            return output(tour, ensemble.connectString(), () -> restart(ensemble));
        }
    }

    private String output(List<String> tour, String servers, Restart restart) throws Exception {
        try (ForeignProgram program = languages.start(tour, servers)) {
            program.awaitLine("restart");
            restart.run();
            program.pressEnter();
            int code = program.awaitEnd();
            assertEquals(0, code, program::output);
            return program.output()
                    .lines()
                    .filter(line -> line.matches("[a-z]+")) // without the client's log
                    .collect(Collectors.joining(", "));
        }
    }

    /** Restarts each member, one after the other. */
    private static void restart(Ensemble ensemble) throws Exception {
        for (int member : ensemble.running()) {
            ensemble.kill(member);
            ensemble.restart(member);
            ensemble.awaitServing(ForeignProgram.PATIENCE);
        }
    }
}
