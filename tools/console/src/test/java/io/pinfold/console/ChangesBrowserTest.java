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
import io.pinfold.server.PinfoldServer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The page of changes finds what is kept, and shows what is missing. */
class ChangesBrowserTest extends BrowserScene {
    private static final String FILTER = "input[placeholder=Filter]";

    /** In one transaction, the changes are as many between two requests of the console as during its rest. */
    @Test
    void valueThatWasNotRecordedLeavesAVisibleGap() throws Exception {
        try (PinfoldServer own = LoginTest.start(LoginTest.config());
                PinfoldClient writer = PinfoldClient.connect(own.connectString())) {
            writer.create("/hot", null);
            writer.create("/setting", null);
            open(own, "changes");
            List<Op> ops = new ArrayList<>(Collections.nCopies(1_050, Op.set("/hot", new byte[0], -1)));
            ops.add(Op.set("/setting", "5s".getBytes(UTF_8), -1));
            ops.add(Op.create("/last", new byte[0], CreateMode.PERSISTENT));
            writer.multi(ops);

            awaitText("tbody", "created /last");
            awaitText("tbody", "changes of values may be missing");
            awaitText(".notice", "Not everything is shown: changes of values may be missing");
            Person anonymous = new Person(new RawHttp(own.adminAddress()));
            for (String view : List.of("changes", "changes?path=/setting", "changes?filter=setting")) {
                assertTrue(anonymous.get(view).body().contains("\"complete\":false"), view);
            }
        }
    }

    @Test
    void filterSearchesAllKeptChangesThatTheViewerMaySee() {
        create("/noise", "");
        edit("/timeout", "5s");
        click("Save");
        awaitText("aside pre", "5s");
        List<Acl> unreadable = List.of(new Acl(Acl.ALL & ~Acl.READ, "world", "anyone"));
        client.create("/timeout-secret", null, CreateOptions.PERSISTENT.withAcl(unreadable));
        for (int i = 0; i < 250; i++) {
            client.set("/noise", null);
        }
        open("changes");
        browser.await(
                "document.querySelectorAll('tbody tr').length === 200 && !document.querySelector('tbody').textContent.includes('timeout')");
        click("Pause");
        awaitText(".sum", "paused at");

        enter(FILTER, "TimeOut ");
        awaitText("tbody", "ada changed /timeout");
        assertFalse(text("tbody").contains("secret"));
        assertFalse(text("tbody").contains("noise"));

        enter(FILTER, "nothing-has-this-name");
        awaitText(".empty", "Nothing matches");
        enter(FILTER, "ada");
        awaitText("tbody", "ada changed /timeout");
        assertEquals("1", browser.evaluate("document.querySelectorAll('tbody tr').length"));
    }
}
