package io.pinfold.console.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.net.FourLetterClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AlarmTrackerTest {
    private final AlarmTracker tracker = new AlarmTracker(Duration.ofMinutes(1));

    private Health at(long second, AlarmKind... kinds) {
        List<Alarm> conditions = List.of(kinds).stream()
                .map(kind -> Alarm.of(kind, "member 3", Instant.ofEpochSecond(second), "cause", "step"))
                .toList();
        return tracker.update(conditions, List.of(), Duration.ofSeconds(second).toNanos());
    }

    @Test
    void aConditionIsPendingUntilItHasLastedAndKeepsItsFirstTime() {
        at(10, AlarmKind.MEMBER_DOWN);
        Health early = at(69, AlarmKind.MEMBER_DOWN);
        Health late = at(70, AlarmKind.MEMBER_DOWN);

        assertEquals(List.of(), early.alarms());
        assertEquals(late.alarms(), early.pending());
        assertEquals(Instant.ofEpochSecond(10), late.alarms().get(0).since());
    }

    @Test
    void cyclesThatComeAndGoAreNoDeadlock() {
        at(0, AlarmKind.DEADLOCK);

        assertEquals(List.of(), at(100, AlarmKind.DEADLOCK).alarms());
    }

    @Test
    void aRollingRestartRaisesNothing() {
        for (long start = 0; start < 600; start += 200) {
            assertEquals(
                    List.of(),
                    at(start, AlarmKind.NO_QUORUM, AlarmKind.MEMBER_DOWN).alarms());
            assertEquals(
                    List.of(),
                    at(start + 10, AlarmKind.NO_QUORUM, AlarmKind.MEMBER_DOWN).alarms());
            assertEquals(List.of(), at(start + 50, AlarmKind.MEMBER_DOWN).alarms());
            assertEquals(List.of(), at(start + 55, AlarmKind.MEMBER_BEHIND).alarms());
            assertEquals(List.of(), at(start + 100).alarms());
        }
    }

    @Test
    void theClockThatDiffersFromTheOthersIsOffAlsoIfItIsTheOwnOne() {
        MemberChecks checks = new MemberChecks(1, Instant.EPOCH);

        checks.checkClocks(Map.of(2, 30_000L, 3, 30_100L), 1);

        assertEquals(
                List.of("clock-off member 1"),
                checks.conditions.stream().map(Alarm::key).toList());
    }

    @Test
    void aMemberWhoseChecksHaveStoppedIsUncheckedForTheOthers() throws Exception {
        String stopped = "Member 3 has finished no check for 30 seconds.";
        String lines = new MemberReport(
                        at(0).outdated(stopped), new AlarmedPaths(Map.of(), false, 0), Map.of(), 5, 6, Map.of())
                .toLines();

        PeerReports peers = new PeerReports().askAgain(List.of(3), member -> CompletableFuture.completedFuture(lines));

        assertEquals(List.of(stopped), Health.merge(peers.health(3)).unchecked());
    }

    @Test
    void unusableAddressIsTakenOnlyFromTheLeaderSoThatFollowersDoNotKeepItAlive() throws Exception {
        Health health = at(0, AlarmKind.ADDRESS_UNUSABLE);
        String lines =
                new MemberReport(health, new AlarmedPaths(Map.of(), false, 0), Map.of(), 5, 6, Map.of()).toLines();

        PeerReports peers = new PeerReports().askAgain(List.of(2), member -> CompletableFuture.completedFuture(lines));

        assertEquals(1, Health.merge(peers.health(2)).pending().size());
        assertEquals(List.of(), Health.merge(peers.health(1)).pending());
    }

    @Test
    void aReportThatWasCutOffIsNoReport() {
        Health health = at(0, AlarmKind.DISK_NEARLY_FULL, AlarmKind.MEMBER_DOWN);
        MemberReport report = new MemberReport(
                health,
                new AlarmedPaths(Map.of(AlarmKind.LONG_WAIT, Set.of("1f", "2e")), true, 9),
                Map.of(7L, 8L),
                5,
                6,
                Map.of("heapUsed", "4"));
        String lines = report.toLines();

        assertEquals(Optional.of(report), MemberReport.parse(FourLetterClient.facts(lines)));
        assertEquals(
                Optional.empty(),
                MemberReport.parse(FourLetterClient.facts(lines.substring(0, lines.indexOf("Clock")))));
    }
}
