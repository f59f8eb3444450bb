package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The errors of commands name options, and never the methods that the Java client advises. */
@Tag("slow")
class OperatorAdviceTest extends CommandScene {
    @Test
    void createNamesItsOptionForMissingParents() {
        assertEquals(
                new Invocation(
                        1,
                        "",
                        "pinfold: The znode /no/parent cannot be created: its parent /no does not exist."
                                + " Create that first, or use --parents" + System.lineSeparator()),
                Invocation.of("create", "--connect", server.connectString(), "/no/parent"));
    }

    @Test
    void deleteNamesItsOptionForChildren() {
        client.create("/full/child", null, CreateOptions.PERSISTENT.withParents());

        Invocation run = Invocation.of("delete", "--connect", server.connectString(), "/full");

        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("/full has children. Delete them first, or use --recursive"), run.err());
    }

    @Test
    void noFailureOfTheClientAdvisesAJavaMethod() {
        client.create("/private", null, CreateOptions.PERSISTENT.withAcl(List.of(new Acl(Acl.ALL, "digest", "a:b"))));
        client.create("/large", new byte[100_000]);
        try (PinfoldClient small = PinfoldClient.builder(server.connectString())
                .maxReplyBytes(50_000)
                .build()) {
            assertAdvisesNoMethod(() -> small.get("/large"));
        }
        assertAdvisesNoMethod(() -> client.create("/missing/child", null));
        assertAdvisesNoMethod(() -> client.multi(Op.create("/missing/child", null)));
        assertAdvisesNoMethod(() -> client.get("/private"));
        assertAdvisesNoMethod(() -> client.multi(Op.set("/private", null)));
    }

    /** Some commands quote the client's message in one of their own. */
    private static void assertAdvisesNoMethod(Executable call) {
        PinfoldException failure = assertThrows(PinfoldException.class, call);
        for (Exception thrown : List.of(failure, new IOException("it failed (" + failure.getMessage() + ")"))) {
            String sentence = Failure.of(thrown).sentence();
            assertTrue(sentence.contains(failure.path().orElseThrow()), sentence);
            assertFalse(sentence.matches(".*([a-z][A-Z]|\\(\\)).*"), sentence);
        }
    }
}
