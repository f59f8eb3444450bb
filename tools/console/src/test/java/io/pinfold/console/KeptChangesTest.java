package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.pinfold.Acl;
import io.pinfold.console.KeptChanges.Gap;
import io.pinfold.console.activity.Action;
import io.pinfold.server.engine.stats.RecentChanges;
import io.pinfold.server.engine.stats.RecentChanges.Change;
import io.pinfold.server.engine.stats.RecentChanges.Changes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which changes are kept, and where they have gaps. Each change takes one millisecond. */
class KeptChangesTest {
    private final KeptChanges kept = new KeptChanges();
    private long now;

    private void take(int count, String path) {
        List<Change> changes = IntStream.range(0, count)
                .mapToObj(_ -> new Change(RecentChanges.Type.CREATED, path, Acl.OPEN, ++now, 1, now, null))
                .toList();
        List<Action> actions = changes.stream()
                .skip(Math.max(0, count - KeptChanges.MAX_CHANGES))
                .map(Action::of)
                .toList();
        kept.add(new Changes(changes, true), actions, now);
    }

    private List<Gap> gaps() {
        return kept.snapshot().entries().stream()
                .filter(Gap.class::isInstance)
                .map(Gap.class::cast)
                .toList();
    }

    @Test
    void fewerChangesThanTheMemberRecordsLeaveNoGap() {
        take(999, "/a");
        take(999, "/a");

        assertEquals(List.of(), gaps());
        assertEquals(1_000, kept.snapshot().entries().size());
        assertEquals(998, kept.snapshot().sinceMillis());
    }

    @Test
    void gapComesBeforeEveryChangeOfItsTimeAndOutlastsThem() {
        take(1_300, "/a");

        Gap gap = assertInstanceOf(Gap.class, kept.snapshot().entries().getFirst());
        assertEquals(List.of(1_000L, 1_300L), List.of(gap.fromMillis(), gap.toMillis()));
        assertEquals(300, kept.snapshot().sinceMillis());
        take(999, "/a");
        assertEquals(List.of(gap), gaps());
        take(2, "/a");
        assertEquals(List.of(), gaps());
        assertEquals(1_301, kept.snapshot().sinceMillis());
    }

    @Test
    void changesWithLongPathsBecomeOneGap() {
        take(1, "/a");
        take(3, "/" + "x".repeat(2_000));
        take(1, "/a");

        Gap gap = assertInstanceOf(Gap.class, kept.snapshot().entries().get(1));
        assertEquals(List.of(2L, 4L), List.of(gap.fromMillis(), gap.toMillis()));
        assertEquals(3, kept.snapshot().entries().size());
    }
}
