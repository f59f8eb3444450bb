package io.pinfold.console;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** One kind of answer, as JSON. Confined to the console's thread. */
interface View {
    /** When an answer may have become another one. */
    enum Refresh {
        /** When a lock, an election, a semaphore, a queue or a job changed. */
        RECIPES,
        /** When the znode of the query's path changed, or one below it. */
        PATH,
        /** As time goes on. */
        TIME
    }

    default Set<Refresh> refresh() {
        return Set.of(Refresh.PATH);
    }

    /** {@return the least time between two answers to an open page} */
    default Duration pause() {
        return Duration.ofMillis(250);
    }

    /** {@return whether a slow answer can mean much work for the member} */
    default boolean mayBeExpensive() {
        return true;
    }

    /** {@return whether answers describe the present, and are out of date if the member is} */
    default boolean showsPresent() {
        return true;
    }

    CompletableFuture<String> read(Viewer viewer, Query query);
}
