package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.Permits;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What is missing from an answer is said, and a change applies to what was shown. */
@Timeout(120)
@Tag("slow")
class WholeAnswersTest {
    private static PinfoldServer server;
    private static PinfoldClient ada;
    private static Person eve;

    @BeforeAll
    static void start() throws Exception {
        server = LoginTest.start(LoginTest.config());
        ada = PinfoldClient.connect(server.connectString());
        ada.addAuth("digest", "ada:secret".getBytes(UTF_8));
        eve = Person.at(server.adminAddress(), "127.0.0.1").login("eve");
    }

    @AfterAll
    static void stop() {
        ada.close();
        server.close();
    }

    private static String text(String name, String json) {
        return json.replaceFirst(".*\"" + name + "\":\"", "").replaceFirst("\".*", "");
    }

    @Test
    void deadLetterGoesBackWithItsAccessControlList() throws Exception {
        try (PinfoldClient owner = PinfoldClient.builder(server.connectString())
                .acl(path -> Acl.CREATOR_ALL)
                .build()) {
            owner.addAuth("digest", "ada:secret".getBytes(UTF_8));
            try (WorkQueue<String> queue = WorkQueue.at(owner, "/secrets", Codec.TEXT)) {
                queue.put("salaries");
                List<Acl> before = owner.getAcl(onlyItem(owner, "/secrets"));
                queue.take().reject("nobody may know");

                Person person = Person.at(server.adminAddress(), "127.0.0.1").login("ada");
                assertEquals(200, person.post("retry", "path=/secrets").status());

                assertEquals(before, owner.getAcl(onlyItem(owner, "/secrets")));
            }
        }
    }

    private static String onlyItem(PinfoldClient client, String queue) {
        String items = queue + "/items";
        return client.children(items).stream()
                .map(bucket -> items + "/" + bucket)
                .flatMap(bucket -> client.children(bucket).stream().map(item -> bucket + "/" + item))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void hiddenPossessionsOfASessionAreCounted() throws Exception {
        ada.create("/hidden-parent", new byte[0], CreateOptions.PERSISTENT);
        ada.create("/hidden-parent/own", new byte[0], CreateOptions.EPHEMERAL.withAcl(Acl.CREATOR_ALL));

        String session = eve.get("session?id=" + Json.hex(ada.session().id())).body();

        assertTrue(session.contains("\"total\":1,"), session);
        assertTrue(session.contains("\"owned\":[]"), session);
        assertTrue(session.contains("\"complete\":false,"), session);
    }

    @Test
    void searchSaysThatItSkippedHiddenZnodes() throws Exception {
        ada.create("/searched", new byte[0]);
        ada.create("/searched/needle", new byte[0]);
        assertTrue(eve.get("find?path=/searched&text=needle").body().contains("\"isWhole\":true"));

        ada.create("/searched/secret", new byte[0], CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));

        String found = eve.get("find?path=/searched&text=needle").body();
        assertTrue(found.contains("\"isWhole\":false"), found);
        assertTrue(found.contains("\"partial\":\"you may not read 1 of the znodes, nor what is below them\""), found);
        assertTrue(found.contains("\"paths\":[\"/searched/needle\"]"), found);
    }

    /** What ada holds decides whether her waiter waits for ever, and eve may not see it. */
    @Test
    void deadlockThroughAHiddenLockIsNotRuledOut() throws Exception {
        try (PinfoldClient other = PinfoldClient.connect(server.connectString());
                Lease open = DistributedLock.at(ada, "/locks/open").acquire();
                Lease hidden = hidden(other).acquire()) {
            assertTrue(open.isHeld() && hidden.isHeld());
            var waiting = DistributedLock.at(other, "/locks/open").acquireAsync();
            var hiddenWaiting = hidden(ada).acquireAsync();

            String doubt =
                    "a deadlock with other locks cannot be ruled out: you may not read a lock that it depends on";
            LoginTest.eventually(() -> eve.get("why?path=/locks/open").body().contains(doubt));
            waiting.cancel(false);
            hiddenWaiting.cancel(false);
        }
    }

    private static DistributedLock hidden(PinfoldClient client) {
        client.addAuth("digest", "ada:secret".getBytes(UTF_8));
        return DistributedLock.builder(client, "/locks/hidden")
                .acl(Acl.CREATOR_ALL)
                .build();
    }

