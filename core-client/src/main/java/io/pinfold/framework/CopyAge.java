package io.pinfold.framework;

import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Knows how long a copy of the server's data may have missed changes. Only messages of the server count as evidence: a process that stood
 * still learns of a lost connection late. Written by one thread at a time; any thread may read.
 *
 * <p><b>This class is not for applications.</b> It is public only because Pinfold's own recipes use it.
 *
 * @hidden
 */
public final class CopyAge {
    /**
     * What is known of the copy. Immutable.
     *
     * @param source the session in which the server reports changes; null if it does not
     * @param sinceNanos since when changes may have been missed, if there is no source
     */
    private record Last(@Nullable Session source, long sinceNanos) {}

    private final RecipeClient client;
    private volatile @Nullable Last last;

    /**
     * Begins without a copy.
     *
     * @param client has the sessions in which the server reports changes
     */
    public CopyAge(RecipeClient client) {
        this.client = client;
    }

    /** The copy has everything that the server has, which reports changes from now on. */
    public void upToDate() {
        Session source = client.session();
        if (source.state() != SessionState.READ_ONLY) { // that server may have missed changes itself
            last = new Last(source, 0);
        }
    }

    /** The server does not report all changes any more. */
    public void outdated() {
        Last before = last;
        if (before != null && before.source != null) {
            last = new Last(
                    null, client.runtime().nanoTime() - missed(before.source).toNanos());
        }
    }

    /** {@return whether the copy is up to date, and if not, since when} Does not block. */
    public Freshness freshness() {
        Last now = last;
        if (now == null) {
            return Freshness.UNKNOWN;
        }
        if (now.source == null) {
            return Freshness.stale(Duration.ofNanos(client.runtime().nanoTime() - now.sinceNanos));
        }
        return now.source.state() == SessionState.CONNECTED ? Freshness.LIVE : Freshness.stale(now.source.silence());
    }

    private static Duration missed(Session source) {
        return source.state() == SessionState.CONNECTED ? Duration.ZERO : source.silence();
    }
}
