package io.pinfold.server.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Acl;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutgoingCopyTest {
    private static final long SESSION = 7;
    private static final List<Txn.Body> ALL_KINDS = List.of(
            new Txn.CreateSession(30_000),
            create("/a", NodeKind.PERSISTENT, 1, 0),
            create("/e", NodeKind.EPHEMERAL, 2, 0),
            create("/c", NodeKind.CONTAINER, 3, 0),
            create("/t", NodeKind.TTL, 4, 60_000),
            new Txn.SetData("/a", null, 1),
            new Txn.SetAcl("/a", Acl.READ_ONLY, 1),
            new Txn.Delete("/c"),
            new Txn.Multi(List.of(
                    new Txn.Check("/a"),
                    create("/a/b", NodeKind.EPHEMERAL, 1, 0),
                    new Txn.SetData("/", new byte[2], 1))),
            new Txn.CloseSession(List.of("/e", "/a/b")));

    private static Txn.Body create(String path, NodeKind kind, long parentCreated, long ttlMillis) {
        return new Txn.Create(path, new byte[] {1}, Acl.OPEN, kind, parentCreated, ttlMillis);
    }

    /** A copy that follows compares itself after each change. */
    @Test
    void observerHasTheSameDigestAfterEachKindOfChange() throws IOException {
        OutgoingCopy ours = new OutgoingCopy(new DataTree());
        ZooKeeperCopy observer = ZooKeeperCopy.fresh();
        for (Txn.Body change : ALL_KINDS) {
            observer.apply(ours.apply(new Txn(ours.zxid() + 1, 1_000, SESSION, 5, change)));
        }
        observer.apply(ours.skip(ours.zxid() + 1, 2_000));

        assertEquals(ours.zxid(), observer.zxid());
        assertEquals(ALL_KINDS.size() + 1, observer.identical());

        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        ours.write(new DataOutputStream(snapshot));
        ZooKeeperCopy late =
                ZooKeeperCopy.read(new DataInputStream(new ByteArrayInputStream(snapshot.toByteArray())), ours.zxid());
        assertEquals("", late.difference(observer));
    }
}
