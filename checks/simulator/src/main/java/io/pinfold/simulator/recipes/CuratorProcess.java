package io.pinfold.simulator.recipes;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import io.pinfold.simulator.Holders.Claim;
import io.pinfold.simulator.ZooKeeperClientSession;
import io.pinfold.testing.sim.SimContext;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One process of a program with Apache Curator: a session of ZooKeeper's client, and calls that are repeated until they
 * succeed. Confined to the simulation thread.
 */
final class CuratorProcess implements ZooKeeperClientSession.Listener {
    private static final long MILLI = 1_000_000;
    private static final int RETRIED_WITHIN = 60;

    /** Receives events; null for a lost connection. */
    @FunctionalInterface
    interface News extends Consumer<@Nullable String> {}

    private final SimContext context;
    private final String name;
    private final ZooKeeperClientSession session;
    private @Nullable News waiting;
    private boolean dead;

    CuratorProcess(SimContext context, String name) {
        this.context = context;
        this.name = name;
        this.session =
                new ZooKeeperClientSession(context, name, 1000 + 500 * context.below(name + ".timeout", 4), this);
    }

    void start() {
        session.start();
    }

    ZooKeeperClientSession session() {
        return session;
    }

    boolean isDead() {
        return dead;
    }

    /** Kills the process; its session lives until it expires. */
    void die() {
        dead = true;
        session.die();
    }

    /** Ends the process regularly. */
    void close() {
        dead = true;
        session.close();
    }

    /** {@return the state of a place that a program with a connection state listener reports} */
    Claim claim(CuratorSequentialNode place) {
        if (dead || !place.isOfThisSession()) {
            return Claim.OVER;
        }
        return session.isSure() ? Claim.HELD : Claim.UNCERTAIN;
    }

    String name() {
        return name;
    }

    /** {@return the outcome of a change for the process} */
    Outcome outcome(ErrorCode code) {
        if (code == ErrorCode.OK) {
            return Outcome.DONE;
        }
        return code == ErrorCode.CONNECTION_LOSS ? Outcome.UNKNOWN : Outcome.REFUSED;
    }

    byte[] data() {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    String newGuid() {
        return new UUID(context.draw(name + ".guid"), context.draw(name + ".guid")).toString();
    }

    boolean oneIn(String what, int many) {
        return context.below(name + '.' + what, many) == 0;
    }

    void onNews(News listener) {
        waiting = listener;
    }

    void noMoreNews() {
        waiting = null;
    }

    void later(Runnable task) {
        after(context.below(name + ".retry", RETRIED_WITHIN), task);
    }

    void after(int millis, Runnable task) {
        context.after(millis * MILLI, () -> {
            if (!dead) {
                task.run();
            }
        });
    }

    /** Lists a directory; a missing one is empty. */
    void children(String path, Consumer<List<String>> then) {
        session.ask(new Request.GetChildren(path, false), (code, body) -> {
            if (code == ErrorCode.OK) {
                then.accept(ReplyFieldCodec.readStrings(body));
            } else if (code == ErrorCode.NO_NODE) {
                then.accept(List.of());
            } else {
                later(() -> children(path, then));
            }
        });
    }

    void delete(String path) {
        session.ask(new Request.Delete(path, -1), (code, body) -> {
            if (code != ErrorCode.OK && code != ErrorCode.NO_NODE) {
                later(() -> delete(path));
            }
        });
    }

    /** Creates a directory and its parents. */
    void makeContainers(String path, Runnable then) {
        Request creation =
                new Request.Create(OpCode.CREATE_CONTAINER, path, null, Acl.OPEN, CreateMode.CONTAINER.flag(), -1);
        session.ask(creation, (code, body) -> {
            if (code == ErrorCode.NO_NODE) {
                makeContainers(ZnodePath.parent(path), () -> makeContainers(path, then));
            } else if (code == ErrorCode.OK || code == ErrorCode.NODE_EXISTS) {
                then.run();
            } else {
                later(() -> makeContainers(path, then));
            }
        });
    }

    @Override
    public void disconnected() {
        tell(null);
    }

    @Override
    public void connected() {}

    @Override
    public void event(WatchEvent.Type type, String path) {
        tell(path);
    }

    private void tell(@Nullable String path) {
        News listener = waiting;
        if (listener != null) {
            listener.accept(path);
        }
    }
}
