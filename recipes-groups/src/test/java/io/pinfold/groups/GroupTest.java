package io.pinfold.groups;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.BadArgumentsException;
import io.pinfold.ClientClosedException;
import io.pinfold.client.CreateOptions;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Presence;
import io.pinfold.testing.scene.OnServers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees of groups, on both servers. */
@OnServers
class GroupTest extends RecipeScene {
    private final BlockingQueue<MembersChange<String>> changes = new LinkedBlockingQueue<>();
    private Group<String> mine;
    private Group<String> theirs;

    @BeforeEach
    void openGroups() {
        mine = open(Group.at(client, path, Codec.TEXT));
        theirs = open(Group.at(other, path, Codec.TEXT));
    }

    @Test
    void groupShowsMembersWithTheirData() throws Exception {
        Membership<String> me = mine.join("worker-1", "here");
        Membership<String> you = theirs.join("worker-2", "there");

        Members<String> view = mine.awaitSize(2, Duration.ofSeconds(20)).orElseThrow();

        assertEquals(List.of("worker-1", "worker-2"), List.copyOf(view.ids()));
        Member<String> first = view.get("worker-1").orElseThrow();
        assertEquals(Optional.of("here"), first.payload());
        assertEquals(client.session().id(), first.sessionId());
        assertTrue(first.joinedAt() < view.get("worker-2").orElseThrow().joinedAt());
        assertEquals(Presence.PRESENT, me.presence());
        assertTrue(mine.freshness().live());
        get(me.closeAsync());
        get(you.closeAsync());
        eventually(() -> mine.members().size() == 0);
    }

    @Test
    void persistentZnodesAreNoMembers() throws Exception {
        other.create(path + "/worker-0", new byte[0], CreateOptions.PERSISTENT.withParents()); // a tree copied by hand
        mine.join("worker-1", "here");

        assertEquals(
                Set.of("worker-1"),
                mine.awaitSize(1, Duration.ofSeconds(20)).orElseThrow().ids());
        assertEquals(Optional.empty(), mine.awaitSize(2, Duration.ZERO));
        assertThrows(DuplicateMemberException.class, () -> mine.join("worker-0", "here"));
    }

    /** Otherwise, a member that nobody may see would count as gone. */
    @Test
    void viewWithoutAHiddenMemberIsNotExact() throws Exception {
        other.addAuth("digest", "ada:secret".getBytes(StandardCharsets.UTF_8));
        other.create(path, new byte[0], CreateOptions.PERSISTENT.withParents());
        other.create(path + "/hidden", new byte[0], CreateOptions.EPHEMERAL.withAcl(Acl.CREATOR_ALL));

        Members<String> view = get(open(Group.at(client, path, Codec.TEXT)).ready());

        assertEquals(Set.of(), view.ids());
        assertFalse(view.exact());
    }

    @Test
    void membersAreFoundByTheirData() throws Exception {
        Group<String> group = open(Group.at(client, path, Codec.TEXT));
        group.join("a", "role=storage");
        group.join("b", "role=compute");
        group.join("c", "role=storage");
        Members<String> all = group.awaitSize(3, Duration.ofSeconds(20)).orElseThrow();

        assertEquals(
                List.of("a", "c"),
                all.where("role=storage"::equals).stream().map(Member::id).toList());
    }

    @Test
    void dataOfAMemberAreReadOnce() throws Exception {
        AtomicInteger readings = new AtomicInteger();
        Group<String> group = open(Group.at(client, path, Codec.of(Codec.TEXT::encode, bytes -> {
            readings.incrementAndGet();
            return Codec.TEXT.decode(bytes);
        })));
        Membership<String> a = group.join("a", "1");
        group.awaitSize(1, Duration.ofSeconds(20));
        group.join("b", "1");
        group.awaitSize(2, Duration.ofSeconds(20));
        get(a.update("2"));
        eventually(() -> group.members().get("a").flatMap(Member::payload).equals(Optional.of("2")));
        for (int i = 0; i < 10; i++) {
            group.members();
        }

        assertEquals(3, readings.get());
    }

    @Test
    void listenerLearnsOfNewFormerAndChangedMembers() throws Exception {
        theirs.onChange(changes::add);
        assertEquals(Set.of(), next().members().ids());

        Membership<String> me = mine.join("worker-1", "idle");
        assertEquals(List.of("worker-1"), ids(next().joined()));
        get(me.update("busy"));
        MembersChange<String> update = next();
        assertEquals(List.of("worker-1"), ids(update.updated()));
        assertEquals(Optional.of("busy"), update.updated().get(0).payload());
        assertEquals(
                "idle", update.before().get("worker-1").orElseThrow().payload().orElseThrow());
        me.close();
        assertEquals(List.of("worker-1"), ids(next().left()));
    }

