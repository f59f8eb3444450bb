package io.pinfold.server.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.pinfold.Acl;
import io.pinfold.testlog.NotQuadratic;
import org.junit.jupiter.api.Test;

class ChildAfterTest {
    private final Znode parent = new Znode("/", null, Acl.OPEN, NodeKind.PERSISTENT, 0, 0, 0);

    private Znode child(long czxid, int ordinal) {
        Znode child = new Znode("/" + czxid + ordinal, null, Acl.OPEN, NodeKind.PERSISTENT, czxid, 0, ordinal);
        parent.append(child);
        return child;
    }

    @Test
    void aReaderGoesOnBehindAChildThatWasDeleted() {
        Znode first = child(1, 0);
        Znode second = child(1, 1);
        Znode third = child(1, 2);
        Znode last = child(2, 0);
        assertSame(first, parent.childAfter(null));
        assertSame(second, parent.childAfter(first));

        parent.remove(second);
        parent.remove(last);

        assertSame(third, parent.childAfter(second));
        assertNull(parent.childAfter(third));
        assertNull(parent.childAfter(last));
    }

    @Test
    void aReaderFindsAChildThatWasCreatedAfterAllOthersWereDeleted() {
        Znode first = child(1, 0);
        Znode second = child(2, 0);
        parent.remove(second);
        parent.remove(first);

        assertSame(child(3, 0), parent.childAfter(second));
    }

    /** A search from the oldest child would take ten billion steps. */
    @Test
    @NotQuadratic
    void deletingEachChildThatIsReadTakesLinearTime() {
        for (int i = 0; i < 200_000; i++) {
            child(1, i);
        }
        int read = 0;
        for (Znode child = parent.childAfter(null); child != null; child = parent.childAfter(child)) {
            if (read++ >= 100_000) {
                parent.remove(child);
            }
        }
        assertEquals(200_000, read);
    }
}
