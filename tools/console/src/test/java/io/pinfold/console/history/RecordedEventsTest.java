package io.pinfold.console.history;

import static io.pinfold.server.consensus.ReplicaStatus.Succession.ELECTION;
import static io.pinfold.server.consensus.ReplicaStatus.Succession.HAND_OVER;
import static io.pinfold.server.consensus.ReplicaStatus.Succession.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.console.history.Event.Lane;
import io.pinfold.console.monitor.Alarm;
import io.pinfold.console.monitor.AlarmKind;
import io.pinfold.console.monitor.Health;
import io.pinfold.console.monitor.RecipeTotals;
import io.pinfold.console.monitor.Visibility;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ReplicaStatus.Succession;
import io.pinfold.server.engine.stats.Histogram;
import io.pinfold.server.engine.stats.LeaderPeriod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sentences that the history has for what a member saw. A new {@link LeaderEvents} or {@link MemberEvents} is a restart. */
@Tag("slow")
class RecordedEventsTest {
    private final History history = new History(null, Runnable::run);

    private static LeaderPeriod leader(long millis, int member, long epoch, Succession succession) {
        return new LeaderPeriod(TimeUnit.MILLISECONDS.toNanos(millis), member, epoch, "", succession);
    }

    private static LeaderPeriod gap(long millis) {
        return new LeaderPeriod(TimeUnit.MILLISECONDS.toNanos(millis), 0, 0, "it was silent", UNKNOWN);
    }

    private void run(long untilMillis, LeaderPeriod... periods) {
        LeaderEvents events = new LeaderEvents(history);
        for (int twice = 0; twice < 2; twice++) {
            events.update(List.of(periods), TimeUnit.MILLISECONDS.toNanos(untilMillis), untilMillis);
        }
    }

    private List<String> sentences(Lane lane) {
        List<String> sentences = new ArrayList<>();
        history.events(lane).forEach(event -> sentences.add(event.sentence()));
        Collections.reverse(sentences);
        return sentences;
    }

    @Test
    void alarmsAreRecordedWithoutPathsAndNotClearedByAMemberThatHasNotChecked() {
        RecipeTotals totals = new RecipeTotals(0, 0, 0, 0, 0, 0, 0, 0);
        Alarm deadlock =
                new Alarm(AlarmKind.DEADLOCK, "/secret", Instant.EPOCH, "A.", "B.", Set.of(), Visibility.PUBLIC);
        Health degraded = new Health(List.of(deadlock), List.of(), List.of(), totals);
        new AlarmEvents(history).update(degraded, 1, new Point());

        AlarmEvents restarted = new AlarmEvents(history);
        Point unknown = new Point();
        restarted.update(Health.unknown("It has just started."), 2, unknown);
        restarted.update(degraded, 3, new Point());
        restarted.update(new Health(List.of(), List.of(), List.of(), totals), 4, new Point());

        assertEquals(List.of("Alarm raised: deadlock", "Alarm cleared: deadlock"), sentences(Lane.ALARMS));
        assertTrue(unknown.get(Measure.ALARMS).isEmpty());
    }

    @Test
    void eachLeaderHasItsCause() {
        run(
                20_000,
                gap(0),
                leader(100, 1, 1, ELECTION),
                gap(1_000),
                leader(1_004, 2, 2, HAND_OVER),
                gap(2_000),
                leader(3_500, 3, 3, ELECTION),
                gap(4_000),
                leader(4_200, 3, 3, ELECTION),
                gap(5_000),
                leader(6_000, 1, 5, UNKNOWN),
                gap(7_000));

        assertEquals(
                List.of(
                        "Member 1 leads, elected after this member started",
                        "Member 2 leads after a planned hand-over; 4 ms without a leader",
                        "Member 3 leads after a failure: it was silent; 1,500 ms without a leader",
                        "Member 3 still leads, and this member follows it again; 200 ms without a leader",
                        "Member 1 leads; whether that was planned is unknown: this member was not asked to vote",
                        "This member has no leader: it was silent"),
                sentences(Lane.LEADER));
    }

    @Test
    void restartShowsALeaderOnlyIfItIsANewOne() {
        run(1_000, leader(100, 1, 1, ELECTION));
        run(1_000, leader(100, 1, 1, UNKNOWN));
        run(1_000, leader(100, 2, 2, UNKNOWN));

        assertEquals(
                List.of(
                        "Member 1 leads, elected after this member started",
                        "Member 2 leads; whether that was planned is unknown: it was elected before this member joined"),
                sentences(Lane.LEADER));
    }

    @Test
    void restartedFollowerThatReplacesItsLinkToTheLeaderShowsNothing() {
        run(1_000, leader(100, 1, 1, ELECTION));
        run(
                70_000,
                leader(100, 1, 1, UNKNOWN),
                gap(120),
                leader(133, 1, 1, UNKNOWN),
                gap(60_000),
                leader(60_500, 1, 1, UNKNOWN));

        assertEquals(
                List.of(
                        "Member 1 leads, elected after this member started",
                        "Member 1 still leads, and this member follows it again; 500 ms without a leader"),
                sentences(Lane.LEADER));
        assertEquals(
                "it led throughout, but this member had no contact with it",
                history.events(Lane.LEADER).getFirst().detail());
    }

    @Test
    void startWithOtherSettingsNamesThemWithoutTheirValues() {
        new MemberEvents(history, 1).started(0, "1.0", "tickTime=2000\nold=1\n");
        new MemberEvents(history, 1).started(0, "1.0", "old=1\ntickTime=2000\n");
        new MemberEvents(history, 1).started(0, "1.1", "tickTime=3000\nnew=a=b\n");

        assertEquals(
                List.of(
                        "Member 1 started with a different configuration: version 1.1 instead of 1.0, new added, old removed,"
                                + " tickTime changed"),
                sentences(Lane.CONFIGURATION));
    }

    private static Reading reading(List<Integer> linked, int... members) {
        List<ClusterMember> all = Arrays.stream(members)
                .mapToObj(id -> new ClusterMember(id, 0, false, "host-" + id, 1, 2, ""))
                .toList();
        return new Reading(0, 0, true, false, 1, List.of(), all, linked, 0, 0, 0, 0, new Histogram(1));
    }

    @Test
    void membersThatComeAndGoAreRecordedButNotThoseThatAreStillConnecting() {
        MemberEvents events = new MemberEvents(history, 1);
        events.update(reading(List.of(2), 1, 2, 3), true);
        events.update(reading(List.of(2, 3), 1, 2, 3), true);
        events.update(reading(List.of(3), 1, 2, 3), true);
        events.update(reading(List.of(3), 1, 2, 3), false);
        events.update(reading(List.of(2, 3), 1, 2, 3), false);
        new MemberEvents(history, 1).update(reading(List.of(2, 4), 1, 2, 4), false);

        assertEquals(List.of("Member 2 cannot be reached", "Member 2 can be reached again"), sentences(Lane.MEMBERS));
        assertEquals(List.of("The members changed: member 3 removed, member 4 added"), sentences(Lane.CONFIGURATION));
    }
}
