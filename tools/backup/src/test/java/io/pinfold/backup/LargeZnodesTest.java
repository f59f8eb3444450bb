package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.BadArgumentsException;
import io.pinfold.NoAuthException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.ServicePolicy;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores of znodes that need several requests, or do not fit into any. */
@Tag("slow")
class LargeZnodesTest extends BackupScene {
    private static final int LIMIT = 4096;
    private static final String SUPER = "super:secret";
    private static final String APP = "/app";
    /** The longest value that a request can set at this path. */
    private static final int LONGEST = LIMIT - 20 - APP.length();

    @Override
    ServerConfig config() {
        return super.config()
                .withMaxFrameBytes(LIMIT)
                .withPolicy(ServicePolicy.defaults().withSuperDigest("super:lK75jTNcA+U9vtVEw5vB51mj/w4="));
    }

    private static ZnodeState znode(String path, int length, List<Acl> acl, long childrenCreated) {
        byte[] data = new byte[length];
        Arrays.fill(data, (byte) 's');
        return new ZnodeState(path, data, acl, NodeKind.PERSISTENT, 0, 0, 1, 1, 1, 0, 0, childrenCreated, 0, 0);
    }

    /** {@return an ACL of so many bytes that admits only the super user} */
    private static List<Acl> closed(int length) {
        return List.of(new Acl(Acl.ALL, "sasl", "u".repeat(length - 20)));
    }

    private void write(ZnodeState... nodes) throws IOException {
        try (BackupWriter writer = new BackupWriter(file(), new BackupHeader("/", 1, 0))) {
            for (ZnodeState node : nodes) {
                writer.add(node);
            }
            writer.complete();
        }
    }

    private void restore(boolean isSuper, String... options) {
        List<String> words = new ArrayList<>(List.of("restore", file().toString()));
        words.addAll(List.of(options));
        words.addAll(isSuper ? List.of("--identity", "digest:" + SUPER) : List.of());
        Run run = run(words.toArray(String[]::new));
        assertEquals(0, run.exitCode(), run.err());
    }

    private void assertRestored(ZnodeState node) {
        assertArrayEquals(node.data(), client.get(node.path()).data());
        assertEquals(node.acl(), client.getAcl(node.path()));
        assertTrue(SequenceCounter.of(client.exists(node.path()).orElseThrow()) >= node.childrenCreated());
    }

    /** {@return whether the restore was stopped, as it is when it reaches its operation with this number} */
    private boolean restoreUntil(int operation, Selection selection, boolean isSuper) throws Exception {
        AtomicInteger count = new AtomicInteger();
        try (PinfoldClient stopping = PinfoldClient.builder(server.connectString())
                .rule(op -> count.getAndIncrement() < operation ? null : "is not reached")
                .build()) {
            if (isSuper) {
                stopping.addAuth("digest", SUPER.getBytes(UTF_8));
            }
            RestoreSurvey survey = RestoreSurvey.of(file(), stopping, selection);
            new SubtreeRestore(stopping, selection, ExistingPolicy.REFUSE, survey, RequestLimit.of(LIMIT), done -> {})
                    .run(file());
            return false;
        } catch (BadArgumentsException e) {
            return true;
        }
    }

    /** @param aclLength 0 for the open ACL, which needs no login */
    @ParameterizedTest
    @ValueSource(ints = {0, 100, LIMIT - 20})
    void restoreContinuesAfterEveryOperationAndNeverOpensTheZnode(int aclLength) throws Exception {
        boolean isClosed = aclLength > 0;
        ZnodeState node = znode(APP, LONGEST, isClosed ? closed(aclLength) : Acl.OPEN, 1_000_000);
        write(node);
        client.addAuth("digest", SUPER.getBytes(UTF_8));
        int unfinished = 0;
        try (PinfoldClient anybody = PinfoldClient.connect(server.connectString())) {
            for (int operation = 0; restoreUntil(operation, new Selection("/"), isClosed); operation++) {
                if (client.exists(APP).isPresent()) {
                    unfinished++;
                    assertThrows(NoAuthException.class, () -> anybody.create(APP + "/child", null));
                    if (isClosed) {
                        assertThrows(NoAuthException.class, () -> anybody.get(APP));
                    }
                }
                restore(isClosed);
                assertRestored(node);
                client.delete(APP);
            }
        }
        assertRestored(node);
        assertTrue(unfinished >= 2, "the znode was unfinished " + unfinished + " times");
    }

