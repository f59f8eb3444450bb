package io.pinfold.server.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Acl;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ZooKeeperCopyTest {
    private static final int CREATE_TYPE = 1;
    private static final int DIGEST_VERSION = 2;
    private static final long TIME = 1_000;

    private final ZooKeeperTree leader = ZooKeeperTree.fresh();
    private final ZooKeeperCopy copy = ZooKeeperCopy.fresh();

    /** {@return a change as a leader sends it, with the digest of its tree} */
    private byte[] create(long zxid, String path, long digestError) throws IOException {
        leader.apply(new Txn(zxid, TIME, 7, 0, new Txn.Create(path, new byte[0], Acl.OPEN, NodeKind.PERSISTENT, 1)));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(7);
        out.writeInt(0);
        out.writeLong(zxid);
        out.writeLong(TIME);
        out.writeInt(CREATE_TYPE);
        writeText(path, out);
        out.writeInt(0);
        writeAcl(Acl.OPEN, out);
        out.writeBoolean(false);
        out.writeInt(1);
        out.writeInt(DIGEST_VERSION);
        out.writeLong(leader.digest() + digestError);
        return bytes.toByteArray();
    }

    private static void writeAcl(List<Acl> list, DataOutputStream out) throws IOException {
        out.writeInt(list.size());
        for (Acl acl : list) {
            out.writeInt(acl.permissions());
            writeText(acl.scheme(), out);
            writeText(acl.id(), out);
        }
    }

    private static void writeText(String text, DataOutputStream out) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    @Test
    void firstChangeAfterWhichTheLeaderHasAnotherDigestIsRemembered() throws IOException {
        copy.apply(create(1, "/a", 0));
        copy.apply(create(2, "/b", 1));
        copy.apply(create(3, "/c", 1));

        assertEquals(1, copy.identical());
        assertEquals(2, copy.firstDifferentZxid());
    }

    @Test
    void wrongDigestBeforeARightOneDoesNotCount() throws IOException {
        copy.apply(create(1, "/a", 0));
        copy.apply(create(2, "/b", 1));
        copy.apply(create(3, "/c", 0));
        copy.apply(create(4, "/d", 1));

        assertEquals(2, copy.identical());
        assertEquals(0, copy.firstDifferentZxid());
    }

    @Test
    void changeThatTheSnapshotHasAlreadyIsAppliedOnce() throws IOException {
        byte[] change = create(1, "/a", 0);
        copy.apply(change);
        copy.apply(change);

        assertEquals(1, copy.identical());
        assertEquals(1, copy.zxid());
    }

    @Test
    void copiesAreComparedWithTheirAccessControlLists() throws IOException {
        copy.apply(create(1, "/a", 0));
        ZooKeeperCopy other = ZooKeeperCopy.fresh();
        other.apply(create(1, "/a", 0));
        assertEquals("", copy.difference(other));

        other.apply(setAcl(2, "/a"));
        assertEquals("/a has a different access control list", copy.difference(other));
    }

    private static byte[] setAcl(long zxid, String path) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(7);
        out.writeInt(0);
        out.writeLong(zxid);
        out.writeLong(TIME);
        out.writeInt(7);
        writeText(path, out);
        writeAcl(Acl.READ_ONLY, out);
        out.writeInt(1);
        return bytes.toByteArray();
    }
}
