package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.client.CreateOptions;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.ServicePolicy;
import io.pinfold.wire.FrameLimits;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each obstacle lies behind the first transaction of the restore, which must not begin. */
@Tag("slow")
class RestoreObstaclesTest extends BackupScene {
    private static final int ZNODES = 1_500;
    private static final String LATE = "/app/late";
    private static final List<Acl> READ_AND_ADMIN = List.of(new Acl(Acl.READ | Acl.ADMIN, "world", "anyone"));

    @Override
    ServerConfig config() {
        return super.config().withPolicy(ServicePolicy.defaults().withQuotasEnforced(true));
    }

    @BeforeEach
    void createTree() {
        client.create("/app", null);
        client.multi(IntStream.range(0, ZNODES)
                .mapToObj(i -> Op.create("/app/" + i, new byte[10]))
                .toList());
        client.create(LATE, null);
        client.create(LATE + "/child", null);
    }

    private void backUpAndLoseData() {
        assertEquals(0, backup("--path", "/app").exitCode());
        client.multi(
                IntStream.range(0, ZNODES).mapToObj(i -> Op.delete("/app/" + i)).toList());
    }

    private void setQuota(String limits) {
        setQuota("/app", limits);
    }

    private void setQuota(String subtree, String limits) {
        client.create("/zookeeper/quota/app", null);
        String directory = "/zookeeper/quota" + subtree;
        if (!subtree.equals("/app")) {
            client.create(directory, null);
        }
        client.create(directory + "/zookeeper_limits", limits.getBytes(UTF_8));
        client.create(directory + "/zookeeper_stats", "count=0,bytes=0".getBytes(UTF_8));
    }

    private void assertRefused(String reason) {
        String file = file().toString();
        for (Run run : List.of(run("restore", file, "--replace", "--dry-run"), run("restore", file, "--replace"))) {
            assertNotEquals(0, run.exitCode(), run.out());
            assertTrue(run.err().contains(reason), run.err());
            assertEquals(List.of("late"), client.children("/app"));
        }
    }

    @Test
    void quotaOfZnodes() {
        backUpAndLoseData();
        setQuota("count=-1,bytes=-1=;countHardLimit=1502");
        assertRefused("/app would need 1,503 znodes and its hard quota allows 1,502;");

        client.set("/zookeeper/quota/app/zookeeper_limits", "count=-1,bytes=-1=;countHardLimit=1503".getBytes(UTF_8));
        Run fitting = run("restore", file().toString());
        assertEquals(0, fitting.exitCode(), fitting.err());
    }

    @Test
    void quotaOfBytes() {
        backUpAndLoseData();
        setQuota("count=-1,bytes=-1=;byteHardLimit=14999");
        assertRefused("/app would need 15,000 bytes and its hard quota allows 14,999;");
    }

    @Test
    void quotaThatTheServerDoesNotEnforceIsNoObstacle() throws IOException {
        backUpAndLoseData();
        setQuota("count=-1,bytes=-1=;countHardLimit=100;byteHardLimit=100");
        server.close();
        server = PinfoldServer.start(super.config());

        Run restore = run("restore", file().toString());

        assertEquals(0, restore.exitCode(), restore.err());
    }

    @Test
    void quotaThatTheClientMayNotReadIsReportedAsUnchecked() {
        backUpAndLoseData();
        setQuota("count=-1,bytes=-1=;countHardLimit=1502");
        client.setAcl("/zookeeper/quota/app", List.of(new Acl(Acl.ALL, "digest", "ada:hash")));

        Run dry = run("restore", file().toString(), "--dry-run");

        assertTrue(dry.out().contains("not checked in advance: the quotas in /zookeeper/quota/app"), dry.out());
    }

