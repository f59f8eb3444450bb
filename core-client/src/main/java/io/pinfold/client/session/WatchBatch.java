package io.pinfold.client.session;

import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Watches that one request sets again. Large sets are split, because a server closes connections with requests that are
 * too long. Immutable.
 *
 * @param request the request
 * @param persistent its persistent watches on single znodes, by path
 * @param recursive its persistent watches on subtrees, by path
 */
record WatchBatch(Request request, List<String> persistent, List<String> recursive) {
    private static final int MAX_BYTES_PER_CHAR = 3;
    static final int MAX_BYTES = 128 << 10;

    /**
     * {@return the batches that set the given watches}
     *
     * @param kinds the paths of each kind of watch, in the order of the lists of {@link Request.SetWatches}
     */
    static List<WatchBatch> pack(long lastZxid, List<Set<String>> kinds) {
        List<WatchBatch> batches = new ArrayList<>();
        List<List<String>> lists =
                kinds.stream().<List<String>>map(kind -> new ArrayList<>()).toList();
        long bytes = 0;
        for (int kind = 0; kind < kinds.size(); kind++) {
            for (String path : kinds.get(kind)) {
                long size = 4 + (long) path.length() * MAX_BYTES_PER_CHAR;
                if (bytes > 0 && bytes + size > MAX_BYTES) {
                    batches.add(of(lastZxid, lists));
                    lists.forEach(List::clear);
                    bytes = 0;
                }
                lists.get(kind).add(path);
                bytes += size;
            }
        }
        if (bytes > 0) {
            batches.add(of(lastZxid, lists));
        }
        return batches;
    }

    /** {@return a batch with copies of the lists} */
    private static WatchBatch of(long lastZxid, List<List<String>> lists) {
        List<String> data = lists.get(0);
        List<String> absent = lists.get(1);
        List<String> children = lists.get(2);
        List<String> persistent = List.copyOf(lists.get(3));
        List<String> recursive = List.copyOf(lists.get(4));
        // Servers before 3.6 support only the older form, which is enough for one-shot watches.
        Request request = persistent.isEmpty() && recursive.isEmpty()
                ? new Request.SetWatches(lastZxid, data, absent, children)
                : new Request.SetWatches(OpCode.SET_WATCHES2, lastZxid, data, absent, children, persistent, recursive);
        return new WatchBatch(request, persistent, recursive);
    }
}
