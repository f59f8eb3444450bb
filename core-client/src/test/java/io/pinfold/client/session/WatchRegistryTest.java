package io.pinfold.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.WatchEvent.Type;
import io.pinfold.WatcherType;
import io.pinfold.client.session.WatchRequest.Kind;
import io.pinfold.testlog.NotQuadratic;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Which watches get which events. */
class WatchRegistryTest {
    private final WatchRegistry registry = new WatchRegistry();
    private final List<String> told = new ArrayList<>();

    private void watch(Kind kind, String path, int err) {
        WatchRequest request = new WatchRequest(kind, path, (type, at, zxid) -> told.add(kind + " " + path));
        registry.expect(request);
        registry.answered(request, err, true);
    }

    @Test
    @NotQuadratic
    void eventWithAVeryLongPathIsDispatchedQuickly() {
        watch(Kind.RECURSIVE, "/", 0);
        watch(Kind.RECURSIVE, "/a/a", 0);
        watch(Kind.RECURSIVE, "/a/ab", 0);

        registry.dispatch(Type.NODE_CREATED, "/a".repeat(500_000), 1);

        assertEquals(List.of("RECURSIVE /a/a", "RECURSIVE /"), told);
    }

    /** An event at /a/b or near it, and the watches that get it. */
    record Case(Type type, String path, List<String> hear, List<String> hearAgain) {
        @Override
        public String toString() {
            return type + " " + path;
        }
    }

    static Stream<Case> cases() {
        List<String> recursive = List.of("RECURSIVE /a/b", "RECURSIVE /a", "RECURSIVE /");
        return Stream.of(
                new Case(
                        Type.NODE_DATA_CHANGED,
                        "/a/b",
                        plus(List.of("DATA /a/b", "EXISTS /a/b", "PERSISTENT /a/b"), recursive),
                        plus(List.of("PERSISTENT /a/b"), recursive)),
                new Case(
                        Type.NODE_CREATED,
                        "/a/b",
                        plus(List.of("DATA /a/b", "EXISTS /a/b", "PERSISTENT /a/b"), recursive),
                        plus(List.of("PERSISTENT /a/b"), recursive)),
                new Case(
                        Type.NODE_DELETED,
                        "/a/b",
                        plus(List.of("DATA /a/b", "EXISTS /a/b", "CHILDREN /a/b", "PERSISTENT /a/b"), recursive),
                        plus(List.of("PERSISTENT /a/b"), recursive)),
                new Case(
                        Type.NODE_CHILDREN_CHANGED,
                        "/a/b",
                        List.of("CHILDREN /a/b", "PERSISTENT /a/b"),
                        List.of("PERSISTENT /a/b")),
                new Case(Type.NODE_CREATED, "/a/b/c", recursive, recursive),
                new Case(Type.NODE_CREATED, "/ab", List.of("RECURSIVE /"), List.of("RECURSIVE /")));
    }

    private static List<String> plus(List<String> one, List<String> two) {
        List<String> both = new ArrayList<>(one);
        both.addAll(two);
        return both;
    }

    @ParameterizedTest
    @MethodSource("cases")
    void eventsReachTheWatchesTheyConcern(Case row) {
        watch(Kind.DATA, "/a/b", 0);
        watch(Kind.EXISTS, "/a/b", 0);
        watch(Kind.CHILDREN, "/a/b", 0);
        watch(Kind.PERSISTENT, "/a/b", 0);
        watch(Kind.RECURSIVE, "/a/b", 0);
        watch(Kind.RECURSIVE, "/a", 0);
        watch(Kind.RECURSIVE, "/", 0);
        watch(Kind.DATA, "/a", 0);
        watch(Kind.CHILDREN, "/a", 0);

        registry.dispatch(row.type, row.path, 1);
        assertEquals(row.hear, told);
        told.clear();
        registry.dispatch(row.type, row.path, 2);

        assertEquals(row.hearAgain, told);
    }

    @Test
    void watcherOfSeveralKindsGetsADeletionOnce() {
        WatchTarget target = (type, path, zxid) -> told.add(type + " " + path + " " + zxid);
        for (Kind kind : List.of(Kind.DATA, Kind.EXISTS, Kind.CHILDREN)) {
            registry.expect(new WatchRequest(kind, "/a", target));
            registry.answered(new WatchRequest(kind, "/a", target), 0, true);
        }

        registry.dispatch(Type.NODE_DELETED, "/a", 7);
        registry.dispatch(Type.NODE_CREATED, "/a", 8);

        assertEquals(List.of("NODE_DELETED /a 7"), told);
    }

    @Test
    void watcherOfAnAbsentZnodeGetsItsCreation() {
        watch(Kind.EXISTS, "/a", -101);

        registry.dispatch(Type.NODE_CREATED, "/a", 1);
        registry.dispatch(Type.NODE_DATA_CHANGED, "/a", 2);

        assertEquals(List.of("EXISTS /a"), told);
    }

    /** Like the client's adapters of one watcher, all of these are equal. */
    private final class Target implements WatchTarget {
        private boolean closed;

        @Override
        public void onEvent(Type type, String path, long zxid) {
            told.add(closed ? "closed" : "open");
        }

        @Override
        public void close() {
            closed = true;
        }

        @Override
        public boolean isClosed() {
            return closed;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Target;
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    private WatchRequest send(Kind kind) {
        WatchRequest request = new WatchRequest(kind, "/a", new Target());
        registry.expect(request);
        return request;
    }

    @ParameterizedTest
    @CsvSource({"DATA, 0, DATA", "EXISTS, 0, DATA", "EXISTS, -101, DATA", "CHILDREN, 0, CHILDREN"})
    void removalCoversAReadInFlightEvenIfItIsRetried(Kind kind, int err, WatcherType removed) {
        WatchRequest read = send(kind);
        assertEquals(List.of(), registry.removeOneShot("/a", new Target()));
        registry.unexpect(read);
        registry.expect(read);

        registry.answered(read, err, true);

        assertEquals(0, registry.count());
        assertEquals(List.of(new Request.RemoveWatches("/a", removed.number())), registry.removeLeftOver());
        assertEquals(List.of(), registry.removeLeftOver());
    }

    @Test
    void removalSparesALaterReadWithTheSameWatcher() {
        WatchRequest earlier = send(Kind.DATA);
        registry.removeOneShot("/a", new Target());
        WatchRequest later = send(Kind.DATA);

        registry.answered(earlier, 0, true);
        assertEquals(List.of(), registry.removeLeftOver());
        registry.answered(later, 0, true);
        registry.dispatch(Type.NODE_DELETED, "/a", 1);

        assertEquals(List.of("open"), told);
    }

    @ParameterizedTest
    @CsvSource({"PERSISTENT, false", "PERSISTENT, true", "RECURSIVE, false", "RECURSIVE, true"})
    void noRemovalIsSentBesideAPersistentWatch(Kind kind, boolean isConfirmed) {
        registry.answered(send(Kind.CHILDREN), 0, true);
        WatchRequest inFlight = send(Kind.DATA);
        WatchRequest persistent = send(kind);
        if (isConfirmed) {
            registry.answered(persistent, 0, true);
        }

        assertEquals(List.of(), registry.removeOneShot("/a", new Target()));
        registry.answered(inFlight, 0, true);
        assertEquals(List.of(), registry.removeLeftOver());
    }
}
