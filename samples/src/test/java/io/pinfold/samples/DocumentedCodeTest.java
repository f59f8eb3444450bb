package io.pinfold.samples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.CallPartner;
import com.example.CallPayments;
import com.example.ChangeSettings;
import com.example.ChangeSettingsAsync;
import com.example.ChargeCustomers;
import com.example.CloseTheDay;
import com.example.CountHits;
import com.example.CountHitsAsync;
import com.example.ExploreZnodes;
import com.example.FindScheduler;
import com.example.FirstLock;
import com.example.FollowRoutes;
import com.example.FollowSettings;
import com.example.ImportFeed;
import com.example.ImportTogether;
import com.example.JoinWorkers;
import com.example.JoinWorkersAsync;
import com.example.OwnShards;
import com.example.OwnShardsAsync;
import com.example.PackManyOrders;
import com.example.PackOrders;
import com.example.PackOrdersAsync;
import com.example.PostPayment;
import com.example.PrintReports;
import com.example.PrintReportsAsync;
import com.example.PublishAddress;
import com.example.QueueJson;
import com.example.QueueWebhooks;
import com.example.RegisterPaymentsAsync;
import com.example.RunScheduler;
import com.example.RunSchedulerAsync;
import com.example.SendRemindersAsync;
import com.example.ShipOrders;
import com.example.ShipOrdersAsync;
import com.example.TrainTogether;
import com.example.TrainTogetherAsync;
import com.example.TransferMoney;
import com.example.TransferMoneyAsync;
import com.example.UpdateCatalog;
import com.example.UpdateCatalogAsync;
import com.example.UseZnodes;
import com.example.UseZnodesAsync;
import com.example.WriteReport;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each program of the documents runs as it is, on a server at the address that it names, and prints what it should. */
@Timeout(120)
class DocumentedCodeTest {
    private static PinfoldServer server;

    private final PrintStream console = System.out;
    private final BlockingQueue<String> printed = new LinkedBlockingQueue<>();
    private final List<Thread> threads = new ArrayList<>();

    /** A program of {@code com.example}. */
    @FunctionalInterface
    private interface Program {
        void main(String... args) throws Exception;
    }

