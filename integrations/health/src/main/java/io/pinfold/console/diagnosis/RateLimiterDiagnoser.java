package io.pinfold.console.diagnosis;

import io.pinfold.NoAuthException;
import io.pinfold.NoNodeException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.Children;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.format.RateLog;
import io.pinfold.locks.format.RatePaths;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Finds the last limit of a rate limiter's names, and what they had used at their last write. Confined to one thread. */
public final class RateLimiterDiagnoser {
    private static final int MAX_NAMES = 20;

    // The depths of the znodes below a limiter's directory.
    private static final int BUCKET = 1;
    private static final int NAME = 2;
    private static final int LOG = 3;

    /** A znode's position in a limiter; the directory has the depth 0. */
    private record Position(long period, int depth) {
        static Optional<Position> of(String path) {
            Optional<Position> outermost = Optional.empty(); // a name may look like a directory
            String below = "";
            String znode = path;
            for (int depth = 0; depth <= LOG && !znode.equals(ZnodePath.ROOT); depth++) {
                OptionalLong period = RatePaths.periodOf(ZnodePath.name(znode));
                if (period.isPresent() && (depth == 0 || RatePaths.isBucket(below))) {
                    outermost = Optional.of(new Position(period.getAsLong(), depth));
                }
                below = ZnodePath.name(znode);
                znode = ZnodePath.parent(znode);
            }
            return outermost;
        }
    }

    private final PinfoldClient client;
    private final Map<String, String> facts = new LinkedHashMap<>();
    private final List<String> faults = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();
    private int logs;

    private RateLimiterDiagnoser(PinfoldClient client) {
        this.client = client;
    }

    /** {@return what a znode says in words, if it is in the place of a limiter's log} */
    public static Optional<String> explain(String path, byte @Nullable [] data, Stat stat) {
        return Position.of(path).filter(position -> position.depth() == LOG).map(position -> {
            try {
                return describe(path, data, stat, position.period());
            } catch (IllegalStateException e) {
                return e.getMessage();
            }
        });
    }

    private static String describe(String path, byte @Nullable [] data, Stat stat, long period) {
        RateLog log = RateLog.read(path, data, stat.mtime(), period);
        if (log.limit() == 0 && stat.version() == 0) {
            return "no permit has been requested yet";
        }
        return log.used() + " of " + log.limit() + " permits in " + period + " ms were used at the last write, at "
                + Instant.ofEpochMilli(log.time());
    }

    /** {@return the diagnosis; empty if the znode with these children is neither a limiter's nor has one with a name} */
    static Optional<Diagnosis> examine(PinfoldClient client, Children children) {
        RateLimiterDiagnoser diagnoser = new RateLimiterDiagnoser(client);
        String path = children.path();
        Position.of(path).ifPresent(position -> diagnoser.visit(path, position.period(), position.depth()));
        for (String child : diagnoser.logs == 0 ? children.names() : List.<String>of()) {
            RatePaths.periodOf(child).ifPresent(period -> diagnoser.visit(ZnodePath.child(path, child), period, 0));
        }
        return diagnoser.logs == 0 ? Optional.empty() : Optional.of(diagnoser.diagnosis(path));
    }

    private Diagnosis diagnosis(String path) {
        String names = PathDiagnoser.counted(logs, "name", "names");
        if (logs > MAX_NAMES) {
            names = "more than " + MAX_NAMES + " names";
            facts.put("not shown", "the other names; pass the path of one, which pinfold find shows");
        }
        return new Diagnosis(path, "rate limiter", names, facts, List.of(), faults, gaps);
    }

    private void visit(String path, long period, int depth) {
        try {
            if (depth == LOG) {
                read(path, period);
                return;
            }
            for (String child : client.children(path).stream().sorted().toList()) {
                if (logs <= MAX_NAMES && (depth + 1 != BUCKET || RatePaths.isBucket(child))) {
                    visit(ZnodePath.child(path, child), period, depth + 1);
                }
            }
        } catch (NoNodeException e) {
            // A sweep has just deleted it.
        } catch (NoAuthException e) {
            logs += depth >= NAME ? 1 : 0;
            gaps.add("you may not read " + path);
        }
    }

    private void read(String path, long period) {
        Node node = client.get(path);
        if (++logs > MAX_NAMES) {
            return;
        }
        try {
            facts.merge(
                    ZnodePath.parent(path),
                    describe(path, node.data(), node.stat(), period),
                    (one, restored) -> one + "; in a second log, " + restored);
        } catch (IllegalStateException e) {
            faults.add(String.valueOf(e.getMessage()));
        }
    }
}
