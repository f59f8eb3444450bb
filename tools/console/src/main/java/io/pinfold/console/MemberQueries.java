package io.pinfold.console;

import io.pinfold.console.monitor.Scan;
import io.pinfold.server.admin.AdminHttpServer;
import io.pinfold.server.engine.EngineView;
import java.util.Collection;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Asks the member about its state, which belongs to the node loop.
 *
 * @param member who answers
 * @param executor completes the answers, so that nothing but the question itself runs on the node loop
 */
record MemberQueries(AdminHttpServer.Member member, Executor executor) {
    <T> CompletableFuture<T> ask(Function<EngineView, T> question) {
        return askAt((view, nowNanos) -> question.apply(view));
    }

    /** As {@link #ask}, with the time on the engine's clock. */
    <T> CompletableFuture<T> askAt(BiFunction<EngineView, Long, T> question) {
        return member.ask(question).thenApplyAsync(Function.identity(), executor);
    }

    /** Runs a scan to its end, one slice in each turn of the node loop. */
    CompletableFuture<Void> run(Scan scan) {
        return run(scan, () -> true);
    }

    /** As {@link #run(Scan)}, but stops early if the result is no longer wanted. */
    CompletableFuture<Void> run(Scan scan, BooleanSupplier isWanted) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        resume(scan, isWanted, done);
        return done;
    }

    private void resume(Scan scan, BooleanSupplier isWanted, CompletableFuture<Void> done) {
        if (!isWanted.getAsBoolean()) {
            done.complete(null);
            return;
        }
        var _ = ask(scan::slice).whenComplete((hasMore, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            } else {
                resume(scan, hasMore ? isWanted : () -> false, done);
            }
        });
    }

    /** Runs a short action for each element on the node loop, in as many turns as that takes. */
    <T> CompletableFuture<Void> forEach(Collection<T> elements, BiConsumer<EngineView, T> action) {
        Iterator<T> rest = elements.iterator();
        return run(
                view -> {
                    action.accept(view, rest.next());
                    return rest.hasNext();
                },
                rest::hasNext);
    }
}
