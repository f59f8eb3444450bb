package io.pinfold.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What operators do to three real processes in a bad day, in random order and under load. The data are checked after each step.
 * {@code -Dpinfold.day.steps} makes the day longer, {@code -Dpinfold.seed} repeats it.
 */
@Timeout(3600)
@Tag("long")
@Tag("tunable")
class OperatorsDayTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int STEPS = Integer.getInteger("pinfold.day.steps", 20);
    private static final int WRITES = 50;
    /** A session must outlast a power cut, after which three JVMs start at once, even on a slow machine. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(60);

    private final long seed = Long.getLong("pinfold.seed", 1);
    private final Random random = new Random(seed);
    private final List<String> deeds = new ArrayList<>();
    private final Set<String> written = new TreeSet<>();

    private enum Step {
        RESTART,
        KILL,
        KILL_LEADER,
        PAUSE,
        REPLACE_DISK,
        ROLLING_RESTART,
        POWER_CUT
    }

    @Test
    void dataSurviveWhatOperatorsDo(@TempDir Path directory) throws Exception {
        RegisterHistory history = new RegisterHistory(LoadClient.FIRST);
        try (MemberProcesses members = MemberProcesses.start(directory, 3);
                PinfoldClient client = PinfoldClient.builder(members.connectString())
                        .sessionTimeout(SESSION_TIMEOUT)
                        .build()) {
            client.create("/load", null);
            client.create("/live", null);
            client.create("/day", null);
            client.create(LoadClient.REGISTER, LoadClient.FIRST.getBytes(StandardCharsets.UTF_8));
            LoadClient load =
                    LoadClient.start("load", members.connectString(), SESSION_TIMEOUT, history, new AtomicInteger());
            try {
                for (int i = 0; i < STEPS; i++) {
                    write(client);
                    take(Step.values()[random.nextInt(Step.values().length)], members);
                    check(members);
                }
                load.stop();
                assertEquals(List.of(), history.problems());
            } catch (AssertionError | Exception e) {
                throw new AssertionError("seed " + seed + ", " + deeds + ":\n" + members.output(), e);
            } finally {
                load.close();
            }
        }
    }

    private void write(PinfoldClient client) {
        for (int i = 0; i < WRITES; i++) {
            String name = "%05d".formatted(written.size());
            client.create("/day/" + name, new byte[100]);
            written.add(name);
        }
    }

    private void take(Step step, MemberProcesses members) {
        awaitReady(members);
        int member = 1 + random.nextInt(members.size());
        deeds.add(step + " " + member);
        switch (step) {
            case RESTART -> restart(members, member);
            case KILL -> kill(members, List.of(member));
            case KILL_LEADER -> kill(members, List.of(members.leader().orElse(member)));
            case PAUSE -> {
                members.pause(member);
                await().atMost(PATIENCE).until(() -> members.leader().orElse(member) != member);
                members.resume(member);
            }
            case REPLACE_DISK -> {
                members.kill(member);
                members.replaceDisk(member);
                members.restart(List.of(member));
            }
            case ROLLING_RESTART -> {
                for (int each = 1; each <= members.size(); each++) {
                    awaitReady(members);
                    restart(members, each);
                }
            }
            case POWER_CUT ->
                kill(members, IntStream.rangeClosed(1, members.size()).boxed().toList());
        }
    }

    private static void restart(MemberProcesses members, int member) {
        members.stop(member);
        members.restart(List.of(member));
    }

    private static void kill(MemberProcesses members, List<Integer> victims) {
        victims.forEach(members::kill);
        members.restart(victims);
    }

    private static void awaitReady(MemberProcesses members) {
        await().atMost(PATIENCE)
                .until(() -> IntStream.rangeClosed(1, members.size()).allMatch(members::isReady));
    }

    private void check(MemberProcesses members) {
        for (int member = 1; member <= members.size(); member++) {
            try (PinfoldClient each = PinfoldClient.connect("127.0.0.1:" + members.port(member))) {
                each.sync("/");
                Set<String> missing = new TreeSet<>(written);
                missing.removeAll(new HashSet<>(each.children("/day")));
                assertTrue(missing.isEmpty(), "member " + member + " lacks " + missing);
            }
        }
    }
}
