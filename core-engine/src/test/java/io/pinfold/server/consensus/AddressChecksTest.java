package io.pinfold.server.consensus;

import static io.pinfold.server.consensus.Bounds.restart;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pinfold.server.consensus.ProbeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All files get new hosts, member 1 leads, and each test says what the probes find. */
class AddressChecksTest {
    private static final ProbeResult NEW = ProbeResult.SUCCESS;
    private static final ProbeResult OLD = new ProbeResult(Outcome.ONLY_OLD_WORKS, "new:2888: refused");
    private static final ProbeResult NEITHER = new ProbeResult(Outcome.NEITHER_WORKS, "new:2888: timed out");

    private final Script script = new Script();
    private final List<Runnable> delayed = new ArrayList<>();
    private BiFunction<Integer, Integer, ProbeResult> network = (voter, member) -> OLD;
    private String members = "voters 1 2 3";
    private Set<Integer> withoutProbes = Set.of();
    private int slowVoter;
    private boolean usesWildcards;
    private int probes;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wrongHostsAreReportedAndStoredOnceTheyWork(boolean wildcards) {
        usesWildcards = wildcards;
        rename("1 2 3");
        play("run 4000");

        assertMoved();
        assertEquals(1, script.cluster.leader().id);
        assertEquals(Set.of(1, 2, 3), unusable().keySet());

        network = (voter, member) -> NEW;
        play("run 4000");
        assertMoved(1, 2, 3);
        assertEquals(Map.of(), unusable());
    }

    @Test
    void newPeerPortIsStoredOnlyOnceItWorks() {
        play(Bounds.following(members));
        IntSupplier storedPort =
                () -> script.cluster.oracle.agreed().members().get(2).peerPort();
        int oldPort = storedPort.getAsInt();
        play(restart("1 2 3", members + " new-port 3"));
        link();
        play("run 4000");
        assertEquals(oldPort, storedPort.getAsInt(), "a port that does not work was stored");
        assertEquals(Set.of(3), unusable().keySet());

        network = (voter, member) -> NEW;
        play("run 4000");
        assertEquals(oldPort + 1, storedPort.getAsInt());
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 3"})
    void nameThatOnlyTheLeaderResolvesIsNotStored(int renamed, int objector) {
        network = (voter, member) -> voter == 1 ? NEW : OLD;
        rename(String.valueOf(renamed));

        assertMoved();
        String expected = "keeps its stored address, because member " + objector
                + " cannot use the one in the configuration files, new:2888: refused";
        assertEquals(Map.of(renamed, expected), unusable());
    }

    @Test
    void nameOfTheLeaderThatOnlyTheOthersResolveIsStoredWithoutAnElection() {
        network = (voter, member) -> voter == 1 ? OLD : NEW;
        rename("1");

        assertMoved(1);
        assertEquals(1, script.cluster.leader().id);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "1, true", "2, true"})
    void memberThatOnlyDialsOutIsRenamed(int hidden, boolean wildcards) {
        usesWildcards = wildcards;
        network = (voter, member) -> member == hidden ? NEITHER : NEW;
        rename("1 2 3");
        play("run 8000");

        assertMoved(1, 2, 3);
    }

    @Test
    void onlyAConfirmedAddressIsStoredWhileAnotherIsUnusable() {
        network = (voter, member) -> List.of(NEW, OLD, NEITHER).get(member - 1);
        rename("1 2 3");
        play("run 4000");

        assertMoved(1);
    }

    @Test
    void neitherAShortNorALaterOutageOfTheOldNameLetsAWrongOneThrough() {
        network = (voter, member) -> NEITHER;
        rename("3");
        play("run 2000");
        network = (voter, member) -> OLD;
        play("run 2000");
        network = (voter, member) -> NEITHER;
        play("run 13000");

        assertMoved();
    }

    @Test
    void memberThatIsCutOffDoesNotCountAsOneThatDialsOut() {
        network = (voter, member) -> NEITHER;
        rename("3");
        play("block 3>1; run 4000");
        network = (voter, member) -> OLD;
        play("unblock 3>1; run 1000");

        assertMoved();
    }

    @Test
    void memberThatRestartsOnItsNewHostIsProbedAtOnce() {
        rename("3");
        play("run 4000");
        network = (voter, member) -> NEW;
        play("crash 3; start 3; link all; run 300");

        assertMoved(3);
    }

    @Test
    void leaderWaitsForEachVoterAndIgnoresResultsFromBeforeARestart() {
        network = (voter, member) -> NEW;
        slowVoter = 2;
        rename("3");
        play("crash 3; start 3; link all; run 300");
        delayed.remove(0).run();
        play("run 300");
        assertMoved();

        delayed.remove(0).run();
        play("run 300");
        assertMoved(3);
    }

    @Test
    void probesBackOffAndEndWhenAFileIsCorrected() {
        rename("3");
        play("run 25000");
        assertEquals(2 * 6, probes, "two voters probe after 0, 1, 3, 7, 15 and 23 s");

        play(restart("2", members) + "; link all; run 9000");
        assertEquals(2 * 6, probes);
        assertEquals(Map.of(), unusable());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaderAmongVotersWithoutProbesMovesLast(boolean wildcards) {
        usesWildcards = wildcards;
        withoutProbes = Set.of(2, 3);
        rename("1 2 3");
        assertMoved();

        network = (voter, member) -> NEW;
        play("run 2000");
        assertMoved(1, 2, 3);
    }

    @Test
    void singleVoterMovesWithoutAProbeButProbesItsObserver() {
        members = "voters 1 observers 2";
        rename("1 2");

        assertMoved(1);
        assertEquals(Set.of(2), unusable().keySet());
    }

    @Test
    void unusableAddressDoesNotHoldUpARemoval() {
        play(Bounds.following("voters 1 2 3 4") + restart("1 2 3", "voters 1 2 3 moved 3"));
        link();

        assertEquals(List.of(1, 2, 3), script.cluster.oracle.agreed().voters());
        assertMoved();
    }

    private void rename(String renamed) {
        play(Bounds.following(members));
        for (int id : script.cluster.running()) {
            play(restart(String.valueOf(id), members + " moved " + renamed + (usesWildcards ? " wildcard " + id : "")));
        }
        link();
    }

    private void link() {
        script.cluster.running().stream()
                .filter(id -> !withoutProbes.contains(id))
                .forEach(id -> script.cluster.member(id).prober = this::probe);
        play("link all; timeout 1; run 500");
    }

    private boolean probe(int voter, int member, Consumer<ProbeResult> onResult) {
        assertNotEquals(voter, member);
        if (withoutProbes.contains(voter)) {
            return false;
        }
        probes++;
        ProbeResult result = network.apply(voter, member);
        if (voter == slowVoter) {
            delayed.add(() -> onResult.accept(result));
        } else {
            onResult.accept(result);
        }
        return true;
    }

    private void assertMoved(Integer... expected) {
        assertEquals(
                List.of(expected),
                script.cluster.oracle.agreed().members().stream()
                        .filter(member -> member.host().startsWith("new-"))
                        .map(ClusterMember::id)
                        .toList());
    }

    private Map<Integer, String> unusable() {
        return script.cluster.leader().replica().status().unusableAddresses();
    }

    private void play(String commands) {
        Bounds.commands(commands).forEach(script::command);
    }
}
