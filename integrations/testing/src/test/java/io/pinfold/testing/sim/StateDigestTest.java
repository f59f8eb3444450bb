package io.pinfold.testing.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Acl;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.TreeListener;
import io.pinfold.server.tree.Txn;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateDigestTest {
    private static final Txn.Body A = create("/a", NodeKind.PERSISTENT);
    private static final Txn.Body B = create("/b", NodeKind.PERSISTENT);

    @Test
    void equalStatesHaveEqualDigests() {
        assertEquals(digest(A, B), digest(A, B));
    }

    @Test
    void differentStatesHaveDifferentDigests() {
        List<Long> digests = List.of(
                digest(A, B),
                digest(B, A),
                digest(A, create("/c", NodeKind.PERSISTENT)),
                digest(A, create("/b", NodeKind.CONTAINER)),
                digest(A, B, new Txn.SetData("/b", new byte[] {1}, 0)),
                digest(A, B, new Txn.SetAcl("/b", Acl.READ_ONLY, 0)),
                digest(new Txn.CreateSession(1000)),
                digest(new Txn.CreateSession(2000)));

        assertEquals(digests, digests.stream().distinct().toList());
    }

    private static Txn.Body create(String path, NodeKind kind) {
        return new Txn.Create(path, new byte[0], Acl.OPEN, kind, 1);
    }

    private static long digest(Txn.Body... changes) {
        DataTree tree = new DataTree();
        Txn.Body body = changes.length == 1 ? changes[0] : new Txn.Multi(List.of(changes));
        tree.apply(new Txn(1, 0, 7, 1, body), TreeListener.NONE);
        return StateDigest.of(tree);
    }
}
