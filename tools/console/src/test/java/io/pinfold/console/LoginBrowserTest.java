package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** How long a login lasts in a browser, and what the page says when it ends. */
class LoginBrowserTest extends BrowserScene {
    private void logInAt(PinfoldServer other, String page) {
        open(other, "changes");
        browser.login();
        open(other, page);
        awaitText(".about", "Log out ada");
    }

    @Test
    void twoConsolesOnOneHostKeepTheirLogins() throws Exception {
        open("locks");
        try (PinfoldServer other = LoginTest.start(LoginTest.config())) {
            logInAt(other, "locks");

            open(server, "locks");
            assertEquals("member 1 · Log out ada", text(".about"));
        }
    }

    @Test
    void loginThatARestartHasEndedSaysSo() throws Exception {
        InetSocketAddress address;
        try (PinfoldServer before = LoginTest.start(LoginTest.config())) {
            address = before.adminAddress();
            logInAt(before, "locks");
        }
        try (var _ = LoginTest.start(LoginTest.config().withAdminAddress(address))) {
            awaitText(".about", "your login was lost");
            assertNoError();
        }
    }

    @Test
    void expiredLoginSaysSoAndShowsNoValue() throws Exception {
        AtomicLong nanos = new AtomicLong();
        ClockedConsoleProvider.CLOCK.set(nanos::get);
        try (PinfoldServer own = LoginTest.start(LoginTest.config());
                PinfoldClient writer = PinfoldClient.connect(own.connectString())) {
            writer.create("/secret", "password".getBytes(StandardCharsets.UTF_8));
            logInAt(own, "tree?node=/secret");
            awaitText("aside pre", "password");

            nanos.addAndGet(TimeUnit.MINUTES.toNanos(30));

            awaitText(".about", "you did nothing for 30 minutes");
            awaitText("aside", "Log in to see values");
            assertFalse(text("main").contains("password"));
        } finally {
            ClockedConsoleProvider.CLOCK.remove();
        }
    }
}
