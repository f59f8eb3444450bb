package io.pinfold.server.engine;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Lets only so many writes be on their way to the disks that a calm user does not wait long. The others wait here, and the users who
 * write take turns, whichever members they are connected to. The writes of one connection stay in order. Confined to the node loop.
 */
final class WriteScheduler {
    /** The transactions that may be proposed and not applied, in bytes. */
    private static final long MOST_UNDER_WAY = 8 * 1024 * 1024;
    /** What a transaction counts at least. */
    private static final int LEAST = 4 * 1024;

    private final FairQueue<Write> waiting = new FairQueue<>();
    private final HashMap<Source, Writer> writers = new HashMap<>();
    /** Proposed transactions that are not applied yet. */
    private final ArrayDeque<Decision> underWay = new ArrayDeque<>();

    private long bytesUnderWay;

    /** A connection of a member. */
    private record Source(int member, long connection) {
        private static Source of(ForwardedRequest request) {
            return new Source(request.member(), request.connection());
        }
    }

    /** A connection with waiting writes. They keep their place together, or else they would change their order. */
    private static final class Writer {
        private final List<Object> owners;
        private int writes;

        private Writer(ForwardedRequest first) {
            int top =
                    first.request() == null ? 0 : UserLoad.topOf(first.request().path());
            this.owners = List.of(UserLoad.userOf(first.identities()), top, this);
        }
    }

    /** A write that waits. No record, because the queue needs its identity. */
    private static final class Write {
        private final Writer writer;
        private final ForwardedRequest request;

        private Write(Writer writer, ForwardedRequest request) {
            this.writer = writer;
            this.request = request;
        }
    }

    /** {@return whether a write may be decided now; if not, the caller adds it with {@link #enqueue}} */
    boolean admits() {
        return waiting.isEmpty() && bytesUnderWay < MOST_UNDER_WAY;
    }

    /** A write was decided. {@return what it counts} */
    long decided(@Nullable Decision decision) {
        if (decision == null || !decision.logged()) {
            return LEAST;
        }
        long bytes = LEAST + decision.bytes();
        underWay.add(decision);
        bytesUnderWay += bytes;
        return bytes;
    }

    void enqueue(ForwardedRequest request) {
        Writer writer = writers.computeIfAbsent(Source.of(request), source -> new Writer(request));
        writer.writes++;
        waiting.add(writer.owners, new Write(writer, request));
    }

    /** Forgets the writes of a member. */
    void forget(int member) {
        writers.keySet().removeIf(source -> source.member() == member);
        waiting.removeIf(write -> write.request.member() == member);
    }

    /** {@return whether waiting writes can be decided in another turn, before anything else is applied} */
    boolean hasMore() {
        return !waiting.isEmpty() && bytesUnderWay < MOST_UNDER_WAY;
    }

    /** Ends a turn: decides as many waiting writes as may be under way. */
    void next(long appliedZxid, ToLongFunction<ForwardedRequest> decide) {
        for (Decision first = underWay.peek(); first != null && first.zxid() <= appliedZxid; first = underWay.peek()) {
            bytesUnderWay -= LEAST + underWay.remove().bytes();
        }
        waiting.serve(MOST_UNDER_WAY - bytesUnderWay, write -> {
            if (--write.writer.writes == 0) {
                writers.remove(Source.of(write.request));
            }
            return decide.applyAsLong(write.request);
        });
    }
}
