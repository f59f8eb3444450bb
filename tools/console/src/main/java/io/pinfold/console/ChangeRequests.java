package io.pinfold.console;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.pinfold.Acl;
import io.pinfold.BadVersionException;
import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.Stat;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.console.diagnosis.DeadLetters;
import io.pinfold.console.diagnosis.PathDiagnoser;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Waiting;
import io.pinfold.server.admin.ConsoleProvider.People;
import io.pinfold.server.engine.AuditLine;
import io.pinfold.server.engine.AuditLine.Result;
import io.pinfold.server.engine.Connection;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import io.pinfold.server.tree.ZnodeState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Changes what somebody who logged in may change, if it still is what was shown, and writes each attempt to the audit log. */
final class ChangeRequests {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final String DONE = "{}";

    private final MemberQueries queries;
    private final Subtree subtree;
    private final Clients clients;
    private final People people;
    private final ScheduledExecutorService console;

    ChangeRequests(MemberQueries queries, Clients clients, People people, ScheduledExecutorService console) {
        this.queries = queries;
        this.subtree = new Subtree(queries);
        this.clients = clients;
        this.people = people;
        this.console = console;
    }

    /**
     * {@return the outcome of a change as JSON; fails if the change is refused}
     *
     * @param refusal why the viewer may change nothing; empty if that depends on the change
     */
    CompletableFuture<String> carryOut(Viewer viewer, Query change, String refusal) {
        return CompletableFuture.completedFuture(change)
                .thenCompose(asked -> {
                    if (!refusal.isEmpty()) {
                        throw new IllegalArgumentException(refusal);
                    }
                    return upToDate(viewer).thenCompose(done -> begin(viewer, asked));
                })
                .whenComplete((_, failure) -> people.audit(
                        AuditLine.Kind.SECURITY,
                        new AuditLine()
                                .with("user", viewer.user())
                                .with("ip", viewer.person().address())
                                .with("operation", "console-" + change.view())
                                .with("znode", change.text("path"))
                                .with("session", change.text("id")),
                        result(failure)));
    }

    /** Waits until this member has everything that is committed. Without the others it would compare old data with what was shown. */
    private CompletableFuture<Void> upToDate(Viewer viewer) {
        return Outage.explain(queries, change(viewer, client -> client.sync(ZnodePath.ROOT)), Outage.UNCHANGED);
    }

    private static Result result(@Nullable Throwable failure) {
        if (failure == null) {
            return Result.SUCCESS;
        }
        return Failures.innermost(failure) instanceof OutcomeUnknownException ? Result.INVOKED : Result.FAILURE;
    }

    private CompletableFuture<String> begin(Viewer viewer, Query change) {
        return switch (change.view()) {
            case "set" ->
                Outage.explain(queries, set(viewer, change), Outage.UNCHANGED).thenApply(_ -> DONE);
            case "delete" ->
                Outage.explain(queries, delete(viewer, change), Outage.UNCHANGED)
                        .thenApply(_ -> DONE);
            case "retry" -> retry(viewer, change);
            case "retry-all" -> retryAll(viewer, ZnodePath.check(change.needed("path")));
            case "end-session" ->
                endSession(viewer, change.hex("id"), change.text("state")).thenApply(_ -> DONE);
            default -> throw new IllegalArgumentException("the console cannot do " + change.view());
        };
    }

    /** Changes a value if it is the one that was shown. A znode that was created again may have the same version. */
    private CompletableFuture<Void> set(Viewer viewer, Query change) {
        String path = ZnodePath.check(change.needed("path"));
        byte[] value = change.needed("value").getBytes(StandardCharsets.UTF_8);
        int version = change.number("version", -1, Integer.MAX_VALUE);
        long shown = change.hex("mzxid");
        if (version < 0) {
            throw new IllegalArgumentException("the request has no version");
        }
        return change(
                viewer,
                client -> { // it may have waited for others, so it looks right before
                    Stat present = client.exists(path).orElseThrow(() -> gone(path));
                    if (shown != 0 && present.mzxid() != shown) {
                        throw changed();
                    }
                    try {
                        client.set(path, value, version);
                    } catch (BadVersionException e) {
                        throw changed();
                    } catch (NoNodeException e) {
                        throw gone(path);
                    }
                });
    }

    private static IllegalArgumentException changed() {
        return new IllegalArgumentException("nothing was saved, because the value changed after it was shown to you");
    }

    private static NoNodeException gone(String path) {
        return new NoNodeException(path, "nothing was saved, because the znode is gone");
    }

    private interface Change {
        void make(PinfoldClient client);
    }

    private CompletableFuture<Void> change(Viewer viewer, Change change) {
        return clients.run(viewer.person(), client -> {
            change.make(client);
            return null;
        });
    }

    /** Deletes all or nothing, and only what was shown before. */
    private CompletableFuture<Void> delete(Viewer viewer, Query change) {
        String path = ZnodePath.check(change.needed("path"));
        String shown = change.needed("state");
        return change(viewer, client -> {
            List<ZnodeState> copies = await(subtree.copy(viewer, path));
            if (!Subtree.state(copies).equals(shown)) {
                throw changedBelow(path);
            }
            List<Op> deletions = new ArrayList<>();
            for (int i = copies.size() - 1; i >= 0; i--) {
                deletions.add(Op.delete(copies.get(i).path(), copies.get(i).version()));
            }
            try {
                client.multi(deletions);
            } catch (TransactionFailedException e) {
                if (e.code() == ErrorCode.BAD_VERSION
                        || e.code() == ErrorCode.NOT_EMPTY
                        || e.code() == ErrorCode.NO_NODE) {
                    throw changedBelow(path);
                }
                throw e;
            }
        });
    }

