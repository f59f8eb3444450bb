package io.pinfold.server.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DataBudgetTest {
    private static final long LIMIT = 1 << 20;
    private static final long RESERVE = LIMIT / 16;
    private static final TxnPreparerOptions OPTIONS =
            new TxnPreparerOptions(Authorizer.OPEN, true, 1 << 24, true, false, quota -> {});

    private final DataTree tree = new DataTree();
    private final TxnPreparer preparer = new TxnPreparer(tree, 0, OPTIONS);
    private final List<Txn> inFlight = new ArrayList<>();
    private long session;

    @BeforeEach
    void createDirectories() {
        preparer.dataLimit(LIMIT);
        session = openSession();
        assertTrue(write(create("/data", 0, CreateMode.PERSISTENT)));
        assertTrue(write(create("/queue", 0, CreateMode.PERSISTENT)));
        assertTrue(write(create("/queue/item", 500, CreateMode.PERSISTENT)));
    }

    @Test
    void pendingTransactionsCountTowardsTheLimit() {
        int accepted = 0;
        while (accepted < 2000
                && prepare(create("/data/" + accepted, 1000, CreateMode.PERSISTENT))
                                .txn()
                        != null) {
            accepted++;
        }
        apply();

        assertTrue(tree.dataSize() <= LIMIT && tree.dataSize() > LIMIT - 1200, () -> tree.dataSize() + " bytes");
    }

    @Test
    void pendingZnodesPayOnceForTheAclThatTheyShare() {
        List<Acl> acl = List.of(new Acl(Acl.ALL, "sasl", "x".repeat(5_000)));
        int accepted = 0;
        while (prepare(new Request.Create(OpCode.CREATE, "/data/" + accepted, new byte[1000], acl, 0, -1))
                        .txn()
                != null) {
            accepted++;
        }
        apply();

        assertTrue(accepted > 900, accepted + " znodes");
        assertTrue(tree.dataSize() <= LIMIT && tree.dataSize() > LIMIT - 1200, () -> tree.dataSize() + " bytes");
    }

    @Test
    void repeatedAclsCountBeyondAnAllowance() {
        preparer.dataLimit(LIMIT);
        List<Acl> acl = List.of(new Acl(Acl.ALL, "sasl", "x".repeat(20_000)));
        int accepted = 0;
        while (write(new Request.Create(OpCode.CREATE, "/data/" + accepted, null, acl, 0, -1))) {
            accepted++;
        }

        assertEquals(9, accepted * 20_000.0 / LIMIT, 0.2);
        assertEquals(
                ErrorCode.NO_ROOM,
                prepare(new Request.SetAcl("/queue/item", acl, -1)).refusal());
        assertTrue(write(delete("/data/0")) && write(delete("/data/1")));
        assertTrue(write(new Request.SetAcl("/queue/item", acl, -1)), "the deleted copies still count");
    }

    @Test
    void everyKindOfGrowthIsRejectedAtTheLimit() {
        fill();
        List<Acl> longer = List.of(new Acl(Acl.ALL, "world", "anyone"), new Acl(Acl.READ, "ip", "10.0.0.1"));

        for (Request growing : List.of(
                create("/data/more", 0, CreateMode.PERSISTENT),
                create("/large", 10_000, CreateMode.EPHEMERAL),
                new Request.SetData("/queue/item", new byte[800], -1),
                new Request.SetAcl("/queue/item", longer, -1))) {
            assertEquals(new PrepareResult(null, ErrorCode.NO_ROOM, null, Limit.DATA), prepare(growing));
        }
    }

    @Test
    void writesThatDoNotGrowSucceedAboveTheLimit() {
        fill();
        preparer.dataLimit(LIMIT / 2);

        assertTrue(write(new Request.SetData("/queue/item", new byte[500], -1)));
        assertTrue(write(multi(create("/queue/next", 500, CreateMode.PERSISTENT), delete("/queue/item"))));
        assertTrue(write(delete("/data/0")));
        assertTrue(tree.sessions().contains(openSession()));
    }

    @Test
    void aRejectedTransactionNamesTheOperationFromWhichItGrowsAndChangesNothing() {
        fill();

        List<OpResult> results = prepare(multi(
                        delete("/queue/item"),
                        create("/a", 0, CreateMode.PERSISTENT),
                        create("/b", 2000, CreateMode.PERSISTENT),
                        new Request.Check("/", -1)))
                .failedMulti();

        assertNotNull(results);
        assertEquals(2, results.indexOf(new OpResult.Failed(ErrorCode.NO_ROOM)));
        assertTrue(write(delete("/queue/item")));
    }

    @ParameterizedTest
    @EnumSource(names = {"EPHEMERAL", "CONTAINER"})
    void aLockWorksAfterAFloodOfZnodesThatMayUseTheReserve(CreateMode mode) {
        fill();
        flood(i -> create("/data/flood" + i, 0, mode));

        assertTrue(tree.dataSize() > LIMIT && tree.dataSize() < LIMIT + RESERVE);
        assertTrue(lock());
    }

    @Test
    void theReserveIsBounded() {
        fill();
        flood(i -> create("/data/" + i + "/child", 0, CreateMode.CONTAINER));

        assertTrue(
                write(create("/queue/lock-", 50, CreateMode.EPHEMERAL_SEQUENTIAL)), "containers leave room for locks");
        flood(i -> {
            session = openSession();
            return create("/data/" + i + "/ephemeral", 0, CreateMode.EPHEMERAL);
        });

        assertTrue(tree.dataSize() > LIMIT + RESERVE - 1000 && tree.dataSize() <= LIMIT + RESERVE);
    }

    @Test
    void aValueThatTakesWholeRegionsOfTheHeapCountsTwice() {
        long before = tree.dataSize();

        assertFalse(write(create("/large", 530_000, CreateMode.PERSISTENT)));
        assertTrue(write(new Request.SetData("/data", new byte[510_000], -1)));
        assertEquals(before + 1_020_000, tree.dataSize());
        assertTrue(write(new Request.SetData("/data", new byte[0], -1)));
        assertEquals(before, tree.dataSize());
    }

    @Test
    void aLockWorksInDataThatWasStoredUnderAHigherLimit() {
        fill();
        preparer.dataLimit(LIMIT / 2);

        assertTrue(lock());
        assertFalse(write(create("/data/more", 0, CreateMode.PERSISTENT)));
    }

    @Test
    void aLimitThatRisesGrantsNoFurtherReserve() {
        fill();
        preparer.dataLimit(LIMIT / 2);
        for (int step = 0; step < 1_000; step++) {
            preparer.dataLimit(LIMIT / 2 + step);
            write(create("/queue/" + step, 1_000, CreateMode.EPHEMERAL));
        }

        assertTrue(tree.dataSize() <= LIMIT + RESERVE, tree.dataSize() + " bytes");
    }

    @Test
    void theHolderOfALeaseMayUpdatePersistentZnodesButNotAddAny() {
        fill();
        assertTrue(write(create("/queue/claim", 0, CreateMode.EPHEMERAL)));
        Request held = new Request.Check("/queue/claim", -1);

        assertTrue(write(multi(held, new Request.SetData("/queue/item", new byte[1500], -1))));
        assertFalse(write(multi(held, create("/queue/more", 0, CreateMode.PERSISTENT))));
    }

    @Test
    void checkedLeasesAreReplacedOnlyWhileThatLeavesRoomForLocks() {
        fill();
        int replaced = 0;
        while (write(create("/queue/claim", 100, CreateMode.EPHEMERAL)) && write(replacement(replaced * 100 + 100))) {
            replaced++;
        }

        assertEquals(LIMIT + RESERVE * 5 / 8.0, (double) tree.dataSize(), 500);
        List<OpResult> results = prepare(replacement(replaced * 100 + 100)).failedMulti();
        assertNotNull(results);
        assertEquals(1, results.indexOf(new OpResult.Failed(ErrorCode.NO_ROOM)));
        assertTrue(lock());
    }

    @Test
    void otherTransactionsThatFreeRoomSucceedWhenTheReserveIsUsedUp() {
        for (String lease : List.of("/a", "/b", "/c")) {
            assertTrue(write(create(lease, 500, CreateMode.EPHEMERAL)));
        }
        fill();
        flood(i -> {
            session = openSession();
            return create("/data/" + i + "/ephemeral", 0, CreateMode.EPHEMERAL);
        });
        Function<String, Request> check = path -> new Request.Check(path, -1);
        Function<String, Request> result = path -> create(path, 0, CreateMode.PERSISTENT);
        Request item = check.apply("/queue/item");

        assertFalse(write(multi(check.apply("/a"), check.apply("/a"), delete("/a"), result.apply("/1"))));
        assertTrue(write(multi(check.apply("/b"), check.apply("/b"), delete("/a"), result.apply("/1"))));
        assertTrue(write(multi(check.apply("/b"), delete("/b"), result.apply("/2"))));
        assertTrue(write(multi(check.apply("/c"), item, delete("/c"), result.apply("/3"))));
        assertTrue(write(multi(item, item, delete("/queue/item"), result.apply("/4"))));
    }

    /** {@return a transaction that deletes the claim, and adds fewer bytes to the item than that frees} */
    private static Request replacement(int addedBytes) {
        return multi(
                delete("/queue/item"),
                new Request.Check("/queue/claim", -1),
                new Request.Check("/queue/claim", -1),
                delete("/queue/claim"),
                create("/queue/item", 500 + addedBytes, CreateMode.PERSISTENT));
    }

    @Test
    void otherRejectionsNameTheirLimit() {
        TxnPreparer strict = new TxnPreparer(
                tree, tree.lastZxid(), new TxnPreparerOptions(Authorizer.OPEN, true, 400, true, false, quota -> {}));
        Function<Request, Limit> limitOf = request ->
                strict.prepare(request, TreeRun.anonymous(session), 1, 0).limit();

        assertEquals(Limit.TRANSACTION_SIZE, limitOf.apply(create("/a", 400, CreateMode.PERSISTENT)));
        assertEquals(
                Limit.TRANSACTION_SIZE,
                limitOf.apply(
                        multi(create("/a", 200, CreateMode.PERSISTENT), create("/b", 200, CreateMode.PERSISTENT))));
        assertNull(limitOf.apply(create("/" + "a".repeat(200), 0, CreateMode.EPHEMERAL)));
        assertEquals(Limit.EPHEMERALS, limitOf.apply(create("/" + "b".repeat(200), 0, CreateMode.EPHEMERAL)));
        assertNull(limitOf.apply(delete("/missing")));
        strict.diskSpaceLow(true);
        assertEquals(Limit.DISK, limitOf.apply(create("/a", 0, CreateMode.PERSISTENT)));
    }

    @Test
    void theLeaderPredictsTheSizeOfTheTreeExactly() {
        RandomRequests requests = new RandomRequests(new Random(1));
        PendingTree pending = new PendingTree(tree);
        WriteRules rules = new WriteRules(pending, OPTIONS);
        int accepted = 0;
        for (int i = 0; i < 5000; i++) {
            Request request = requests.next();
            pending.begin();
            Txn.Body body =
                    request instanceof Request.Multi ? null : rules.prepare(request, null, TreeRun.anonymous(session));
            if (body != null && i % 3 == 0) {
                pending.rollback(); // as if it were beyond a limit
            } else if (body != null) {
                long predicted = pending.dataSize();
                long zxid = tree.lastZxid() + 1;
                pending.commit(zxid);
                tree.apply(new Txn(zxid, 0, session, 0, body), TreeListener.NONE);
                pending.applied(zxid);
                assertEquals(predicted, tree.dataSize(), request::toString);
                accepted++;
            }
        }
        assertTrue(accepted > 200, accepted + " accepted");
    }

    private boolean lock() {
        return write(create("/lock", 0, CreateMode.CONTAINER))
                && write(create("/lock/lock-", 50, CreateMode.EPHEMERAL_SEQUENTIAL));
    }

    private void fill() {
        flood(i -> create("/data/" + i, 1000, CreateMode.PERSISTENT));
        flood(i -> create("/data/empty" + i, 0, CreateMode.PERSISTENT));
    }

    private void flood(IntFunction<Request> requests) {
        for (int i = 0; write(requests.apply(i)); i++) {
            assertTrue(i < 2000, "nothing is rejected");
        }
    }

    private static Request create(String path, int bytes, CreateMode mode) {
        OpCode op = mode == CreateMode.CONTAINER ? OpCode.CREATE_CONTAINER : OpCode.CREATE;
        return new Request.Create(op, path, new byte[bytes], Acl.OPEN, mode.flag(), -1);
    }

    private static Request delete(String path) {
        return new Request.Delete(path, -1);
    }

    private static Request multi(Request... ops) {
        return new Request.Multi(List.of(ops));
    }

    private long openSession() {
        Txn txn = preparer.prepareCreateSession(5000, 1, 1, 0).txn();
        assertNotNull(txn);
        inFlight.add(txn);
        apply();
        return txn.sessionId();
    }

    private PrepareResult prepare(Request request) {
        PrepareResult result = preparer.prepare(request, TreeRun.anonymous(session), 1, 0);
        if (result.txn() != null) {
            inFlight.add(result.txn());
        }
        return result;
    }

    /** {@return whether a request was applied; it may fail only at the data limit} */
    private boolean write(Request request) {
        PrepareResult result = prepare(request);
        apply();
        assertEquals(result.txn() == null ? Limit.DATA : null, result.limit(), result::toString);
        return result.txn() != null;
    }

    private void apply() {
        for (Txn txn : inFlight) {
            tree.apply(txn, TreeListener.NONE);
            preparer.applied(txn.zxid());
        }
        inFlight.clear();
    }
}