    @Test
    void unfinishedAncestorOfTheSubtreeIsFinished() throws Exception {
        ZnodeState ancestor = znode(APP, LONGEST, Acl.OPEN, 1);
        ZnodeState child = znode("/app/child", 1, Acl.OPEN, 0);
        write(ancestor, child);
        for (int operation = 0; client.exists(APP).isEmpty(); operation++) {
            assertTrue(restoreUntil(operation, new Selection(child.path()), false));
        }

        restore(false, "--path", child.path());

        assertRestored(ancestor);
        assertRestored(child);
    }

    @Test
    void emptyZnodeOfAnApplicationIsNotTakenForAnUnfinishedOne() throws IOException {
        write(znode(APP, LONGEST, Acl.OPEN, 0));
        client.create(APP, null);

        assertEquals(1, run("restore", file().toString()).exitCode());

        assertEquals(0, client.get(APP).stat().dataLength());
    }

    @Test
    void longestValueAndAclReplaceOthers() throws IOException {
        ZnodeState node = znode(APP, LONGEST, closed(LIMIT - 20), 5);
        write(node);
        client.create(APP, new byte[1]);

        restore(true, "--replace");

        client.addAuth("digest", SUPER.getBytes(UTF_8));
        assertRestored(node);
    }

    @Test
    void restoreOfADeepTreeChecksThePermissionsAtItsEnd() throws IOException {
        List<ZnodeState> nodes = new ArrayList<>();
        for (int level = 1; level <= 500; level++) {
            nodes.add(znode("/d".repeat(level), 0, level == 499 ? Acl.READ_ONLY : Acl.OPEN, level == 500 ? 0 : 1));
        }
        write(nodes.toArray(ZnodeState[]::new));

        assertRefused("would reject " + "/d".repeat(500) + ":");
    }

    @ParameterizedTest
    @ValueSource(strings = {"value", "ACL", "path"})
    void oneByteTooManyIsNamedAndNothingIsChanged(String part) throws IOException {
        ZnodeState node = switch (part) {
            case "value" -> znode(APP, LONGEST + 1, Acl.OPEN, 0);
            case "ACL" -> znode(APP, 0, closed(LIMIT - 19), 0);
            default -> znode("/" + "p".repeat(LIMIT - 40), 0, Acl.OPEN, 0);
        };
        write(znode("/first", 1, Acl.OPEN, 0), node);

        assertRefused(
                "the " + part + " of " + node.path() + " needs a request of 4,097 bytes and the servers accept 4,096");
    }

    @Test
    void invalidAclOfALargeZnodeIsFoundInAdvance() throws IOException {
        write(znode("/first", 1, Acl.OPEN, 0), znode(APP, LONGEST, List.of(new Acl(Acl.ALL, "unknown", "")), 0));

        assertRefused("would reject /app:");
    }

    @Test
    void largeValueIsRestoredIfTheServerDoesNotReportItsRaisedLimit() throws IOException {
        ZnodeState node = znode(APP, 2_000_000, Acl.OPEN, 0);
        write(node);
        restartSilently(4 << 20);

        Run run = run("restore", file().toString());

        assertEquals(0, run.exitCode(), run.err());
        assertTrue(run.out().contains("not checked in advance: the request limit"), run.out());
        assertRestored(node);
    }

    @Test
    void largeValueIsNamedIfTheServerDoesNotReportItsDefaultLimit() throws IOException {
        write(znode("/first", 1, Acl.OPEN, 0), znode(APP, 2_000_000, Acl.OPEN, 0));
        restartSilently(ServerConfig.DEFAULT_MAX_FRAME_BYTES);

        assertRefused("/app needs a request of 2,000,024 bytes");
    }

    private void restartSilently(int limit) throws IOException {
        int port = server.clientPort();
        server.close();
        server = PinfoldServer.start(
                config().withClientPort(port).withMaxFrameBytes(limit).withFourLetterWords(Set.of("ruok")));
    }

    private void assertRefused(String reason) {
        for (Run run : List.of(run("restore", file().toString(), "--dry-run"), run("restore", file().toString()))) {
            assertEquals(1, run.exitCode(), run.out());
            assertTrue(run.err().contains(reason), run.err());
            assertFalse(run.err().contains(SequenceCounter.COUNTED), run.err());
            assertEquals(List.of("zookeeper"), client.children("/"));
        }
    }
}
