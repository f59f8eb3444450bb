package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pinfold.Acl;
import io.pinfold.AuthId;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A znode /mine that only bob may use, and /shown that all may read. */
class AccessTest {
    private static final String BOBS_ID = "bob:ikIaKsbtGweaHnb/jKn7OHqbunM=";
    private static final String NO_AUTH = " -102";

    private final EngineHarness harness = new EngineHarness(
            new DataTree(),
            1,
            EngineHarness.options(new Policy(
                    true,
                    Policy.Login.DEFAULT.withSuperDigest("super:lK75jTNcA+U9vtVEw5vB51mj/w4="),
                    false,
                    false,
                    false,
                    false,
                    Policy.DEFAULT.removal())));
    private Client bob;
    private Client stranger;

    @BeforeEach
    void begin() {
        bob = harness.session();
        authenticate(bob, "bob:pw");
        create(bob, "/mine", Acl.CREATOR_ALL);
        create(bob, "/shown", List.of(Acl.READ_ONLY.get(0), new Acl(Acl.ALL, "auth", "")));
        harness.settle();
        assertEquals(List.of("-4 0", "1 0", "2 0"), bob.received());
        stranger = harness.session();
    }

    @Test
    void credentialsApplyOnlyToTheirConnection() {
        assertEquals(" 0", read(bob, "/mine"));
        assertEquals(NO_AUTH, read(stranger, "/mine"));
        authenticate(stranger, "bob:other");
        assertEquals(NO_AUTH, read(stranger, "/mine"));
        authenticate(stranger, "bob:pw");
        assertEquals(" 0", read(stranger, "/mine"));
    }

    /** See also {@code DigestMd5ServerTest}. */
    @Test
    void wrongCredentialsGetAnErrorAndCloseTheConnection() {
        stranger.send(-4, new Request.Auth(0, "nonesuch", new byte[0]));
        stranger.create("/never");
        harness.settle();
        assertEquals(List.of("-4 -115"), stranger.received());
        assertEquals("the client's credentials were refused", stranger.closedBecause);
        assertNull(harness.tree.get("/never"));
    }

    @Test
    void credentialsAfterTheHandshakeAreAnsweredAfterIt() {
        Client eager = harness.connect();
        eager.greet(0, 0, new byte[16], 10_000);
        authenticate(eager, "bob:pw");
        eager.send(new Request.GetData("/mine", false));
        harness.settle();
        eager.welcome();
        assertEquals(List.of("-4 0", "1 0"), eager.received());
    }

    @Test
    void wrongCredentialsAfterTheHandshakeAreRefusedAfterIt() {
        Client eager = harness.connect();
        eager.greet(0, 0, new byte[16], 10_000);
        eager.send(-4, new Request.Auth(0, "nonesuch", new byte[0]));
        eager.create("/never");
        harness.settle();
        eager.welcome();
        assertEquals(List.of("-4 -115"), eager.received());
        assertNull(harness.tree.get("/never"));
    }

    @Test
    void requestIsCheckedWithTheIdentitiesAtItsArrival() {
        stranger.create("/first");
        stranger.send(new Request.GetData("/mine", false));
        stranger.send(new Request.SetData("/mine", null, -1));
        authenticate(stranger, "bob:pw");
        stranger.send(new Request.SetData("/mine", null, -1));
        harness.settle();
        assertEquals(List.of("-4 0", "1 0", "2" + NO_AUTH, "3" + NO_AUTH, "4 0"), stranger.received());
    }

    @Test
    void readsNeedReadPermission() {
        stranger.send(new Request.Exists("/mine", false));
        stranger.send(new Request.GetChildren("/mine", false));
        stranger.send(new Request.GetChildren2("/mine", false));
        stranger.send(new Request.GetAllChildrenNumber("/mine"));
        stranger.send(new Request.GetAcl("/mine"));
        stranger.send(new Request.MultiRead(List.of(new Request.GetData("/mine", false))));
        stranger.send(new Request.GetAcl("/shown"));
        assertEquals(List.of("1 -102", "2 -102", "3 -102", "4 -102", "5 -102", "6 0", "7 0"), received(stranger));
    }

    @Test
    void refusedReadSetsNoWatch() {
        stranger.send(new Request.Exists("/mine", true));
        stranger.send(new Request.GetData("/mine", true));
        stranger.send(new Request.CheckWatches("/mine", 3));
        assertEquals(List.of("1 -102", "2 -102", "3 -121"), received(stranger));
    }

