package io.pinfold.election;

import io.pinfold.mistakes.MistakeLog;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Makes the campaigns of one election stand by while Curator's {@code LeaderSelector} uses its path, and logs that once.
 * {@code pinfold elect} enables this class's logger by its name. Thread-safe.
 */
final class SelectorCheck {
    private static final MistakeLog LOG = new MistakeLog(SelectorCheck.class);

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    void warnOnce(String path) {
        if (hasWarned.compareAndSet(false, true)) {
            LOG.warn(
                    "election-beside-selector path={} reason=this candidate stands by while Apache Curator's"
                            + " LeaderSelector uses its path, because both would lead. To take turns with selectors,"
                            + " stop all such candidates before you start any with layout(SELECTOR), or with"
                            + " pinfold elect --selector. If it is Curator's mutex instead, choose layout(LATCH)",
                    path);
        }
    }
}
