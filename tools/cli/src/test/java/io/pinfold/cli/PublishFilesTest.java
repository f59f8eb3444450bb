package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import io.pinfold.testing.FaultProxy;
import io.pinfold.testing.OpType;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Publications of several files, with and without {@code --prune}. */
@Tag("slow")
class PublishFilesTest extends PublishScene {
    private static final String STORED = "cart/limit=50 old=1";

    @Test
    void storeEqualsItsFilesAfterOneTransaction() throws Exception {
        String shared = file("shared", STORED + " admins[0]=ada admins[1]=bob admins[2]=eve");
        prune(shared + file("prod", "a=1 b=1 old=2 mail/smtp/host=h"));

        Invocation run = publish("ROOT --prune b=3" + shared + file("prod", "a=2 b=2 admins[0]=cy"));

        assertPrints("""
                changed a
                changed admins[0]
                deleted admins[1]
                deleted admins[2]
                changed b
                deleted mail/smtp/host
                changed old
                ROOT: 7 changes published, 1 key up to date
                """, run);
        assertEquals(Set.of("", "a", "admins[0]", "b", "cart", "cart/limit", "old"), keysOfATree());
        assertEquals("3", values().get("b"));
        assertEquals(
                client.get(root).stat().pzxid(), client.get(root + "/a").stat().mzxid());
        assertEquals(
                client.get(root).stat().pzxid(), client.get(listPath()).stat().mzxid());
    }

    @Test
    void checkChangesNothingAndTellsWhetherAKeyWouldChange() throws IOException {
        prune(file("all", STORED + " flag=on"));
        Map<String, String> before = znodes(root);

        assertEquals(
                0,
                publish("ROOT --prune --check" + file("renamed", STORED + " flag=on"))
                        .exitCode());
        assertEquals(0, publish("ROOT --check" + file("all", STORED)).exitCode());
        assertEquals(3, publish("ROOT --check old=2").exitCode());
        Invocation differs = publish("ROOT --prune --check" + file("all", STORED));
        prune(file("all", STORED + " flag=on"));

        assertEquals(3, differs.exitCode());
        assertTrue(differs.out().startsWith("would delete flag\n"), differs::out);
        assertEquals(before, znodes(root));
    }

    @Test
    void valueThatTheLastPruneHasNotPublishedNeedsDelete() throws IOException {
        String file = file("all", "a=1");
        assertChangesNothing(1, "--delete:\n  cart/limit\n  old\n", "ROOT --prune" + file);
        prune("--delete cart/limit --delete old --delete none" + file);
        assertEquals(0, publish("ROOT paused=secret").exitCode());

        assertChangesNothing(1, "--delete:\n  paused\n", "ROOT --prune" + file);
        assertChangesNothing(1, "--delete:\n  shop/a\n  shop/paused\n", parent + " --prune" + file);
        prune("--delete paused" + file);
        assertEquals(Set.of("", "a"), keysOfATree());
    }