    @Test
    void writesNeedWritePermission() {
        create(stranger, "/mine/child", Acl.OPEN);
        stranger.send(new Request.SetData("/shown", null, -1));
        stranger.send(new Request.SetAcl("/shown", Acl.OPEN, -1));
        stranger.send(new Request.SetData("/zookeeper/config", null, -1));
        stranger.send(new Request.Multi(List.of(new Request.Check("/shown", -1))));
        stranger.send(new Request.Delete("/mine", -1));
        assertEquals(List.of("1 -102", "2 -102", "3 -102", "4 -102", "5 0", "6 0"), received(stranger));
    }

    @Test
    void superUserMayDoEverything() {
        authenticate(stranger, "super:secret");
        stranger.send(new Request.SetAcl("/mine", Acl.READ_ONLY, -1));
        stranger.send(new Request.SetData("/mine", null, -1));
        harness.settle();
        assertEquals(List.of("-4 0", "1 0", "2 0"), stranger.received());
    }

    @Test
    void accessListsHaveNoEffectWhenTheyAreNotEnforced() {
        EngineHarness open = new EngineHarness(
                new DataTree(),
                1,
                EngineHarness.options(
                        new Policy(false, Policy.Login.DEFAULT, false, false, false, false, Policy.DEFAULT.removal())));
        Client client = open.session();
        client.send(new Request.SetData("/zookeeper/config", null, -1));
        open.settle();
        assertEquals(List.of("1 0"), client.received());
    }

    @Test
    void clientWithoutTheRequiredSchemeIsRefusedAfterItsHandshake() {
        Policy.Login login = Policy.Login.DEFAULT.withRequiredSchemes(Set.of("digest"));
        EngineHarness strict = new EngineHarness(
                new DataTree(),
                1,
                EngineHarness.options(new Policy(true, login, false, false, false, false, Policy.DEFAULT.removal())));
        Client eager = strict.connect();
        eager.greet(0, 0, new byte[16], 10_000);
        eager.create("/never");
        authenticate(eager, "bob:pw");
        strict.settle();
        eager.welcome();
        assertEquals(List.of("1 -124"), eager.received());
        assertNull(strict.tree.get("/never"));

        Client known = strict.connect();
        known.greet(0, 0, new byte[16], 10_000);
        authenticate(known, "bob:pw");
        known.create("/bobs");
        strict.settle();
        known.welcome();
        assertEquals(List.of("-4 0", "1 0"), known.received());
    }

    @Test
    void identitiesAreShownWithoutTheHash() {
        bob.send(new Request.WhoAmI());
        harness.turn();
        assertEquals(List.of(new AuthId("ip", "127.0.0.1"), new AuthId("digest", "bob")), bob.identities());
    }

    @Test
    void hashesInAnAccessListAreShownOnlyToClientsThatMayChangeIt() {
        bob.send(new Request.GetAcl("/shown"));
        stranger.send(new Request.GetAcl("/shown"));
        harness.turn();
        assertEquals(List.of(Acl.READ_ONLY.get(0), new Acl(Acl.ALL, "digest", BOBS_ID)), bob.acls());
        assertEquals(List.of(Acl.READ_ONLY.get(0), new Acl(Acl.ALL, "digest", "bob:x")), stranger.acls());
    }

    @Test
    void connectionHasALimitedNumberOfIdentities() {
        for (int i = 1; i < Authentication.MOST_IDENTITIES; i++) {
            authenticate(stranger, "user" + i + ":pw");
        }
        assertEquals("", stranger.closedBecause);
        authenticate(stranger, "one-more:pw");
        harness.turn();
        assertEquals("the client's credentials were refused", stranger.closedBecause);
    }

    @Test
    void eventsAreSentOnlyToClientsThatMayReadTheZnode() {
        watch(stranger, "/mine", 1);
        watch(stranger, "/shown", 1);
        received(stranger);
        create(bob, "/mine/child", Acl.OPEN);
        bob.send(new Request.SetData("/mine", null, -1));
        bob.send(new Request.SetData("/shown", null, -1));
        harness.settle();
        assertEquals(List.of("event NODE_CREATED /mine/child", "event NODE_DATA_CHANGED /shown"), stranger.received());
    }

