package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.TreeListener;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.Request;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An exception while a client's request is handled, which no code expects, costs that client only. */
class FailedRequestTest {
    private final EngineHarness harness = new EngineHarness(treeWithFailingZnode(), 1, EngineHarness.options());
    private final EngineHarness.Client client = harness.session();
    private final EngineHarness.Client other = harness.session();

    @BeforeEach
    void expectFailures() {
        harness.failuresExpected = true;
    }

    private static DataTree treeWithFailingZnode() {
        DataTree tree = new DataTree();
        Acl bug = mock(Acl.class);
        when(bug.scheme()).thenReturn("digest");
        when(bug.id()).thenReturn("user:hash");
        when(bug.permissions()).thenReturn(Acl.ALL);
        List<Acl> failing = List.of(bug);
        for (Txn.Create create : List.of(
                new Txn.Create("/failing", new byte[0], failing, NodeKind.PERSISTENT, 1, 0),
                new Txn.Create("/sound", new byte[0], Acl.OPEN, NodeKind.PERSISTENT, 2, 0))) {
            tree.apply(new Txn(tree.lastZxid() + 1, 0, 0, 0, create), TreeListener.NONE);
        }
        when(bug.scheme()).thenThrow(new IllegalStateException("a bug"));
        return tree;
    }

    private void assertOthersAreServed() {
        other.create("/of-another");
        other.send(new Request.GetData("/sound", true));
        harness.settle();
        assertEquals(List.of("1 0", "2 0"), other.received());
    }

    @Test
    void failedReadClosesItsConnectionOnly() {
        client.send(new Request.GetData("/failing", false));
        harness.settle();

        assertTrue(client.closedBecause.contains("a bug"), client.closedBecause);
        assertOthersAreServed();
    }

    @Test
    void failedReadAfterAWriteClosesItsConnectionOnly() {
        client.create("/second");
        client.send(new Request.GetData("/failing", false));
        harness.settle();

        assertTrue(client.closedBecause.contains("a bug"), client.closedBecause);
        assertOthersAreServed();
    }

    @Test
    void failedWriteIsRefusedAndChangesNothing() {
        client.send(new Request.Multi(
                List.of(new Request.Delete("/sound", -1), new Request.SetData("/failing", new byte[1], -1))));
        client.send(new Request.Exists("/sound", false));
        harness.settle();

        assertEquals(List.of("1 " + ErrorCode.SYSTEM_ERROR.number(), "2 0"), client.received());
        assertOthersAreServed();
    }
}
