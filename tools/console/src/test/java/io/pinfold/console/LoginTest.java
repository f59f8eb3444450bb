package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.AuditLevel;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** From where somebody logs in, for how long, and what that costs the server. */
@Timeout(120)
@Tag("slow")
class LoginTest {
    private static final String HERE = "127.0.0.1";

    private static final AtomicLong clock = new AtomicLong();
    private static PinfoldServer server;
    private static PinfoldClient client;

    @BeforeAll
    static void start() throws Exception {
        ClockedConsoleProvider.CLOCK.set(clock::get);
        server = start(config().withAudit(AuditLevel.ALL));
        ClockedConsoleProvider.CLOCK.remove();
        client = PinfoldClient.connect(server.connectString());
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    static ServerConfig config() {
        return ServerConfig.standalone()
                .withClientPort(0)
                .withAdminAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .withConsole(ConsoleMode.WRITE);
    }

    static PinfoldServer start(ServerConfig config) throws Exception {
        PinfoldServer started = PinfoldServer.start(config);
        assertTrue(started.awaitServing(Duration.ofSeconds(60)));
        return started;
    }

    static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    private static Person person(String address) throws Exception {
        return Person.at(server.adminAddress(), address);
    }

    private static void create(String path, String value, String address) {
        List<Acl> acl = List.of(new Acl(Acl.ALL, "ip", address));
        client.create(path, value.getBytes(UTF_8), CreateOptions.PERSISTENT.withAcl(acl));
    }

    private static String value(String path) {
        return new String(client.get(path).data(), UTF_8);
    }

    @Test
    void accessListsSeeTheAddressOfThePerson() throws Exception {
        create("/for-this-address", "one", HERE);
        Person here = person(HERE).login("ada");
        Person elsewhere = person(Person.ELSEWHERE).login("ada");

        assertFalse(elsewhere.get("znode?path=/for-this-address").body().contains("one"));
        assertEquals(400, elsewhere.set("/for-this-address", 0, "two").status());
        assertEquals("one", value("/for-this-address"));
        assertTrue(here.get("znode?path=/for-this-address").body().contains("one"));
        assertEquals(200, here.set("/for-this-address", 0, "three").status());
    }

    @Test
    void auditLogNamesTheAddressOfThePerson() throws Exception {
        client.create("/audited", new byte[0]);

        try (AuditLines audit = new AuditLines()) {
            person(Person.ELSEWHERE).login("ada").set("/audited", 0, "x");
            person(Person.ELSEWHERE).set("/audited", 1, "x");

            List<String> all = audit.with("znode=/audited");
            assertEquals(3, all.size(), all::toString);
            assertTrue(all.stream().allMatch(line -> line.contains("ip=127.0.0.2\t")), all::toString);
            assertTrue(all.get(0).contains("operation=setData"), all::toString);
            assertTrue(all.get(1).endsWith("result=success"), all::toString);
            assertTrue(all.get(2).endsWith("result=failure"), all::toString);
        }
    }

    @Test
    void requestsAreProcessedOnTheThreadOfTheConsoleOnly() throws Exception {
        try (AuditLines audit = new AuditLines()) {
            for (int i = 0; i < 100; i++) { // the member may answer before the thread of the port goes on
                person(HERE).login("grace");
            }

            assertEquals(Set.of("pinfold-1-console"), audit.threadsWith("user=grace"));
        }
    }

    @Test
    void loginsTakeNoConnectionsOfClients() throws Exception {
        try (PinfoldServer small = start(config().withMaxClientCnxns(5))) {
            for (int i = 0; i < 10; i++) {
                Person.at(small.adminAddress(), HERE).login("user" + i);
            }
            List<PinfoldClient> clients = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                PinfoldClient one = PinfoldClient.connect(small.connectString());
                clients.add(one);
                assertTrue(one.exists("/").isPresent());
            }
            clients.forEach(PinfoldClient::close);
        }
    }

    @Test
    void changesCountAtTheLimitOfThePersonsAddress() throws Exception {
        try (PinfoldServer small = start(config().withMaxClientCnxns(1));
                PinfoldClient only = PinfoldClient.connect(small.connectString())) {
            only.create("/limited", new byte[0]);

            RawHttp.Answer here =
                    Person.at(small.adminAddress(), HERE).login("ada").set("/limited", 0, "x");
            RawHttp.Answer elsewhere = Person.at(small.adminAddress(), Person.ELSEWHERE)
                    .login("ada")
                    .set("/limited", 0, "x");

            assertEquals(400, here.status());
            assertTrue(here.body().contains("too many connections from 127.0.0.1"), here.body());
            assertEquals(200, elsewhere.status(), elsewhere.body());
        }
    }

    @Test
    void openPageGetsNothingNewAfterALogout() throws Exception {
        client.create("/seen-before-logout", "one".getBytes(UTF_8));
        Person ada = person(HERE).login("ada");
        try (OpenPage page = ada.open("/seen-before-logout")) {
            eventually(() -> page.shows("one"));

            ada.logout();
            client.set("/seen-before-logout", "two".getBytes(UTF_8));

            eventually(() -> page.isOver() || page.shows("two"));
            assertFalse(page.shows("two"), page::toString);
            assertTrue(page.shows("\"ended\":\"you logged out\""), page::toString);
        }
    }

    @Test
    void loginEndsAfterThirtyIdleMinutesAndOpenPagesWithIt() throws Exception {
        client.create("/seen-while-idle", "one".getBytes(UTF_8));
        Person ada = person("127.0.0.3").login("ada");
        clock.addAndGet(TimeUnit.MINUTES.toNanos(29));
        assertTrue(ada.get("znode?path=/seen-while-idle").body().contains("one"), "somebody who works stays");
        clock.addAndGet(TimeUnit.MINUTES.toNanos(29));
        try (OpenPage page = ada.open("/seen-while-idle", "Last-Event-ID: 1")) {
            eventually(() -> page.shows("one"));

            clock.addAndGet(TimeUnit.MINUTES.toNanos(1)); // the browser opened its stream again, not the person
            client.set("/seen-while-idle", "two".getBytes(UTF_8));

            eventually(() -> page.isOver() || page.shows("two"));
            assertFalse(page.shows("two"), page::toString);
        }
        assertFalse(ada.get("znode?path=/seen-while-idle").body().contains("two"));
        String refusal = ada.set("/seen-while-idle", 1, "three").body();
        assertTrue(refusal.contains("you did nothing for 30 minutes; log in again"), refusal);
    }

    @Test
    void loginEndsAfterTwelveHours() throws Exception {
        Person ada = person("127.0.0.4").login("ada");
        for (int i = 0; i < 35; i++) {
            clock.addAndGet(TimeUnit.MINUTES.toNanos(20));
            assertTrue(ada.get("me").body().contains("\"user\":\"ada\""), "it is used");
        }
        clock.addAndGet(TimeUnit.MINUTES.toNanos(20));

        String me = ada.get("me").body();
        assertTrue(me.contains("\"user\":\"\",\"ended\":\"your login ended after 12 hours\""), me);
    }
}
