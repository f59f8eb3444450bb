package io.pinfold.election;

import io.pinfold.Acl;
import io.pinfold.framework.LeaseState;
import io.pinfold.framework.PlaceTerms;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The options from an {@link ElectionBuilder}. Thread-safe.
 *
 * @param selectorCheck null if the program has chosen the layout
 */
record ElectionSettings(
        String path,
        ElectionLayout layout,
        @Nullable SelectorCheck selectorCheck,
        String candidate,
        String metadata,
        List<Acl> acl,
        LeaseState revokeOn,
        @Nullable BooleanSupplier health,
        Duration healthInterval,
        Duration startDelay,
        Consumer<RuntimeException> failureListener,
        @Nullable Consumer<TermEnd> termListener,
        Runnable standbyListener,
        boolean closeAtShutdown) {

    CandidateData candidateData() {
        return new CandidateData(candidate, metadata);
    }

    PlaceTerms options() {
        return PlaceTerms.exclusive(path, layout.names())
                .withAcl(acl)
                .withData(candidateData().bytes());
    }
}
