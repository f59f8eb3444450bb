package io.pinfold.simulator.recipes;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.ZnodePath;
import io.pinfold.simulator.recipes.DoubleBarrierChecker.Stay;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One passage through a double barrier that behaves like Apache Curator's {@code DistributedDoubleBarrier}, except for
 * its errors that would break ours: it enters only at the ready znode, and waits for all present members when it
 * leaves. It fails if it loses its connection while it waits. Confined to the simulation thread.
 */
final class CuratorDoubleBarrier {
    private static final String READY = "ready";
    private static final int PATIENCE = 3000;
    private static final int WORK = 50;

    /** Handles the end of a passage. */
    interface End {
        /** {@return whether the process is killed at this moment} */
        boolean isNow();

        /** The program has left the barrier. */
        void left(CuratorProcess process, int number);

        /** The process has ended. */
        void over();
    }

    private final WorkloadContext context;
    private final CuratorProcess process;
    private final DoubleBarriers barriers;
    private final int number;
    private final End end;
    private final String path;
    private final String own;
    private final DoubleBarrierChecker checker;
    private final Stay stay;
    /** The session of the own znode. */
    private long session;
    /** The path of the watch. */
    private String watched = "";

    private boolean woken;
    /** The action that waits for the watch. */
    private @Nullable Runnable wanted;

    private boolean inside;
    private boolean deleted;
    private boolean over;

    CuratorDoubleBarrier(
            WorkloadContext context, CuratorProcess process, DoubleBarriers barriers, int number, End end) {
        this.context = context;
        this.process = process;
        this.barriers = barriers;
        this.number = number;
        this.end = end;
        this.path = barriers.path(number);
        this.own = process.newGuid();
        this.checker = barriers.ledger(number);
        this.stay = checker.coming(process.name(), this::lives);
    }

    private boolean lives() {
        return !process.isDead()
                && process.session().id() == session
                && process.session().isSure();
    }

    // ---- entering --------------------------------------------------------------------------------------------------

    void enter() {
        process.onNews(this::news);
        process.after(PATIENCE, () -> {
            if (!inside) {
                fail();
            }
        });
        watch(READY, this::come);
        survives();
    }

    private void come(boolean open) {
        create(own, CreateMode.EPHEMERAL, code -> {
            session = process.session().id();
            if (code == ErrorCode.NO_NODE) {
                process.makeContainers(path, () -> come(open));
            } else if (code != ErrorCode.OK) {
                fail();
            } else if (open) {
                checker.late(stay);
                through();
            } else {
                count();
            }
        });
    }

    /** The ready znode counts as a member, too, which makes no difference: a program that sees it may pass. */
    private void count() {
        list(names -> {
            if (names.size() < DoubleBarriers.PARTIES) {
                whenWoken(this::through);
                return;
            }
            create(READY, CreateMode.PERSISTENT, code -> {
                if (code == ErrorCode.OK || code == ErrorCode.NODE_EXISTS) {
                    through();
                } else {
                    fail();
                }
            });
        });
    }

    private void through() {
        inside = true;
        barriers.entered();
        checker.entered(stay);
        if (survives()) {
            process.after(context.environment().below(process.name() + ".work", WORK), this::leave);
        }
    }

    // ---- leaving ---------------------------------------------------------------------------------------------------

    private void leave() {
        checker.leaving(stay);
        if (survives()) {
            listMembers();
        }
    }

    /** Sends a sync, which Curator omits: a lagging member may not show the programs that entered by the ready znode. */
    private void listMembers() {
        ask(new Request.Sync(path), code -> {});
        list(names -> {
            List<String> members =
                    names.stream().filter(name -> !name.equals(READY)).sorted().toList();
            if (!deleted && !members.contains(own)) {
                fail(); // its session has expired, and the znode with it
            } else if (members.isEmpty() || members.size() == 1 && mayBeLast()) {
                deleteOwn(() -> delete(READY, this::left));
            } else {
                waitFor(members);
            }
        });
    }

    /**
     * With Curator, a program that has deleted its own znode leaves when one other znode is left. That may be the first
     * one, whose program waits for all others. But if the first one was lost, it belongs to a program that may stay.
     */
    private boolean mayBeLast() {
        return !deleted || context.has(Mistake.LAST_ONE_OVERLOOKED);
    }

    /** The first program waits for all others to leave, and all others wait for the first one. */
    private void waitFor(List<String> members) {
        boolean first = members.get(0).equals(own);
        String other = members.get(first ? members.size() - 1 : 0);
        watch(other, there -> {
            Runnable then = there ? () -> whenWoken(this::listMembers) : this::listMembers;
            if (first) {
                then.run();
            } else {
                deleteOwn(then);
            }
        });
    }

    private void deleteOwn(Runnable then) {
        if (deleted) {
            then.run();
        } else {
            deleted = true;
            delete(own, then);
        }
    }

    private void left() {
        over = true;
        process.noMoreNews();
        checker.left(stay);
        end.left(process, number);
    }

    // ---- requests --------------------------------------------------------------------------------------------------

    private String place(String name) {
        return ZnodePath.child(path, name);
    }

    private void create(String name, CreateMode mode, Consumer<ErrorCode> then) {
        ask(new Request.Create(OpCode.CREATE, place(name), process.data(), Acl.OPEN, mode.flag(), -1), then);
    }

    private void delete(String name, Runnable then) {
        ask(new Request.Delete(place(name), -1), code -> {
            if (code == ErrorCode.OK || code == ErrorCode.NO_NODE) {
                then.run();
            } else {
                fail();
            }
        });
    }

    private void watch(String name, Consumer<Boolean> then) {
        watched = place(name);
        woken = false;
        ask(new Request.Exists(watched, true), code -> {
            if (code == ErrorCode.OK || code == ErrorCode.NO_NODE) {
                then.accept(code == ErrorCode.OK);
            } else {
                fail();
            }
        });
    }

    private void ask(Request request, Consumer<ErrorCode> then) {
        if (!over) {
            process.session().ask(request, (code, body) -> {
                if (!over) {
                    then.accept(code);
                }
            });
        }
    }

    private void list(Consumer<List<String>> then) {
        process.session().ask(new Request.GetChildren(path, false), (code, body) -> {
            if (code == ErrorCode.OK && !over) {
                then.accept(ReplyFieldCodec.readStrings(body));
            } else if (code == ErrorCode.NO_NODE && !over) {
                then.accept(List.of());
            } else {
                fail();
            }
        });
    }

    // ---- events
    // ------------------------------------------------------------------------------------------------------

    private void whenWoken(Runnable then) {
        wanted = then;
        wake();
    }

    private void news(@Nullable String where) {
        boolean waiting = wanted != null;
        if (where == null && (waiting || !inside) && !(waiting && context.has(Mistake.WOKEN_UP))) {
            fail(); // a program that is inside or leaving learns of the loss from its next request
        } else if (where == null || where.equals(watched)) {
            woken = true;
            wake();
        }
    }

    private void wake() {
        Runnable then = wanted;
        if (woken && then != null) {
            wanted = null;
            then.run();
        }
    }

    // ---- what happens to the process -------------------------------------------------------------------------------

    private boolean survives() {
        if (!over && end.isNow()) {
            over = true;
            process.die();
            end.over();
        }
        return !over;
    }

    private void fail() {
        if (!over) {
            over = true;
            process.close();
            end.over();
        }
    }
}
