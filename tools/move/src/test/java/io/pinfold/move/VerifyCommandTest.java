package io.pinfold.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.migration.ZooKeeperDirectory;
import io.pinfold.server.recovery.Recovery;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.TreeBuilder;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A server took over, and the directories of the former servers are compared with it. */
@Tag("slow")
class VerifyCommandTest {
    private static final String VOTERS = "server.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=c:2888:3888";

    private static final String LIMITS = "/zookeeper/quota/a/zookeeper_limits";

    @TempDir
    private Path dir;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private DataTree tree = new DataTree();
    private String quota = "count=5,bytes=-1";

    @BeforeEach
    void takeOver() throws IOException {
        Path data = dir.resolve("data");
        try (PinfoldServer server = PinfoldServer.start(
                        ServerConfig.standalone().withClientPort(0).withDataDir(data));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/a", new byte[] {1});
            client.create(LIMITS, quota.getBytes(UTF_8), CreateOptions.PERSISTENT.withParents());
        }
        ReadOnlyStorage storage = ReadOnlyStorage.open(data);
        tree = Recovery.treeAt(storage, storage.lastZxid()).either(known -> known, reason -> new DataTree());
        new TakeoverFile(storage.lastZxid(), Set.of(), null).write(data);
        Files.writeString(dir.resolve("zoo.cfg"), "dataDir=" + data + "\nclientPort=1\n");
    }

    /** Writes the data of a former server, in which the znode has this list. */
    private String directory(int server, List<Acl> acl) throws Exception {
        TreeBuilder builder = new TreeBuilder();
        tree.forEach(state -> builder.node(new ZnodeState(
                state.path(),
                data(state),
                state.path().equals("/a") ? acl : state.acl(),
                state.kind(),
                state.ephemeralOwner(),
                state.ttlMillis(),
                state.czxid(),
                state.mzxid(),
                state.pzxid(),
                state.ctime(),
                state.mtime(),
                state.childrenCreated(),
                state.version(),
                state.aversion())));
        Path target = dir.resolve("server-" + server);
        ZooKeeperDirectory.write(builder.build(tree.lastZxid()), target, bytes -> written -> {});
        Files.writeString(target.resolve("myid"), server + "\n");
        return target.toString();
    }

    private byte @Nullable [] data(ZnodeState state) {
        return switch (state.path()) {
            case "/zookeeper/config" -> VOTERS.getBytes(UTF_8);
            case LIMITS -> quota.getBytes(UTF_8);
            default -> state.data();
        };
    }

    private int verify(String... directories) {
        List<String> words = new ArrayList<>(List.of(dir.resolve("zoo.cfg").toString()));
        words.addAll(List.of(directories));
        return new CommandLine(new VerifyCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(words.toArray(String[]::new));
    }

    @Test
    void sameDataOfAMajorityAreIdentical() throws Exception {
        assertEquals(0, verify(directory(1, Acl.OPEN), directory(2, Acl.OPEN)), () -> out + "" + err);
        assertEquals(2, out.toString().split("identical ", -1).length - 1, out::toString);
    }

    @Test
    void otherAccessControlListIsADifference() throws Exception {
        assertEquals(1, verify(directory(1, Acl.OPEN), directory(2, Acl.READ_ONLY)));
        assertTrue(
                out.toString().contains("server-2 has other data: /a has a different access control list"),
                out::toString);
    }

    /** The digests of ZooKeeper leave quotas out. */
    @Test
    void otherQuotaIsADifference() throws Exception {
        quota = "count=6,bytes=-1";

        assertEquals(1, verify(directory(1, Acl.OPEN), directory(2, Acl.OPEN)));
        assertTrue(out.toString().contains(LIMITS + " has different data"), out::toString);
    }

    @Test
    void minorityProvesNothing() throws Exception {
        assertEquals(1, verify(directory(1, Acl.OPEN)));
        assertTrue(err.toString().contains("give the directories of 2 of the 3 servers"), err::toString);
    }

    @Test
    void directoryOfOneServerCountsOnce() throws Exception {
        String one = directory(1, Acl.OPEN);
        String copy = directory(2, Acl.OPEN);
        Files.writeString(Path.of(copy, "myid"), "1");

        assertEquals(1, verify(one, copy), out::toString);
        assertTrue(err.toString().contains("give the directories of 2 of the 3 servers"), err::toString);
    }

    @Test
    void serverIdMayHaveLeadingZeros() throws Exception {
        String padded = directory(2, Acl.OPEN);
        Files.writeString(Path.of(padded, "myid"), "02\n");

        assertEquals(0, verify(directory(1, Acl.OPEN), padded), err::toString);
    }

    /** It may be a copy of the other one. */
    @Test
    void directoryWithoutItsNumberDoesNotCount() throws Exception {
        String copy = directory(2, Acl.OPEN);
        Files.delete(Path.of(copy, "myid"));

        assertEquals(1, verify(directory(1, Acl.OPEN), copy), out::toString);
        assertTrue(err.toString().contains("each with its myid file"), err::toString);
    }

    /** A change is decided without them. */
    @Test
    void directoryOfAnObserverDoesNotCount() throws Exception {
        assertEquals(1, verify(directory(1, Acl.OPEN), directory(4, Acl.OPEN)), out::toString);
        assertTrue(err.toString().contains("give the directories of 2 of the 3 servers"), err::toString);
    }

    @Test
    void directoryWithoutItsLogProvesNothing() throws Exception {
        String other = directory(2, Acl.OPEN);
        Files.writeString(Path.of(other, "version-2/currentEpoch"), "1"); // a server of ZooKeeper has worked with it

        assertEquals(1, verify(directory(1, Acl.OPEN), other), out::toString);
        assertTrue(err.toString().contains("--log-dir"), err::toString);
    }
}