    /** Blocks the thread of a person's client. */
    private static <T> T await(CompletableFuture<T> answer) {
        try {
            return Waiting.atMost(answer, PATIENCE).orElseThrow(() -> new CompletionException(new TimeoutException()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    private static IllegalArgumentException changedBelow(String path) {
        return new IllegalArgumentException("nothing was deleted, because " + path
                + " or something below it changed after it was shown to you; review it and try again");
    }

    /** Puts the dead letter that was shown back into its queue, or else the first one. It keeps its ACL. */
    private CompletableFuture<String> retry(Viewer viewer, Query change) {
        String path = ZnodePath.check(change.needed("path"));
        return ItemsView.firstDeadLetter(queries, viewer, path, change.text("item"))
                .thenCompose(letter -> moveBack(
                        viewer,
                        path,
                        client -> DeadLetters.retryOne(
                                client, path, letter.acl(), letter.item().id())));
    }

    private CompletableFuture<String> retryAll(Viewer viewer, String path) {
        return ItemsView.aclOfDeadLetters(queries, viewer, path)
                .thenCompose(acl -> moveBack(viewer, path, client -> DeadLetters.retry(client, path, acl, null)));
    }

    private interface Retry {
        /** {@return the number of dead letters that were moved} */
        int run(PinfoldClient client) throws InterruptedException;
    }

    /** {@return how many dead letters were moved, and how many remain; fails if none was moved} */
    private CompletableFuture<String> moveBack(Viewer viewer, String path, Retry retry) {
        CompletableFuture<Integer> moving = clients.run(viewer.person(), client -> {
            try {
                return retry.run(client);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new OutcomeUnknownException(path, "the console stopped during the retry");
            }
        });
        return Outage.explain(queries, moving, "the retry has stopped, possibly after some letters were put back")
                .thenCompose(moved ->
                        ItemsView.countDeadLetters(queries, viewer, path).thenApply(left -> retried(moved, left)));
    }

    private static String retried(int moved, int remaining) {
        if (moved == 0) {
            throw new IllegalArgumentException("nothing was put back, and "
                    + PathDiagnoser.counted(remaining, "dead letter remains", "dead letters remain")
                    + "; a letter cannot be retried while a client holds it, or while the dead letters are paused");
        }
        return Json.object(json -> {
            json.writeNumberProperty("moved", moved);
            json.writeNumberProperty("remaining", remaining);
        });
    }

    /**
     * A session may be ended by its own user and by the administrators of the root, if they may also delete all its ephemeral znodes.
     * Completes when it has ended.
     *
     * @param shown the state of the session that the page has shown; empty to end it in any state
     */
    private CompletableFuture<Void> endSession(Viewer viewer, long id, String shown) {
        AtomicReference<@Nullable Znode> last = new AtomicReference<>();
        return queries.run(view -> {
                    Znode node = view.sessions().ephemeralAfter(id, last.get());
                    last.set(node);
                    if (node != null
                            && !viewer.may(
                                    Acl.DELETE,
                                    Objects.requireNonNull(node.parent()).acl())) {
                        throw new IllegalArgumentException("the session owns a znode that you may not delete");
                    }
                    return node != null;
                })
                .thenCompose(_ -> requireUnchanged(viewer, id, shown))
                .thenCompose(_ -> queries.ask(view -> {
                    if (!isOwnerOrAdministrator(view, viewer, id)) {
                        throw new IllegalArgumentException(
                                "to end the session of another user, you need the admin permission on /");
                    }
                    if (!view.expireSession(id)) {
                        throw new IllegalArgumentException("there is no such session, or no leader to end it");
                    }
                    return null;
                }))
                .thenCompose(asked -> awaitEnd(id, PATIENCE));
    }

    private CompletableFuture<Void> requireUnchanged(Viewer viewer, long id, String shown) {
        SessionZnodes owned = new SessionZnodes(viewer, id);
        return queries.run(owned).thenRun(() -> {
            if (!shown.isEmpty() && !shown.equals(owned.state())) {
                throw new IllegalArgumentException(
                        "the session was not ended, because what it holds or waits for changed"
                                + " after it was shown to you; review it and try again");
            }
        });
    }

    /** The leader ends the session, and may be lost before it does. */
    private CompletableFuture<Void> awaitEnd(long id, Duration patience) {
        return queries.ask(view -> view.sessions().contains(id)).thenCompose(isThere -> {
            if (!isThere) {
                return CompletableFuture.completedFuture(null);
            }
            if (patience.isNegative()) {
                throw new OutcomeUnknownException(
                        null,
                        "the session is being closed, but has not ended within " + PATIENCE.toSeconds()
                                + " seconds; check it again");
            }
            CompletableFuture<Duration> left = new CompletableFuture<>();
            var _ = console.schedule(() -> left.complete(patience.minus(PAUSE)), PAUSE.toMillis(), MILLISECONDS);
            return left.thenCompose(rest -> awaitEnd(id, rest));
        });
    }

    /** A member knows the user only of sessions that are connected to it. An address does not identify a user. */
    private static boolean isOwnerOrAdministrator(EngineView view, Viewer viewer, long session) {
        Connection connection = view.connectionOf(session);
        return viewer.may(
                        Acl.ADMIN,
                        Objects.requireNonNull(view.znode(ZnodePath.ROOT)).acl())
                || connection != null && viewer.person().proven().stream().anyMatch(connection.identities()::contains);
    }
}