    @Test
    void filterSaysHowManySessionsItCannotJudge() throws Exception {
        InetSocketAddress clients = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.clientPort());
        try (Relay relay = new Relay(clients);
                PinfoldClient zoe = PinfoldClient.connect("127.0.0.1:" + relay.port())) {
            zoe.addAuth("digest", "zoe:secret".getBytes(UTF_8));
            LoginTest.eventually(() -> eve.get("sessions?filter=zoe").body().contains("\"total\":1,"));

            relay.refuse(true);

            LoginTest.eventually(() -> eve.get("sessions?filter=zoe").body().contains("\"total\":0,"));
            String found = eve.get("sessions?filter=zoe").body();
            assertTrue(found.contains(" more may match: "), found);
            relay.refuse(false);
        }
    }

    @Test
    void filterFindsEachHolder() throws Exception {
        try (PinfoldClient bob = PinfoldClient.connect(server.connectString());
                Permits first = permit(ada);
                Permits second = permit(bob)) {
            assertTrue(first.isHeld() && second.isHeld());
            String filter = "locks?filter=" + Json.hex(bob.session().id());

            LoginTest.eventually(() -> eve.get(filter).body().contains("/found-permits"));
        }
    }

    private static Permits permit(PinfoldClient client) throws InterruptedException {
        return DistributedSemaphore.builder(client, "/found-permits")
                .permits(2)
                .build()
                .acquire();
    }

    @Test
    void sessionThatHasEndedIsNoIdleOne() throws Exception {
        RawHttp.Answer answer = eve.get("session?id=0x123");

        assertEquals(400, answer.status());
        assertTrue(answer.body().contains("there is no such session"), answer.body());
    }

    @Test
    void searchWhereNobodyMayLookFails() throws Exception {
        ada.create("/closed", new byte[0], CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));

        assertEquals(400, eve.get("find?path=/closed&text=x").status());
        assertEquals(400, eve.get("find?path=/never-made&text=x").status());
    }

    @Test
    void changesSaySinceWhenTheyAreComplete() throws Exception {
        eve.get("changes?path=/quiet");
        LoginTest.eventually(() -> !eve.get("changes?path=/quiet").body().contains("\"since\":0,"));
        ada.create("/quiet", new byte[0]);
        LoginTest.eventually(() -> eve.get("changes?path=/quiet").body().contains("created"));
        ada.create("/busy", new byte[0]);

        List<Op> many = IntStream.range(0, 1_200)
                .mapToObj(i -> Op.create("/busy/" + i, new byte[0], CreateMode.PERSISTENT))
                .toList();
        long before = System.currentTimeMillis();
        ada.multi(many);

        LoginTest.eventually(() -> !eve.get("changes?path=/quiet").body().contains("created"));
        String answer = eve.get("changes?path=/quiet").body();
        long since = Long.parseLong(answer.replaceFirst(".*\"since\":", "").replaceFirst("\\D.*", ""));
        assertTrue(since >= before, answer);
    }

    @Test
    void nothingIsDeletedThatWasNotShown() throws Exception {
        ada.create("/doomed", "one".getBytes(UTF_8));
        ada.create("/doomed/child", "one".getBytes(UTF_8));
        String changed = text("state", eve.get("export?path=/doomed").body());
        ada.set("/doomed/child", "two".getBytes(UTF_8));
        assertEquals(400, eve.post("delete", "path=/doomed&state=" + changed).status());

        String replaced = text("state", eve.get("export?path=/doomed").body());
        ada.delete("/doomed/child");
        ada.create("/doomed/child", "one".getBytes(UTF_8));
        assertEquals(400, eve.post("delete", "path=/doomed&state=" + replaced).status());

        assertTrue(ada.exists("/doomed/child").isPresent());
        String same = text("state", eve.get("export?path=/doomed").body());
        assertEquals(200, eve.post("delete", "path=/doomed&state=" + same).status());
        assertTrue(ada.exists("/doomed").isEmpty());
    }

    @Test
    void valueOfANewZnodeIsNotTheOneThatWasShown() throws Exception {
        ada.create("/again", "one".getBytes(UTF_8));
        String shown = text("mzxid", eve.get("znode?path=/again").body());
        ada.delete("/again");
        ada.create("/again", "two".getBytes(UTF_8));

        String form = "path=/again&version=0&mzxid=" + shown;
        assertEquals(400, eve.post("set", form + "&value=mine").status());
        assertEquals(400, eve.post("set", "path=/again&version=0").status(), "no value is not an empty one");
        assertEquals("two", new String(ada.get("/again").data(), UTF_8));
    }

    @Test
    void znodeWithALongForeignNameIsShown() throws Exception {
        String name = "\u7530".repeat(250);
        ada.create("/" + name, "found".getBytes(UTF_8));
        String query = URLEncoder.encode("znode?path=/" + URLEncoder.encode(name, UTF_8), UTF_8);

        try (OpenPage page = eve.openQueries(query, query)) {
            LoginTest.eventually(() -> page.shows("found"));
        }
    }

    @Test
    void valueKeepsItsSemicolons() throws Exception {
        ada.create("/listed", new byte[0]);

        assertEquals(200, eve.post("set", "path=/listed&version=0&value=a;b").status());

        assertEquals("a;b", new String(ada.get("/listed").data(), UTF_8));
    }

    @Test
    void onlyTheDeadLetterThatWasShownGoesBack() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(ada, "/queues/shown", Codec.TEXT)) {
            queue.put("letter");
            queue.take().reject("no such address");

            RawHttp.Answer other = eve.post("retry", "path=/queues/shown&item=another");
            assertTrue(other.body().contains("nothing was put back"), other.body());
            assertEquals(
                    200,
                    eve.post("retry", "path=/queues/shown&item=" + firstDeadLetter())
                            .status());
            assertEquals("letter", queue.take().item());
        }
    }

    @Test
    void allDeadLettersGoBackAtOnceUnlessThatWouldChangeAnAcl() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(ada, "/queues/all", Codec.TEXT)) {
            queue.putAll(List.of("a", "b", "c"));
            for (int i = 0; i < 3; i++) {
                queue.take().reject("the database is down");
            }
            String letter = onlyItem(ada, "/queues/all/dead");

            ada.setAcl(letter, Acl.CREATOR_ALL, -1);
            String refusal = eve.post("retry-all", "path=/queues/all").body();
            assertTrue(refusal.contains("different ACLs"), refusal);
            assertEquals(0, queue.size());

            ada.setAcl(letter, Acl.OPEN, -1);
            assertEquals(200, eve.post("retry-all", "path=/queues/all").status());
            assertEquals(3, queue.size());
            assertEquals(0, queue.deadLetters().size());
        }
    }

    private static String firstDeadLetter() throws Exception {
        String items = eve.get("items?path=/queues/shown").body();
        assertFalse(items.contains("\"dead\":[]"), items);
        return text("id", items.replaceFirst(".*\"dead\":", ""));
    }
}
