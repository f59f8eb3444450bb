package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.PinfoldServer;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What somebody sees after an access control list changed, while the console is open. */
@Timeout(120)
@Tag("slow")
class ChangedRulesTest {
    private static PinfoldServer server;
    private static PinfoldClient ada;

    @BeforeAll
    static void start() throws Exception {
        server = LoginTest.start(LoginTest.config());
        ada = PinfoldClient.connect(server.connectString());
        ada.addAuth("digest", "ada:secret".getBytes(UTF_8));
    }

    @AfterAll
    static void stop() {
        ada.close();
        server.close();
    }

    private static Person eve() throws Exception {
        return Person.at(server.adminAddress(), "127.0.0.1").login("eve");
    }

    @Test
    void lockIsShownOnlyAsLongAsThePersonMayReadIt() throws Exception {
        Person eve = eve();
        DistributedLock lock =
                DistributedLock.builder(ada, "/ledger").owner("accountant").build();
        try (Lease lease = lock.acquire()) {
            assertTrue(lease.isHeld());
            for (String view : List.of("locks", "why?path=/ledger")) {
                LoginTest.eventually(() -> eve.get(view).body().contains("accountant"));
                ada.setAcl("/ledger", Acl.CREATOR_ALL);
                LoginTest.eventually(() -> !eve.get(view).body().contains("accountant"));
                ada.setAcl("/ledger", Acl.OPEN);
            }
        }
    }

    @Test
    void formerChangesAreShownOnlyAsLongAsThePersonMayReadTheZnode() throws Exception {
        Person eve = eve();
        eve.get("changes"); // from now on the console takes note of them
        ada.create("/plan", new byte[0]);
        LoginTest.eventually(() -> {
            ada.set("/plan", new byte[0]);
            return eve.get("changes").body().contains("/plan");
        });

        ada.setAcl("/plan", Acl.CREATOR_ALL);

        LoginTest.eventually(() -> !eve.get("changes").body().contains("/plan"));
    }

    @Test
    void openPageShowsTheListThatCountsNow() throws Exception {
        ada.create("/diary", "gold".getBytes(UTF_8));
        try (OpenPage page = eve().open("/diary")) {
            LoginTest.eventually(() -> page.shows("gold"));

            ada.setAcl("/diary", Acl.CREATOR_ALL);

            LoginTest.eventually(() -> page.shows("or you may not read it"));
        }
    }
}
