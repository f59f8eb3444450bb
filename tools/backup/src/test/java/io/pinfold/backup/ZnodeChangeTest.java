package io.pinfold.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.tree.Txn;
import org.junit.jupiter.api.Test;

class ZnodeChangeTest {
    private static final int G1_REGION_BYTES = 1 << 20;

    @Test
    void valueAboveHalfOfARegionCountsAsAWholeRegion() {
        assertTrue(heapBytesWithValue(G1_REGION_BYTES / 2 + 1) >= G1_REGION_BYTES);
    }

    @Test
    void smallValueCountsOnce() {
        assertTrue(heapBytesWithValue(10_000) < 11_000);
    }

    private static long heapBytesWithValue(int length) {
        Txn.SetData set = new Txn.SetData("/a", new byte[length], 1);
        ZnodeChange change = new ZnodeChange();
        change.set(set, new Txn(1, 0, 0, 0, set));
        return change.heapBytes(set.path());
    }
}