    @Test
    void closedGroupAcceptsNoMembers() throws Exception {
        Group<String> group = Group.at(client, path, Codec.TEXT);
        Membership<String> me = group.join("worker-1", "here");
        group.close();

        assertThrows(ClientClosedException.class, () -> group.join("worker-2", "here"));
        assertEquals(Presence.PRESENT, me.presence());
    }

    @Test
    void usedIdIsRefused() throws Exception {
        mine.join("worker-1", "first");

        DuplicateMemberException refused =
                assertThrows(DuplicateMemberException.class, () -> theirs.join("worker-1", "second"));

        assertEquals("worker-1", refused.id());
        assertThrows(DuplicateMemberException.class, () -> theirs.join("worker-1", "second", Duration.ofMillis(100)));
        assertEquals("first", new String(other.get(path + "/worker-1").data(), StandardCharsets.UTF_8));
    }

    @Test
    void successorWaitsForTheSessionOfItsPredecessor() throws Exception {
        Membership<String> before = mine.join("worker-1", "before");
        CompletableFuture<Membership<String>> after = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return theirs.join("worker-1", "after", Duration.ofSeconds(20));
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                NEW_THREAD);

        before.close();

        assertEquals(Presence.PRESENT, get(after).presence());
        assertEquals("after", new String(other.get(path + "/worker-1").data(), StandardCharsets.UTF_8));
    }

    @Test
    void memberJoinsAgainWithItsLastDataAfterItsSessionExpired() throws Exception {
        BlockingQueue<Presence> presences = new LinkedBlockingQueue<>();
        Membership<String> me = mine.join("worker-1", "first");
        me.onPresence(presences::add);
        get(me.update("second"));
        eventually(() -> theirs.members()
                .get("worker-1")
                .flatMap(Member::payload)
                .filter("second"::equals)
                .isPresent());
        long joined = theirs.members().get("worker-1").orElseThrow().joinedAt();
        theirs.onChange(changes::add);
        next();

        endSession();

        eventually(() -> theirs.members()
                .get("worker-1")
                .filter(again -> again.joinedAt() > joined)
                .isPresent());
        assertEquals(
                Optional.of("second"),
                theirs.members().get("worker-1").orElseThrow().payload());
        assertEquals(Presence.PRESENT, presences.poll(60, TimeUnit.SECONDS));
        assertEquals(Presence.ABSENT, presences.poll(60, TimeUnit.SECONDS));
        assertEquals(Presence.PRESENT, presences.poll(60, TimeUnit.SECONDS));
        MembersChange<String> change = next();
        assertEquals(List.of("worker-1"), ids(change.left()));
        MembersChange<String> again = change.joined().isEmpty() ? next() : change;
        assertEquals(List.of("worker-1"), ids(again.joined()));
        eventually(() -> mine.freshness().live() && mine.members().size() == 1);
    }

    @Test
    void viewRemainsAndIsStaleWithoutAConnection() throws Exception {
        theirs.join("worker-2", "there");
        mine.awaitSize(1, Duration.ofSeconds(20));
        mine.onChange(changes::add);
        next();

        network.isolate();
        eventually(() -> !mine.freshness().live());
        assertEquals(1, mine.members().size());
        theirs.join("worker-3", "new");
        network.restore();

        assertEquals(List.of("worker-3"), ids(next().joined()));
        eventually(() -> mine.freshness().live());
    }

    @Test
    void joinWithALostReplyCreatesOneMember() throws Exception {
        client.awaitConnected(Duration.ofSeconds(20));
        other.create("/" + GroupTest.class.getSimpleName() + "-parent", new byte[0]);
        Group<String> group = open(Group.at(client, "/" + GroupTest.class.getSimpleName() + "-parent", Codec.TEXT));
        CompletableFuture<Void> lost = network.loseReply(CREATE2, 1);

        Membership<String> me = group.join("worker-1", "here");

        get(lost);
        assertEquals(Presence.PRESENT, me.presence());
        get(me.closeAsync());
        awaitChildren(group.path(), 0);
        other.delete(group.path());
    }

    @Test
    @Tag("slow")
    void groupSettlesWhileMembersUpdateTheirData() throws Exception {
        Membership<String> busy = mine.join("busy", "0");
        theirs.onSettled(Duration.ofSeconds(1), changes::add);
        AtomicBoolean settled = new AtomicBoolean();
        Thread updates = new Thread(() -> {
            for (int i = 1; !settled.get(); i++) {
                busy.update(String.valueOf(i)).join();
            }
        });
        updates.start();
        try {
            assertEquals(Set.of("busy"), next().members().ids());

            mine.join("new", "0");

            assertEquals(Set.of("busy", "new"), next().members().ids());
        } finally {
            settled.set(true);
            updates.join();
        }
    }

    @Test
    void awaitSizeWaitsForEnoughMembers() throws Exception {
        mine.join("worker-1", "here");

        assertEquals(Optional.empty(), theirs.awaitSize(2, Duration.ofMillis(100)));
        CompletableFuture<Void> later = CompletableFuture.runAsync(
                () -> mine.joinAsync("worker-2", "here").join(), NEW_THREAD);

        assertEquals(
                2, theirs.awaitSize(2, Duration.ofSeconds(20)).orElseThrow().size());
        get(later);
    }

    @Test
    void memberWithUnreadableDataIsShownWithoutThem() throws Exception {
        Group<Long> numbers = open(Group.at(other, path, Codec.LONG));
        mine.join("worker-1", "five");

        Members<Long> view = numbers.awaitSize(1, Duration.ofSeconds(20)).orElseThrow();

        assertEquals(Optional.empty(), view.get("worker-1").orElseThrow().payload());
    }

    @Test
    void invalidNamesAreRefused() {
        assertThrows(BadArgumentsException.class, () -> mine.join("a//b", "here"));
        assertThrows(BadArgumentsException.class, () -> Group.at(client, "no-path", Codec.TEXT));
    }

    @Test
    void closedGroupEndsAllWaits() throws Exception {
        mine.ready().get(60, TimeUnit.SECONDS);
        CompletableFuture<Optional<Members<String>>> waiting = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return mine.awaitSize(5, Duration.ofSeconds(30));
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                NEW_THREAD);
        mine.close();
        ExecutionException failed = assertThrows(ExecutionException.class, () -> get(waiting));
        assertInstanceOf(ClientClosedException.class, failed.getCause());

        Membership<String> you = theirs.join("worker-2", "there");
        other.close();
        eventually(() -> you.presence() == Presence.CLOSED);
        assertThrows(ClientClosedException.class, () -> theirs.join("worker-3", "late"));
        assertFalse(theirs.freshness().live());
    }

    private MembersChange<String> next() throws InterruptedException {
        MembersChange<String> change = changes.poll(60, TimeUnit.SECONDS);
        if (change == null) {
            throw new AssertionError("Nothing was told");
        }
        return change;
    }

    private static List<String> ids(List<Member<String>> members) {
        return members.stream().map(Member::id).toList();
    }

    @Test
    void tooLargeUpdateFailsAndThePreviousDataRemain() throws Exception {
        Membership<String> me = mine.join("worker-1", "small");
        CompletableFuture<Void> good = me.update("good");
        assertThrows(ExecutionException.class, () -> get(me.update("x".repeat(2_000_000))));
        get(good);

        CompletableFuture<Void> large = me.update("x".repeat(2_000_000));
        CompletableFuture<Void> next = me.update("better");

        assertInstanceOf(
                BadArgumentsException.class,
                assertThrows(ExecutionException.class, () -> get(large)).getCause());
        get(next);
        assertThrows(ExecutionException.class, () -> get(me.update("x".repeat(2_000_000))));
        assertEquals("better", new String(other.get(me.path()).data(), StandardCharsets.UTF_8));

        endSession();
        eventually(() -> other.exists(me.path()).isPresent());
        assertEquals("better", new String(other.get(me.path()).data(), StandardCharsets.UTF_8));
    }

    @Test
    void completionMayWaitForTheSameGroupAndMember() throws Exception {
        CompletableFuture<Integer> seen = mine.ready()
                .thenCompose(ready -> mine.joinAsync("worker-1", "a"))
                .thenCompose(me -> me.update("b").thenApply(done -> {
                    me.update("c").join();
                    return mine.ready().join().size() + awaitOne(mine);
                }));

        assertTrue(get(seen) >= 1);
    }

    private static int awaitOne(Group<String> group) {
        try {
            return group.awaitSize(1, Duration.ofSeconds(20)).orElseThrow().size();
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    @Test
    void tooLargeUpdateDuringAnOutageDoesNotPreventJoining() throws Exception {
        Membership<String> me = mine.join("worker-1", "good");
        String sign = sign();
        network.isolate();
        CompletableFuture<Void> large = me.update("x".repeat(2_000_000));

        endSession(sign);

        assertThrows(ExecutionException.class, () -> get(large));
        eventually(() -> other.exists(me.path()).isPresent());
        assertEquals("good", new String(other.get(me.path()).data(), StandardCharsets.UTF_8));
    }

    @Test
    void exceptionOfTheCodecEndsInTheFuture() throws Exception {
        Codec<String> broken = Codec.of(
                text -> {
                    if (text.equals("bad")) {
                        throw new AssertionError("on purpose");
                    }
                    return text.getBytes(StandardCharsets.UTF_8);
                },
                bytes -> {
                    throw new AssertionError("on purpose");
                });
        Group<String> group = open(Group.at(client, path, broken));

        assertThrows(ExecutionException.class, () -> get(group.joinAsync("a", "bad")));
        Membership<String> me = group.join("a", "good");
        assertThrows(ExecutionException.class, () -> get(me.update("bad")));

        assertEquals(
                Optional.empty(),
                group.awaitSize(1, Duration.ofSeconds(20))
                        .orElseThrow()
                        .all()
                        .get(0)
                        .payload());
    }
}
