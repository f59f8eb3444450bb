package io.pinfold.server.engine;

import static io.pinfold.server.engine.SharedMemory.TLS_CONNECTION_BYTES;
import static io.pinfold.server.engine.SharedMemory.WATCH_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.engine.EngineTeam.Mate;
import io.pinfold.server.tree.Limit;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Loads all members equally until one more client would raise the alarm, and then moves the clients of one member to the others. */
@Tag("slow")
@Tag("tunable")
class FailoverCapacityTest {
    private static final long SEED = Long.getLong("pinfold.seed", 1);
    private static final int HISTORIES = Integer.getInteger("pinfold.failovers", 200);
    private static final int DATA_LIMIT = 4 << 20;

    @Test
    void withoutAnAlarmEveryClientOfAFailedMemberIsAdmitted() {
        int borrowing = 0;
        for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
            History history = new History(seed);
            history.loadUntilJustBeforeTheAlarm();
            assertEquals(0, history.refusedInFailover(), "seed " + seed + ", " + history.budget);
            borrowing += history.isBorrowing() ? 1 : 0;
        }
        assertTrue(borrowing > HISTORIES / 2, "the alarm came so early that only " + borrowing + " failovers borrowed");
    }

    private record Watcher(Mate member, EngineClient client, List<String> paths) {}

    private static final class History {
        private final SplittableRandom random;
        private final EngineTeam team;
        private final SharedMemory budget;
        private final boolean usesTls;
        private final List<Watcher> watchers = new ArrayList<>();

        History(long seed) {
            random = new SplittableRandom(seed);
            team = new EngineTeam(random.nextInt(4) == 0 ? 5 : 3);
            int watches = 2 * random.nextInt(50, 300);
            boolean isFixed = random.nextInt(6) == 0;
            budget = new SharedMemory(
                    DATA_LIMIT,
                    random.nextInt(8) == 0 ? 0 : (long) random.nextInt(2 * watches) * WATCH_BYTES,
                    random.nextInt(20, 400),
                    watches,
                    watches / 2,
                    random.nextInt(4, 30),
                    random.nextInt(30, 120),
                    isFixed,
                    random.nextLong(40 * TLS_CONNECTION_BYTES));
            usesTls = random.nextInt(3) == 0;
            for (Mate member : team.members()) {
                member.engine.limits().setDataLimit(member.id, DATA_LIMIT);
                member.engine.share(budget);
            }
        }

        void loadUntilJustBeforeTheAlarm() {
            int usual = random.nextInt(1, random.nextBoolean() ? 40 : budget.baseWatches() / 2);
            boolean varies = random.nextBoolean();
            String padding = "x".repeat(random.nextInt(3) == 0 ? random.nextInt(2_000) : 0);
            usual = 1 + usual / (1 + padding.length() / 200);
            boolean doMembersShare = random.nextBoolean();
            int groups = random.nextInt(3) == 0 ? Integer.MAX_VALUE : random.nextInt(1, 6);
            for (int round = 0; ; round++) {
                int count = varies ? random.nextInt(2 * usual + 1) : usual;
                List<Watcher> added = new ArrayList<>();
                boolean isAdmitted = true;
                for (Mate member : team.members()) {
                    // The clients of one group watch the same paths.
                    String prefix = "/" + (doMembersShare ? 0 : member.id) + "-" + round % groups + padding;
                    isAdmitted &= add(member, count, i -> prefix + "-" + i, added);
                }
                if (!isAdmitted || !team.members().stream().allMatch(History::survivesFailover)) {
                    added.forEach(one -> one.member.turn(() -> one.client.send(new Request.CloseSession())));
                    team.settle();
                    assertTrue(watchers.isEmpty() || team.members().stream().allMatch(History::survivesFailover));
                    return;
                }
                watchers.addAll(added);
            }
        }

        private boolean add(Mate member, int count, IntFunction<String> path, List<Watcher> added) {
            if (!acceptsConnection(member)) {
                return false;
            }
            EngineClient client = connect(member, 0, new byte[16]);
            if (!client.closedBecause.isEmpty()) {
                return false;
            }
            client.welcome();
            List<String> paths = IntStream.range(0, count).mapToObj(path).toList();
            added.add(new Watcher(member, client, paths));
            paths.forEach(one -> member.turn(() -> client.send(new Request.Exists(one, true))));
            return client.received().stream().allMatch(reply -> reply.endsWith(" -101"));
        }

        /**
         * Each client tries every remaining member once, beginning with a random one. In an uneven failover, the clients arrive sorted by
         * their watches and begin with the same member, so one member gets the light clients and another the heavy ones.
         */
        long refusedInFailover() {
            Mate failed = team.member(2);
            team.kill(failed.id);
            team.settle();
            List<Mate> others = team.members();
            boolean isUneven = random.nextBoolean();
            if (isUneven) {
                Comparator<Watcher> lightestFirst = Comparator.comparingInt(watcher -> watcher.paths.size());
                watchers.sort(random.nextBoolean() ? lightestFirst : lightestFirst.reversed());
            }
            return watchers.stream()
                    .filter(watcher -> watcher.member.id == failed.id)
                    .filter(watcher -> {
                        int first = isUneven ? 0 : random.nextInt(others.size());
                        return IntStream.range(first, first + others.size())
                                .noneMatch(i -> move(watcher, others.get(i % others.size())));
                    })
                    .count();
        }

        private boolean move(Watcher watcher, Mate member) {
            if (!acceptsConnection(member)) {
                return false;
            }
            EngineClient client = connect(member, watcher.client.sessionId, watcher.client.password);
            assertEquals(watcher.client.sessionId, client.welcome().sessionId());
            member.turn(() -> client.send(-8, new Request.SetWatches(0, List.of(), watcher.paths, List.of())));
            boolean isRestored = client.received().equals(List.of("-8 0"));
            if (!isRestored) {
                member.turn(client::disconnect);
            }
            return isRestored;
        }

        private EngineClient connect(Mate member, long sessionId, byte[] password) {
            EngineClient client = new EngineClient(member.engine);
            client.usesTls = usesTls;
            member.turn(() -> {
                client.connection = member.engine.onConnected(client, "127.0.0.1");
                client.greet(0, sessionId, password, 20_000);
            });
            team.settle();
            return client;
        }

        boolean isBorrowing() {
            return team.members().stream()
                    .anyMatch(member -> member.engine.inspect().loanOf(member.id) > 0);
        }

        /** The transport makes this decision. */
        private boolean acceptsConnection(Mate member) {
            int connections = member.engine.inspect().connections().size();
            Limits limits = member.engine.limits();
            return connections < limits.maxConnections()
                    && (!usesTls || connections < limits.tlsCapacity().limitBeside(0));
        }

        private static boolean survivesFailover(Mate member) {
            return member.engine.inspect().use(Limit.WATCHES).survivesFailover()
                    && member.engine.inspect().use(Limit.CONNECTIONS).survivesFailover();
        }
    }
}