    @Test
    void deletionIsReportedOnlyToClientsThatMayReadTheDeletedZnode() {
        watch(stranger, "/", 1);
        received(stranger);

        bob.send(new Request.SetData("/shown", null, -1));
        bob.send(new Request.Delete("/mine", -1));
        create(bob, "/secret", Acl.CREATOR_ALL);
        bob.send(new Request.Delete("/shown", -1));

        assertEquals(List.of("event NODE_DATA_CHANGED /shown", "event NODE_DELETED /shown"), received(stranger));
    }

    @Test
    void childEventsAreSentOnlyToClientsThatMayReadTheParent() {
        watch(stranger, "/mine", 0);
        watch(stranger, "/shown", 0);
        received(stranger);
        create(bob, "/mine/child", Acl.OPEN);
        create(bob, "/shown/child", Acl.CREATOR_ALL);
        bob.send(new Request.Delete("/shown/child", -1));
        harness.settle();
        assertEquals(
                List.of("event NODE_CHILDREN_CHANGED /shown", "event NODE_CHILDREN_CHANGED /shown"),
                stranger.received());

        // Each deletion follows a change below the other parent.
        create(bob, "/shown/child", Acl.OPEN);
        assertEquals(List.of("event NODE_CHILDREN_CHANGED /shown"), received(stranger));
        bob.send(new Request.Delete("/mine/child", -1));
        assertEquals(List.of(), received(stranger));
        bob.send(new Request.Delete("/shown/child", -1));
        assertEquals(List.of("event NODE_CHILDREN_CHANGED /shown"), received(stranger));
    }

    @Test
    void oneTimeWatchSurvivesAnEventThatItsClientMayNotSee() {
        stranger.send(new Request.Exists("/later", true));
        received(stranger);
        create(bob, "/later", Acl.CREATOR_ALL);
        bob.send(new Request.SetAcl("/later", Acl.OPEN, -1));
        harness.settle();
        assertEquals(List.of(), stranger.received());
        bob.send(new Request.SetData("/later", null, -1));
        bob.send(new Request.SetData("/later", null, -1));
        harness.settle();
        assertEquals(List.of("event NODE_DATA_CHANGED /later"), stranger.received());
    }

    /** Otherwise, it would take what it knows for the present state. */
    @Test
    void clientThatMayNoLongerReadAZnodeHearsOfItOnceMore() {
        watch(stranger, "/shown", 1);
        stranger.send(new Request.GetData("/shown", true));
        stranger.send(new Request.GetChildren("/shown", true));
        received(stranger);
        bob.send(new Request.GetData("/shown", true));
        received(bob);

        bob.send(new Request.SetAcl("/shown", Acl.CREATOR_ALL, -1));
        harness.settle();
        assertEquals(
                List.of("event NODE_DATA_CHANGED /shown", "event NODE_CHILDREN_CHANGED /shown"), stranger.received());
        assertEquals(List.of("4 0"), bob.received(), "may still read it");

        bob.send(new Request.SetData("/shown", null, -1));
        bob.send(new Request.SetAcl("/shown", Acl.CREATOR_ALL, -1));
        harness.settle();
        assertEquals(List.of(), stranger.received());
    }

    @Test
    void restoredWatchReportsAMissedChangeOnlyToClientsThatMaySeeIt() {
        stranger.send(-8, new Request.SetWatches(1, List.of("/mine"), List.of("/mine"), List.of("/mine", "/shown")));
        create(bob, "/shown/child", Acl.OPEN);
        harness.settle();
        assertEquals(List.of("event NODE_CHILDREN_CHANGED /shown", "-8 0"), stranger.received());
        stranger.send(new Request.CheckWatches("/mine", 1));
        stranger.send(new Request.CheckWatches("/mine", 2));
        assertEquals(List.of("1 0", "2 0"), received(stranger));
    }

    private static void watch(Client client, String path, int mode) {
        client.send(new Request.AddWatch(path, mode));
    }

    private static void authenticate(Client client, String credentials) {
        client.send(-4, new Request.Auth(0, "digest", credentials.getBytes(StandardCharsets.UTF_8)));
    }

    private static void create(Client client, String path, List<Acl> acl) {
        client.send(new Request.Create(OpCode.CREATE, path, null, acl, 0, -1));
    }

    private String read(Client client, String path) {
        int xid = client.send(new Request.GetData(path, false));
        List<String> received = received(client);
        String last = received.get(received.size() - 1);
        return last.substring(Integer.toString(xid).length());
    }

    private List<String> received(Client client) {
        harness.settle();
        return client.received();
    }
}
