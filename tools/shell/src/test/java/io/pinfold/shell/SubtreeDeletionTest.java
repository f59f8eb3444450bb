package io.pinfold.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.NoAuthException;
import io.pinfold.WatchMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Subscription;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What others do while somebody deletes a subtree. */
class SubtreeDeletionTest extends ShellScene {
    private static Workspace workspace() {
        Options options = new Options();
        Workspace workspace = new Workspace(options, true);
        workspace.connect(server.connectString());
        return workspace;
    }

    @Test
    void deletionAsksAgainIfThereIsMoreThanItSaid() throws IOException, InterruptedException {
        client.create("/asked/1", null, CreateOptions.PERSISTENT.withParents());
        List<String> questions = new ArrayList<>();
        System.setProperty("pinfold.terminal", "true");
        System.setProperty("pinfold.keyboard", "true");
        try (Workspace workspace = workspace()) {
            workspace.useEditor(line -> {}, question -> {
                questions.add(question);
                if (questions.size() > 1) {
                    return "n";
                }
                client.create("/asked/2", null);
                return "y";
            });

            assertEquals(1, new SubtreeDeletion(workspace.client(), workspace).delete("/asked", false));
        } finally {
            System.clearProperty("pinfold.terminal");
            System.clearProperty("pinfold.keyboard");
        }
        assertEquals(
                List.of("Delete /asked and 1 znode below it? [y/N] ", "Delete /asked and 2 znodes below it? [y/N] "),
                questions);
        assertTrue(client.exists("/asked/1").isPresent());
    }

    @Test
    void versionOfOneZnodeDoesNotGuardASubtree() {
        client.create("/guarded/1", null, CreateOptions.PERSISTENT.withParents());

        assertEquals(2, run("delete", "--recursive", "/guarded", "7").exitCode());
        assertTrue(client.exists("/guarded/1").isPresent());
    }

    @Test
    void refusalNamesTheProtectedZnode() {
        client.create("/protected/kept/1", null, CreateOptions.PERSISTENT.withParents());
        client.setAcl("/protected/kept", Acl.READ_ONLY);

        NoAuthException refusal = assertThrows(NoAuthException.class, () -> client.deleteRecursively("/protected"));

        assertEquals(Optional.of("/protected/kept/1"), refusal.path());
    }

    /** A service creates its znodes again as soon as they are gone. */
    @Test
    @Tag("slow")
    void subtreeThatIsCreatedAgainStays() throws IOException, InterruptedException {
        try (PinfoldClient service = PinfoldClient.connect(server.connectString());
                Workspace workspace = workspace();
                Subscription watch = service.watch("/again", WatchMode.PERSISTENT, event -> {
                    if (service.exists("/again").isEmpty()) {
                        service.create("/again", null);
                    }
                })) {
            client.create("/again", null);
            for (int i = 0; i < 200; i++) {
                long before = service.exists("/again").orElseThrow().czxid();
                new SubtreeDeletion(workspace.client(), workspace).delete("/again", true);
                while (service.exists("/again").isEmpty()) {
                    Thread.onSpinWait();
                }
                long after = service.exists("/again").orElseThrow().czxid();
                assertEquals(before + 2, after, "deleted more than once");
            }
        }
    }
}