    @Test
    void unreadableQuotaThatIsJustLargeEnoughIsNoObstacle() {
        assertEquals(0, backup("--path", "/app").exitCode());
        deleteAll(LATE);
        setQuota("count=-1,bytes=-1=;countHardLimit=1503");
        client.setAcl("/zookeeper/quota/app", List.of(new Acl(Acl.ALL, "digest", "ada:hash")));

        Run restore = run("restore", file().toString());

        assertEquals(0, restore.exitCode(), restore.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/app", LATE})
    void unreadableQuotaThatOneTrialExceeds(String subtree) {
        client.create(LATE + "/child/grandchild", null);
        assertEquals(0, backup("--path", LATE).exitCode());
        deleteAll(LATE);
        setQuota(subtree, "count=-1,bytes=-1=;countHardLimit=" + (subtree.equals(LATE) ? 2 : ZNODES + 3));
        client.setAcl("/zookeeper/quota/app", List.of(new Acl(Acl.ALL, "digest", "ada:hash")));

        Run dry = run("restore", file().toString(), "--dry-run");

        assertNotEquals(0, dry.exitCode(), dry.out());
        assertTrue(dry.err().contains("would reject " + LATE + "/child/grandchild"), dry.err());
    }

    @Test
    void trialShowsThatAQuotaIsEnforcedIfTheServerDoesNotSaySo() {
        setQuota("count=-1,bytes=-1=;countHardLimit=1600;byteHardLimit=2000000");
        RestoreBudget small = new RestoreBudget(client, RequestLimit.UNKNOWN, null, null);
        small.add("/app/new", 100, 0, 0);
        RestoreBudget large = new RestoreBudget(client, RequestLimit.UNKNOWN, null, null);
        large.add("/app/new", 1, 3_000_000, 0);

        assertThrows(IOException.class, small::requireRoom);
        assertDoesNotThrow(large::requireRoom);
        assertTrue(large.unchecked().toString().contains("whether the servers enforce quotas"));
    }

    @Test
    void dataLimit() throws IOException {
        client.set("/app/0", new byte[450_000]);
        client.set("/app/1", new byte[450_000]);
        backUpAndLoseData();
        int port = server.clientPort();
        server.close();
        server = PinfoldServer.start(config().withClientPort(port).withDataLimit(1 << 20));
        assertRefused("the data limit leaves");
    }

    @Test
    void existingParentThatAllowsNoChildren() {
        client.setAcl(LATE, READ_AND_ADMIN);
        backUpAndLoseData();
        client.setAcl(LATE, Acl.OPEN);
        client.delete(LATE + "/child");
        client.setAcl(LATE, READ_AND_ADMIN);
        assertRefused("would reject " + LATE + "/child");
        assertRefused("If the ACL grants it to nobody, log in as the super user");
    }

    @Test
    void restoredParentThatAllowsNoChildren() {
        client.create(LATE + "/child/grandchild", null);
        client.setAcl(LATE + "/child", READ_AND_ADMIN);
        backUpAndLoseData();
        client.setAcl(LATE + "/child", Acl.OPEN);
        deleteAll(LATE + "/child");
        assertRefused("would reject " + LATE + "/child/grandchild");
    }

    /** The znodes need several trials, and each of these has to create their missing ancestors again. */
    @Test
    void restoredParentThatAllowsNoChildrenBelowAMissingAncestor() {
        client.create(LATE + "/child/grandchild", null);
        client.setAcl(LATE + "/child", READ_AND_ADMIN);
        backUpAndLoseData();
        client.setAcl(LATE + "/child", Acl.OPEN);
        deleteAll("/app");

        Run restore = run("restore", file().toString());

        assertTrue(restore.err().contains("would reject " + LATE + "/child/grandchild"), restore.err());
        assertTrue(client.exists("/app").isEmpty());
    }

    /** The trial of the last znode follows those of another subtree, so it has to look up the ACLs of its ancestors. */
    @Test
    void restoredParentThatAllowsNoChildrenAndIsFarFromItsChildInTheBackup() {
        client.create(LATE + "/child/a", null);
        client.create(LATE + "/b", null);
        client.create(LATE + "/b/c", null);
        client.create(LATE + "/child/a/last", null);
        client.setAcl(LATE + "/child/a", READ_AND_ADMIN);
        backUpAndLoseData();
        client.setAcl(LATE + "/child/a", Acl.OPEN);
        deleteAll(LATE + "/child");
        deleteAll(LATE + "/b");
        assertRefused("would reject " + LATE + "/child/a/last");
    }

    @Test
    void restoredParentThatAllowsNoChildrenAndWhoseValueIsTooLongForATrial() {
        client.create(LATE + "/child/grandchild", null);
        client.set(LATE + "/child", new byte[FrameLimits.DEFAULT_MAX_FRAME - 50]);
        client.setAcl(LATE + "/child", READ_AND_ADMIN);
        backUpAndLoseData();
        client.setAcl(LATE + "/child", Acl.OPEN);
        deleteAll(LATE + "/child");
        assertRefused("would reject " + LATE + "/child/grandchild");
    }

    @Test
    void aclThatTheClientMayNotReplace() {
        backUpAndLoseData();
        client.delete(LATE + "/child");
        client.create(LATE + "/child", null, CreateOptions.PERSISTENT.withAcl(Acl.READ_ONLY));
        assertRefused(LATE + "/child");
    }

    @Test
    void ephemeralZnodeInTheWay() {
        backUpAndLoseData();
        client.delete(LATE + "/child");
        client.create(LATE + "/child", null, CreateMode.EPHEMERAL);
        assertRefused("there is an ephemeral znode at " + LATE + "/child");
    }

    @Test
    void restoreThatStopsSaysWhatItHasRestored() throws IOException, InterruptedException {
        backUpAndLoseData();
        Selection selection = new Selection("/app");
        RestoreSurvey survey = RestoreSurvey.of(file(), client, selection);
        setQuota("count=-1,bytes=-1=;countHardLimit=1200");
        SubtreeRestore restore =
                new SubtreeRestore(client, selection, ExistingPolicy.REFUSE, survey, RequestLimit.UNKNOWN, done -> {});

        PinfoldException stopped = assertThrows(PinfoldException.class, () -> restore.run(file()));

        assertEquals(ErrorCode.QUOTA_EXCEEDED, stopped.code());
        assertFalse(stopped.getMessage().contains("changed nothing"), stopped.getMessage());
        int created = client.children("/app").size() - 1;
        assertTrue(created > 0 && created < ZNODES);
        assertTrue(restore.result().contains("created " + created + " znodes and overwrote 0"), restore.result());
    }
}
