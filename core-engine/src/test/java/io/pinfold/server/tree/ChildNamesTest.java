package io.pinfold.server.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Acl;
import io.pinfold.wire.JuteWriter;
import org.junit.jupiter.api.Test;

class ChildNamesTest {
    @Test
    void announcedSizeIsThatOfTheWrittenNames() {
        Znode parent = znode("/");
        for (int children = 0; children <= 5; children++) {
            JuteWriter out = new JuteWriter();
            parent.writeChildNames(out);

            assertEquals(out.size() - Integer.BYTES, parent.nameBytes(), children + " children");

            parent.append(znode("/" + "é".repeat(1 << children)));
        }
    }

    private static Znode znode(String path) {
        return new Znode(path, new byte[3], Acl.OPEN, NodeKind.PERSISTENT, 0, 0, 0);
    }
}