    @BeforeAll
    static void start() {
        try {
            server = PinfoldServer.start(ServerConfig.standalone().withClientPort(2181));
        } catch (IOException e) {
            Assumptions.abort("Another program uses port 2181: " + e.getMessage());
        }
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void readWhatIsPrinted() {
        System.setOut(new PrintStream(console, true, UTF_8) {
            @Override
            public void println(String line) {
                printed.add(line);
            }
        });
    }

    @AfterEach
    void endPrograms() throws Exception {
        threads.forEach(Thread::interrupt); // some run until they are interrupted
        for (Thread thread : threads) {
            thread.join();
        }
        System.setOut(console);
    }

    @Test
    void gettingStarted() throws Exception {
        run(FirstLock::main);
        expect("Shipping orders with fencing token \\d+");
    }

    @Test
    void client() throws Exception {
        run(UseZnodes::main);
        expectInAnyOrder("Event: NODE_DATA_CHANGED", "Znodes: .*farewell.*"); // the watcher has its own thread
        run(PublishAddress::main);
        expect("Published /addresses/worker-7");
        run(UseZnodesAsync::main);
        expect("Motto: one at a time");
    }

    @Test
    void dataModel() throws Exception {
        run(ExploreZnodes::main);
        expect(
                "open, version 0",
                "The status has changed since it was read",
                "Created /shop/till-0000000001",
                "Event: NODE_DATA_CHANGED");
    }

    @Test
    void jsonCodec() throws Exception {
        run(QueueJson::main);
        expect("Received Order\\[id=42, quantity=3]");
    }

    @Test
    void watchedTree() throws Exception {
        run(FollowRoutes::main);
        expect("Has a route to the EU: false");
        try (PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/routes/eu", new byte[0], CreateOptions.PERSISTENT.withParents());
        }
        expect("Changed: /routes/eu");
    }

    @Test
    void guardedTransaction() throws Exception {
        run(PostPayment::main);
        expect("Posted /payment-\\d+");
    }

    @Test
    void lock() throws Exception {
        run(ShipOrders::main, "42", "43");
        expect("Shipping 42 with token \\d+", "Shipping 43 with token \\d+");
        run(ShipOrdersAsync::main);
        expect("Shipped with token \\d+");
    }

    @Test
    void watchdog(@TempDir Path directory) throws Exception {
        run(WriteReport::main, directory.toString());
        expect("Writing the report with token \\d+");
    }

    @Test
    void readWriteLock() throws Exception {
        run(UpdateCatalog::main);
        expect("Searching the catalog", "Updating the catalog with token \\d+", "Checking the new catalog");
        run(UpdateCatalogAsync::main);
        expect("Updated the catalog with token \\d+");
    }

    @Test
    void rateLimiter() throws Exception {
        run(CallPartner::main);
        expect("Sending call 1", "Sending call 2", "Sending call 3");
    }

    @Test
    void semaphore() throws Exception {
        run(PrintReports::main);
        expect("Printing a report on 1 printer", "Printing a book on 3 printers");
        run(PrintReportsAsync::main);
        expect("Printed the report");
    }

    @Test
    void namedLocks() throws Exception {
        run(ChargeCustomers::main);
        expect("Transfer with token \\d+", "Fee with token \\d+");
    }

    @Test
    void lockSet() throws Exception {
        run(TransferMoney::main);
        expect("Transfer with tokens \\d+ and \\d+");
        run(TransferMoneyAsync::main);
        expect("Transferred 100");
    }

    @Test
    void jobGuard() throws Exception {
        CloseTheDay.main(new String[0]);
        CloseTheDay.main(new String[0]); // finds that the day is closed
        assertTrue(printed.size() == 1, printed::toString);
        expect("Closing the day of .*Z");
        SendRemindersAsync.main(new String[0]);
        expect("Sending reminders with token \\d+");
    }

    @Test
    void election() throws Exception {
        try (PinfoldClient client = PinfoldClient.connect(server.connectString());
                LeaderElection election = LeaderElection.builder(client, "/services/scheduler/leader")
                        .candidate("node-3")
                        .build();
                Leadership leadership = election.campaign()) {
            run(FindScheduler::main);
            expect(leadership.candidate());
        }
        Thread asynchronous = run(RunSchedulerAsync::main);
        expect("Starting the scheduler in term \\d+");
        asynchronous.interrupt();
        expect("Stopping the scheduler");
        run(RunScheduler::main);
        expect("Starting backup in term \\d+", "Starting report in term \\d+");
    }

    @Test
    void queue() throws Exception {
        run(PackOrders::main);
        expect("Packing order 42 with token \\d+");
        run(PackManyOrders::main);
        expect("Packing 41");
        try (PinfoldClient client = PinfoldClient.connect(server.connectString());
                WorkQueue<String> orders = WorkQueue.at(client, "/queues/orders", Codec.TEXT)) {
            orders.put("43");
        }
        expect("Packing 43");
        run(PackOrdersAsync::main);
        expect("Packed order 44");
        run(QueueWebhooks::main);
        expect("Queued 3 webhooks");
    }

    @Test
    void group() throws Exception {
        run(JoinWorkers::main);
        expect("Members: \\[worker-7]");
        run(JoinWorkersAsync::main);
        expect("Workers: \\[worker-8]");
    }

    @Test
    @Tag("slow")
    void partitions() throws Exception {
        run(OwnShards::main);
        expect("Opening shard-\\d", "Opening shard-\\d");
        run(OwnShardsAsync::main);
        expect("Opening shard-\\d", "Opening shard-\\d");
    }

    @Test
    void services() throws Exception {
        run(CallPayments::main);
        expect("Called http://10.0.0.7:8080/balance");
        run(RegisterPaymentsAsync::main);
        expect("Drained and removed");
    }

    @Test
    void barriers() throws Exception {
        List<String> names = List.of("a", "b", "c");
        names.forEach(name -> run(TrainTogether::main));
        expectThreeTimes("All three finished round 0");
        names.forEach(name -> run(TrainTogetherAsync::main));
        expectThreeTimes("Passed round 0");
        names.forEach(name -> run(ImportTogether::main, name));
        expectThreeTimes("Preparing");
        expectThreeTimes("Importing");
        expectThreeTimes("All parts are imported");
    }

    private void expectThreeTimes(String line) throws InterruptedException {
        expect(line, line, line);
    }

    @Test
    void configuration() throws Exception {
        run(FollowSettings::main);
        expect("Limit: 50");
        try (PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/config/shop/cart/limit", Codec.INT_TEXT.encode(70), CreateOptions.PERSISTENT.withParents());
        }
        expect("New limit: 70");
        ChangeSettings.main(new String[0]);
        assertTrue(printed.contains("Migrated: [1-tax]"), printed::toString);
        run(ChangeSettingsAsync::main);
        expect("Raised the limit to 60");
    }

    @Test
    void counters() throws Exception {
        run(CountHits::main);
        expect("Hits: 1", "Plan: 3 replicas", "Order id: \\d+");
        run(CountHitsAsync::main);
        expect("Visits: 1");
    }

    @Test
    void ownRecipe() throws Exception {
        ImportFeed.main(new String[0]);
        ImportFeed.main(new String[0]);
        expect("Importing record 0", "Importing record 2", "Importing record 3", "Importing record 5");
    }

    private Thread run(Program program, String... args) {
        Thread thread = new Thread(() -> {
            try {
                program.main(args);
            } catch (Exception e) {
                printed.add(e.toString());
            }
        });
        threads.add(thread);
        thread.start();
        return thread;
    }

    private void expectInAnyOrder(String... lines) throws InterruptedException {
        List<String> missing = new ArrayList<>(List.of(lines));
        while (!missing.isEmpty()) {
            String line = printed.poll(1, TimeUnit.MINUTES);
            assertTrue(line != null, () -> "did not print " + missing);
            missing.removeIf(line::matches);
        }
    }

    /** Others may be printed between them: the program of the test before may still say that it ends. */
    private void expect(String... lines) throws InterruptedException {
        List<String> others = new ArrayList<>();
        for (String expected : lines) {
            String line = printed.poll(1, TimeUnit.MINUTES);
            while (line != null && !line.matches(expected)) {
                others.add(line);
                line = printed.poll(60, TimeUnit.SECONDS);
            }
            assertTrue(line != null, () -> "printed " + others + " instead of " + expected);
        }
    }
}