    @Test
    void searchOfAWrongRootEndsEarly() throws IOException {
        String many = IntStream.range(0, 1_100).mapToObj(i -> "k" + i + "=1").collect(Collectors.joining(" "));
        assertEquals(0, publish("ROOT " + many).exitCode());

        Invocation run = publish("ROOT --prune" + file("all", STORED));

        assertEquals(1, run.exitCode());
        assertEquals(1_002, run.err().lines().count());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a=1 b=1 c=1 d=1 | a=1         | 1 | 3 of the 4 keys that prod has given
            a=1 b=1 c=1     | #nothing    | 1 | 3 of the 3 keys that prod has given
            password=secret | other=1     | 1 | 1 of the 1 key that prod has given
            old=2           | ''          | 2 | prod is empty
            """)
    void damagedFileIsRefused(String before, String after, int exitCode, String reason) throws IOException {
        String shared = file("shared", STORED + " k=1 l=1 m=1 n=1 o=1 p=1");
        prune(shared + file("prod", before));

        assertChangesNothing(exitCode, reason, "ROOT --prune" + shared + file("prod", after));
    }

    @Test
    void halfOfAFileAMovedKeyAndAnArgumentMayGo() throws IOException {
        prune("x=1 y=1" + file("shared", STORED) + file("prod", "a=1 b=1 c=1 d=1"));

        prune(file("shared", STORED + " a=1") + file("renamed", "b=1"));
        prune("--delete b" + file("shared", STORED + " a=1") + file("renamed", "#nothing"));

        assertEquals(Set.of("", "a", "cart", "cart/limit", "old"), keysOfATree());
    }

    @Test
    void keyMayChangeItsSpellingOrBecomeADirectory() throws IOException {
        prune(file("all", STORED + " a=1 b=1 b/c=1 x=1 y=1 z=1"));

        prune(file("all", "cart.limit=50 old=1 a/new=1 b/c=1 x=1 y=1 z=1"));

        assertEquals(Set.of("cart.limit", "old", "a/new", "b/c", "x", "y", "z", PublishedKeys.KEY), values().keySet());
    }

    @Test
    void protectedDirectoriesEphemeralZnodesAndEmptyOnesStay() throws IOException {
        prune(file("all", STORED + " vault/key=1 hosts/key=1"));
        client.setAcl(root + "/vault", Acl.CREATOR_ALL);
        client.create(root + "/hosts/one", "up".getBytes(UTF_8), CreateMode.EPHEMERAL);
        client.create(root + "/empty", null);
        assertChangesNothing(77, root + "/vault", "ROOT --prune" + file("all", STORED));

        prune(login().strip() + file("all", STORED));

        assertEquals(Set.of("", "cart", "cart/limit", "empty", "hosts", "hosts/one", "old", "vault"), keysOfATree());
    }

    @Test
    void keyWithAStagedRolloutIsNotPruned() throws IOException {
        prune(file("all", STORED));
        try (ConfigTree tree = ConfigTree.at(client, root)) {
            tree.rollout("old", Codec.INT_TEXT).stage(80, 10);
        }

        assertChangesNothing(1, "old has a staged rollout", "ROOT --prune" + file("all", "cart/limit=50"));
    }

    @Test
    void listHasTheAclOfTheRootAlsoInAnOpenDirectory() throws IOException {
        client.create(root + "/_pinfold-marks", null);
        client.setAcl(root, Acl.CREATOR_ALL);

        prune(login().strip() + file("all", STORED));

        assertEquals(client.getAcl(root), client.getAcl(listPath()));
    }

    @Test
    void listOfANewerReleaseIsNeitherUsedNorReplaced() throws IOException {
        prune(file("all", STORED));
        client.set(listPath(), "published-keys 2\n/all\nold\n".getBytes(UTF_8));

        assertChangesNothing(1, "unknown format", "ROOT --prune" + file("all", STORED));
        assertChangesNothing(2, "Pinfold's own", "ROOT --prune --delete " + PublishedKeys.KEY + file("all", STORED));
        assertChangesNothing(2, "needs all settings", "ROOT --prune --delete old");
    }

    @Test
    void concurrentPruneMakesTheCommandStartAgain() throws IOException {
        prune(file("all", STORED));
        String other = file("other", STORED + " theirs=1");

        Invocation run = publishWithPause(1, () -> prune(other), "ROOT --prune" + file("all", STORED + " mine=1"));

        assertPrints("created mine\ndeleted theirs\nROOT: 2 changes published, 2 keys up to date\n", run);
    }

    @Test
    void lostReplyIsResolved() throws IOException {
        client.create(parent + "/_pinfold-marks", null); // so that the first transaction succeeds
        prune(file("all", STORED));
        try (FaultProxy proxy = proxy()) {
            CompletableFuture<Void> lost = proxy.loseReply(OpType.MULTI, 1);

            assertPrints(
                    "deleted old\nROOT: 1 change published, 1 key up to date\n",
                    publish(proxy.connectString(), "ROOT --prune" + file("all", "cart/limit=50")));
            assertTrue(lost.isDone());
        }
    }

    @Test
    void rootMayBeNewOrThePathOfTheConnectString() throws IOException {
        String chroot = server.connectString() + root;
        assertEquals(0, publish(chroot, "/ --prune" + file("all", STORED)).exitCode());
        assertEquals(0, publish(chroot, "/ --prune" + file("all", "old=1")).exitCode());
        assertFalse(client.exists(root + "/cart").isPresent());

        assertEquals(
                0, publish("ROOT/a/b --parents --prune" + file("all", STORED)).exitCode());
        assertTrue(client.exists(root + "/a/b/" + PublishedKeys.KEY).isPresent());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a[0]=1 a[1]=1 a[2]=1 a[10]=1       | a[0]=1 a[1]=2       | a[10] a[2]
            a[0]=1 a[1]=1 a[2]=1               | a[0]=1 a[2]=1       | a[1]
            d/a[0].x=1 d/a[1].x=1 d/a[1]/y/z=1 | d/a[0].x=2          | d/a[1].x d/a[1]/y/z
            a[0].b[0]=1 a[0].b[1]=1            | a[0].b[0]=2         | a[0].b[1]
            a=1,2                              | a[0]=1              | a
            """)
    void shorterListIsRefusedWithoutPruneUntilItsLeftKeysAreNamed(String stored, String shorter, String left)
            throws IOException {
        assertEquals(0, publish("ROOT " + stored).exitCode());
        List<String> keys = List.of(left.split(" "));

        assertChangesNothing(1, ":" + PublishPlan.lines(keys) + "\n", "ROOT" + file("all", shorter));

        String deletions = " --delete " + String.join(" --delete ", keys);
        assertEquals(0, publish("ROOT" + file("all", shorter) + deletions).exitCode());
    }

    @Test
    void partOfAListMayChangeWithoutPrune() throws IOException {
        assertEquals(
                0, publish("ROOT a[0]=1 a[1]=1 a[2]=1 db[0].url=1 db[1].url=1").exitCode());

        assertEquals(0, publish("ROOT a[0]=2").exitCode());
        assertEquals(
                0,
                publish("ROOT" + file("part", "a[1]=2 db[0].user=2 db[1].user=2"))
                        .exitCode());

        assertEquals(9, values().size());
    }

    private void prune(String arguments) {
        Invocation run = publish("ROOT --prune " + arguments);
        assertEquals(new Invocation(0, run.out(), ""), run);
    }

    /** {@return the option for a file that has these words as its lines} */
    private String file(String name, String settings) throws IOException {
        return " -f " + Files.writeString(dir.resolve(name), settings.replace(' ', '\n') + '\n');
    }

    private String listPath() {
        return root + "/" + PublishedKeys.KEY;
    }

    private Set<String> keysOfATree() {
        try (ConfigTree tree = ConfigTree.at(client, root)) {
            tree.ready().join();
            return Set.copyOf(tree.snapshot().keys());
        }
    }
}
