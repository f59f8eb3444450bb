package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.ConfigException;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.admin.AdminHttpServer;
import io.pinfold.server.engine.EngineView;
import io.pinfold.tls.TlsConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the console answers, and what it refuses, without a browser. */
@Timeout(120)
class ConsoleTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String HEADER = RequestGuard.HEADER + ": 1";

    private static PinfoldServer server;
    private static RawHttp http;
    private static PinfoldClient client;

    @BeforeAll
    static void start() throws Exception {
        server = PinfoldServer.start(config("127.0.0.1"));
        assertTrue(server.awaitServing(SOON));
        http = new RawHttp(server.adminAddress());
        client = PinfoldClient.connect(server.connectString());
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    private static ServerConfig config(String adminHost) throws IOException {
        return ServerConfig.standalone()
                .withClientPort(0)
                .withAdminAddress(new InetSocketAddress(InetAddress.getByName(adminHost), 0))
                .withConsole(ConsoleMode.WRITE);
    }

    private static String json(String view, String... headers) throws IOException {
        RawHttp.Answer answer = http.get("/console/api/" + view, headers);
        assertEquals(200, answer.status(), answer.body());
        return answer.body();
    }

    /** {@return a text field of an object} */
    private static String text(String name, String json) {
        return json.replaceFirst(".*\"" + name + "\":\"", "").replaceFirst("\".*", "");
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(SOON).pollInterval(Duration.ofMillis(20)).until(condition);
    }

    @Test
    void copyOfAZooKeeperEnsembleShowsItsState(@TempDir Path dir) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path old =
                    Files.writeString(dir.resolve("old.cfg"), "server.1=127.0.0.1:" + silent.getLocalPort() + ":1\n");
            try (PinfoldServer copy = PinfoldServer.start(config("127.0.0.1").withFollowedEnsemble(old))) {
                String ensemble = new RawHttp(copy.adminAddress())
                        .get("/console/api/ensemble")
                        .body();
                assertTrue(ensemble.contains("\"followed\":{\"member\":1,\"ready\":false,"), ensemble);
            }
        }
    }

    @Test
    void serverWithoutTheSettingHasNoConsole() throws Exception {
        try (PinfoldServer plain = PinfoldServer.start(config("127.0.0.1").withConsole(ConsoleMode.OFF))) {
            assertEquals(404, new RawHttp(plain.adminAddress()).get("/console/").status());
        }
    }

    @Test
    void serverRefusesToShowItsConsoleToOtherMachines() {
        ConfigException refused = assertThrows(ConfigException.class, () -> PinfoldServer.check(config("0.0.0.0")));

        assertTrue(refused.getMessage().contains("SSH tunnel"), refused.getMessage());
    }

    @Test
    @Tag("slow")
    void whereOtherMachinesReachTheConsoleEverybodyLogsIn(@TempDir Path dir) throws Exception {
        Path users = Files.writeString(dir.resolve("users"), "ada:secret\n");
        Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rw-------"));
        Path certificate = Path.of("../../checks/interop/src/test/resources/tls/server.pem");
        ServerConfig config = config("0.0.0.0")
                .withAdminTls(TlsConfig.defaults()
                        .withIdentity(certificate, certificate)
                        .withClients(TlsConfig.PeerCertificate.NOT_ASKED));
        try (PinfoldServer open =
                PinfoldServer.start(config.withSecurity(config.security().withSaslUsersFile(users)))) {
            assertTrue(open.awaitServing(SOON));
            RawHttp its = RawHttp.encrypted(open.adminAddress().getPort());

            assertTrue(its.get("/console/api/locks").body().contains("log in"));
            assertTrue(its.get("/console/api/events?q=locks").body().contains("log in"));
            assertEquals(200, its.get("/console/api/me").status());
            assertEquals(200, its.get("/console/").status());

            String cookie = its.post("/console/api/login", "user=ada&password=secret", HEADER)
                    .header("set-cookie");
            assertTrue(cookie.endsWith("; Secure"), cookie);
            RawHttp.Answer locks = its.get("/console/api/locks", "Cookie: " + cookie.replaceFirst(";.*", ""));
            assertEquals(200, locks.status(), locks.body());
            assertEquals(
                    403, its.get("/console/api/me", "Origin: http://localhost").status(), "the page is another one");
        }
    }

    @Test
    void allFilesTogetherAreSmall() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/resources/io/pinfold/console/web"))) {
            long bytes = files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();

            assertTrue(bytes <= 120 * 1024, bytes + " bytes");
        }
    }

    @Test
    void everyFileIsServed() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/main/resources/io/pinfold/console/web"))) {
            for (Path file : files.toList()) {
                assertEquals(200, http.get("/console/" + file.getFileName()).status(), file::toString);
            }
        }
    }

    @Test
    void browserMayLoadNothingFromElsewhere() throws IOException {
        RawHttp.Answer page = http.get("/console/");

        assertEquals(200, page.status());
        assertTrue(page.header("content-security-policy").startsWith("default-src 'self'; "), page.head());
        assertEquals("/console/", http.get("/console").header("location"));
    }

    @Test
    void lockIsShownWithItsHolderAndItsWaiters() throws Exception {
        String path = "/locks/shown";
        try (Lease lease = DistributedLock.builder(client, path)
                        .owner("ada")
                        .build()
                        .acquire();
                PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            var waiting =
                    DistributedLock.builder(other, path).owner("bob").build().acquireAsync();

            eventually(() -> json("locks?filter=shown").contains("\"waiters\":1"));
            String rows = json("locks?filter=shown");
            assertTrue(rows.contains("\"path\":\"/locks/shown\",\"kind\":\"lock\""), rows);
            assertTrue(rows.contains("\"holder\":\"ada\""), rows);
            assertTrue(rows.contains("\"token\":\"" + lease.fencingToken() + "\""), rows);
            String why = json("why?path=" + path);
            assertTrue(why.indexOf("\"who\":\"ada\"") < why.indexOf("\"who\":\"bob\""), why);
            lease.close();
            waiting.join().close();
        }
    }

    @Test
    void refusedPartOfAPageSaysWhyAndStopsNothing() throws Exception {
        try (Socket page = new Socket(
                server.adminAddress().getAddress(), server.adminAddress().getPort())) {
            page.setSoTimeout(10_000);
            page.getOutputStream()
                    .write("GET /console/api/events?q=export HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
            BufferedReader lines = new BufferedReader(new InputStreamReader(page.getInputStream(), UTF_8));

            String event = "";
            String line = lines.readLine();
            while (!event.equals("event: 0") || !line.startsWith("data: ")) { // other events tell of the member
                event = line.startsWith("event: ") ? line : event;
                line = lines.readLine();
            }
            assertEquals("data: {\"error\":\"log in to see values\"}", line);
        }
        try (Lease lease = DistributedLock.at(client, "/locks/after").acquire()) {
            eventually(() -> json("locks?filter=after").contains("/locks/after"));
            assertTrue(lease.isHeld());
        }
    }

    /** The console forgets what it knows a minute after the last visit. */
    @Test
    @Tag("long")
    void locksAreShownAgainAfterALongPause() throws Exception {
        try (Lease lease = DistributedLock.at(client, "/locks/patient").acquire()) {
            eventually(() -> json("locks?filter=patient").contains("/locks/patient"));

            await().pollDelay(Duration.ofSeconds(63))
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> json("locks?filter=patient").contains("/locks/patient"));
            assertTrue(lease.isHeld());
        }
    }

    @Test
    void pageOfAnotherOriginIsRefused() throws IOException {
        String user = "user=eve&password=x";

        assertEquals(
                403,
                http.send("GET", "/console/api/locks", "", "evil.example:80").status(),
                "a name that was bound to this address");
        assertEquals(403, http.post("/console/api/login", user).status(), "a form cannot send the header");
        assertEquals(
                403,
                http.post("/console/api/login", user, HEADER, "Origin: http://evil.example")
                        .status());
        assertEquals(200, http.post("/console/api/login", user, HEADER).status());
    }

    /** Names, owners and values, in whatever way somebody asks. */
    @Test
    void whoMayNotReadAZnodeSeesNothingOfIt() throws Exception {
        eventually(() -> !json("changes").contains("\"since\":0,")); // from now on the console takes note of them
        try (PinfoldClient ada = PinfoldClient.connect(server.connectString())) {
            ada.addAuth("digest", "ada:secret".getBytes(UTF_8));
            ada.create("/hidden", new byte[0], CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));
            try (Lease lease = DistributedLock.builder(ada, "/hidden/payroll")
                    .owner("payroll-of-ada")
                    .acl(Acl.CREATOR_ALL)
                    .build()
                    .acquire()) {
                assertTrue(lease.isHeld());
                String key = login("ada", "secret");
                eventually(() -> json("locks?filter=payroll", key).contains("payroll-of-ada"));
                assertTrue(json("changes", key).contains("payroll"), "ada sees it");

                List<String> views = List.of(
                        "overview",
                        "history",
                        "locks",
                        "queues",
                        "why?path=/hidden",
                        "items?path=/hidden",
                        "ensemble",
                        "sessions",
                        "session?id=" + Long.toHexString(ada.session().id()),
                        "children?path=/",
                        "children?path=/hidden",
                        "znode?path=/hidden",
                        "find?path=/&text=pay",
                        "export?path=/hidden",
                        "changes?path=/");
                for (String viewer : List.of("X-Nobody: 1", login("eve", "secret"))) {
                    for (String view : views) {
                        String answer = http.get("/console/api/" + view, viewer).body();
                        assertFalse(answer.contains("payroll"), view + ": " + answer);
                    }
                    assertFalse(json("children?path=/", viewer).contains("hidden"));
                }
            }
        }
    }

    @Test
    void valuesAreShownToThoseWhoLoggedInOnly() throws Exception {
        client.create("/valuable", "gold".getBytes(UTF_8));

        assertFalse(json("znode?path=/valuable").contains("gold"));
        assertTrue(json("znode?path=/valuable", login("eve", "secret")).contains("\"text\":\"gold\""));
    }

    @Test
    void valueIsChangedByVersionOnly() throws Exception {
        client.create("/changed", "one".getBytes(UTF_8));
        String eve = login("eve", "secret");
        String two = "path=/changed&value=two&version=0";

        assertEquals(400, http.post("/console/api/set", two, HEADER).status(), "without a login");
        assertEquals(200, http.post("/console/api/set", two, HEADER, eve).status());
        assertEquals(400, http.post("/console/api/set", two, HEADER, eve).status(), "it has version 1 now");
        assertEquals("two", new String(client.get("/changed").data(), UTF_8));
    }

    @Test
    void subtreeIsDeletedOnlyAsItWasShown() throws Exception {
        client.create("/unwanted", new byte[0]);
        client.create("/unwanted/child", "kept in the download".getBytes(UTF_8));
        String eve = login("eve", "secret");

        byte[] backup = Base64.getDecoder().decode(text("backup", json("export?path=/unwanted", eve)));
        assertTrue(new String(backup, UTF_8).contains("kept in the download"));
        String early = "path=/unwanted&count=2";
        assertEquals(400, http.post("/console/api/delete", early, HEADER, eve).status());
        assertTrue(client.exists("/unwanted/child").isPresent());
        String right = "path=/unwanted&state=" + text("state", json("export?path=/unwanted", eve));
        assertEquals(200, http.post("/console/api/delete", right, HEADER, eve).status());
        assertTrue(client.exists("/unwanted").isEmpty());
    }

    @Test
    void sessionEndsIfTheViewerMayDeleteAllThatItOwns() throws Exception {
        try (PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            other.addAuth("digest", "ada:secret".getBytes(UTF_8));
            other.create("/guarded", new byte[0], CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));
            other.create("/guarded/own", new byte[0], CreateMode.EPHEMERAL);
            String id = "id=" + Json.hex(other.session().id());

            assertEquals(
                    400,
                    http.post("/console/api/end-session", id, HEADER, login("eve", "secret"))
                            .status());
            assertTrue(client.exists("/guarded/own").isPresent());
            assertEquals(
                    200,
                    http.post("/console/api/end-session", id, HEADER, login("ada", "secret"))
                            .status());
            eventually(() -> client.exists("/guarded/own").isEmpty());
        }
    }

    @Test
    void sessionWithoutZnodesIsEndedOnlyByItsUserOrAnAdministrator() throws Exception {
        try (PinfoldServer own = LoginTest.start(LoginTest.config());
                PinfoldClient root = PinfoldClient.connect(own.connectString());
                PinfoldClient ada = PinfoldClient.connect(own.connectString());
                PinfoldClient bob = PinfoldClient.connect(own.connectString())) {
            root.addAuth("digest", "root:secret".getBytes(UTF_8));
            root.setAcl("/", Acl.CREATOR_ALL);
            ada.addAuth("digest", "ada:secret".getBytes(UTF_8));
            bob.sync("/");

            assertEquals(400, endSession(own, "eve", ada));
            assertEquals(400, endSession(own, "ada", bob));
            assertEquals(200, endSession(own, "ada", ada));
            assertEquals(200, endSession(own, "root", bob));
        }
    }

    private static int endSession(PinfoldServer at, String user, PinfoldClient owner) throws IOException {
        Person person = Person.at(at.adminAddress(), "127.0.0.1").login(user);
        return person.post("end-session", "id=" + Json.hex(owner.session().id()))
                .status();
    }

    @Test
    void queueShowsItsConsumersAndTheReasonOfADeadLetterToThoseWhoLoggedIn() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/queues/explained", Codec.TEXT)) {
            queue.put("letter");
            queue.take().reject("no such address");
            queue.put("parcel");
            queue.take();
            String consumer = queue.inspect().claims().get(0).consumer();

            eventually(() -> json("queues?filter=explained").contains("\"consumers\":[{\"name\":\"" + consumer + "\""));
            String items = json("items?path=/queues/explained", login("eve", "secret"));
            assertTrue(items.contains("\"reason\":\"no such address\""), items);
            assertTrue(items.contains("\"watchers\":[\""), items);
            assertFalse(json("items?path=/queues/explained").contains("no such address"));
        }
    }

    @Test
    void deadLetterThatIsDoneIsNoItemOfItsQueue() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/queues/counted", Codec.TEXT);
                WorkQueue<String> dead = queue.deadLetters()) {
            queue.put("letter");
            eventually(() -> json("queues?filter=counted").contains("\"total\":1"));
            queue.take().reject("no such address");
            dead.take().ack();

            queue.put("seen after all of the above");
            queue.put("and more than before");
            eventually(() -> json("queues?filter=counted").contains("\"waiting\":2"));
            String row = json("queues?filter=counted");
            assertTrue(row.contains("\"perMinute\":1}"), row);
        }
    }

    @Test
    void deadLetterGoesBackIntoItsQueue() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/queues/mail", Codec.TEXT)) {
            queue.put("letter");
            queue.take().reject("no such address");
            String eve = login("eve", "secret");
            eventually(() -> json("queues?filter=mail").contains("\"dead\":1"));

            assertEquals(
                    200,
                    http.post("/console/api/retry", "path=/queues/mail", HEADER, eve)
                            .status());

            assertEquals("letter", queue.take().item());
        }
    }

    @Test
    void sessionsThatWaitForEachOtherAreACycle() throws Exception {
        try (PinfoldClient ada = PinfoldClient.connect(server.connectString());
                PinfoldClient bob = PinfoldClient.connect(server.connectString());
                Lease adas = DistributedLock.at(ada, "/locks/left").acquire();
                Lease bobs = DistributedLock.at(bob, "/locks/right").acquire()) {
            assertTrue(adas.isHeld() && bobs.isHeld());
            var adaWaits = DistributedLock.at(ada, "/locks/right").acquireAsync();
            var bobWaits = DistributedLock.at(bob, "/locks/left").acquireAsync();

            eventually(() -> json("session?id=" + Json.hex(ada.session().id())).contains("\"cycle\":true"));
            String fault = "\"faults\":[\"deadlock, if the same threads hold and wait: ";
            assertTrue(json("why?path=/locks/left").contains(fault), json("why?path=/locks/left"));
            adaWaits.cancel(true);
            bobWaits.cancel(true);
        }
    }

    @Test
    void searchEndsWhenNobodyWaitsForIt() {
        MemberQueries queries = new MemberQueries(
                new AdminHttpServer.Member() {
                    @Override
                    public <T> CompletableFuture<T> ask(BiFunction<EngineView, Long, T> question) {
                        throw new AssertionError("it goes on");
                    }
                },
                Runnable::run);
        Viewer viewer =
                new Viewer("", null, new Clients.Person("127.0.0.1", List.of()), (acl, permissions, ids) -> true);

        List<String> found = new Subtree(queries)
                .find(viewer, Query.parse("find?text=x", () -> false), 10)
                .join()
                .paths();

        assertEquals(List.of(), found);
    }

    @Test
    void whereSaslUsersAreKnownOnlyTheyLogIn(@TempDir Path dir) throws Exception {
        Path users = Files.writeString(dir.resolve("users"), "ada:secret\n");
        Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rw-------"));
        ServerConfig config = config("127.0.0.1");
        try (PinfoldServer closed =
                PinfoldServer.start(config.withSecurity(config.security().withSaslUsersFile(users)))) {
            assertTrue(closed.awaitServing(SOON));
            RawHttp its = new RawHttp(closed.adminAddress());
            assertTrue(its.get("/console/api/locks").body().contains("\"complete\":false"), "it begins to look now");
            eventually(() -> its.get("/console/api/locks").body().contains("\"complete\":true"));

            RawHttp.Answer wrong = its.post("/console/api/login", "user=ada&password=guess", HEADER);

            assertEquals(400, wrong.status());
            assertTrue(wrong.body().contains("does not know this user and password"), wrong.body());
            assertEquals(
                    200,
                    its.post("/console/api/login", "user=ada&password=secret", HEADER)
                            .status());
        }
    }

    @Test
    @Tag("slow")
    void memberWithoutAQuorumShowsWhoLedAndWhoIsMissing() throws Exception {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (Ensemble ensemble = Ensemble.builder(3)
                .config(config -> config.withAdminAddress(anyPort).withConsole(ConsoleMode.READ))
                .start()) {
            int first = ensemble.awaitLeader(SOON);
            ensemble.kill(first);
            int second = ensemble.awaitLeader(SOON);
            int last = ensemble.running().stream()
                    .filter(member -> member != second)
                    .findFirst()
                    .orElseThrow();
            RawHttp its = new RawHttp(ensemble.server(last).adminAddress());

            eventually(() -> its.get("/console/api/ensemble")
                    .body()
                    .matches(".*\"leader\":" + second
                            + ",\"epoch\":\"\\d+\",\"gapMillis\":\\d+,\"reason\":\"[^\"]*member " + first
                            + "[^\"]*\".*"));
            ensemble.kill(second);

            eventually(() -> its.get("/console/api/ensemble").body().contains("\"role\":\"no leader\""));
            assertTrue(its.get("/console/api/ensemble").body().contains("\"role\":\"cannot be reached\""));
        }
    }

    @Test
    void ensembleShowsItsMemberAndWhoLed() throws IOException {
        eventually(() -> json("ensemble").contains("\"cause\":\"start\""));
        String ensemble = json("ensemble");

        assertTrue(ensemble.contains("\"role\":\"leader\""), ensemble);
        assertTrue(ensemble.contains("\"leaders\":[{\"at\":"), ensemble);
    }

    private static String login(String user, String password) throws IOException {
        RawHttp.Answer answer = http.post("/console/api/login", "user=" + user + "&password=" + password, HEADER);
        assertEquals(200, answer.status(), answer.body());
        String cookie = answer.header("set-cookie");
        assertTrue(cookie.endsWith("; Path=/console; HttpOnly; SameSite=Strict"), cookie);
        return "Cookie: " + cookie.substring(0, cookie.indexOf(';'));
    }
}
