package io.pinfold.framework;

import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * Deletes the persistent znodes in which processes record their transactions, if the processes ended without deleting
 * them. A process that is still alive creates a new one. Stateless.
 *
 * <p><b>This class is not for applications.</b> It is public only because Pinfold's own recipes use it.
 *
 * @hidden
 */
public final class AbandonedMarkers {
    private static final long OLD_MILLIS = Duration.ofDays(1).toMillis();
    /** The number of markers that one call checks. */
    private static final int AT_ONCE = 64;

    private AbandonedMarkers() {}

    /**
     * Deletes markers that have not been written for a day, in the background. Failures are left to the next call.
     *
     * @param async the calls to use
     * @param directory the parent of the markers
     * @param isMarker selects the markers among the names of its children
     * @param nowMillis the current time of the server, such as the time of the caller's last write
     */
    public static void delete(AsyncClient async, String directory, Predicate<String> isMarker, long nowMillis) {
        async.children(directory, null).thenAccept(children -> {
            List<String> markers =
                    new ArrayList<>(children.names().stream().filter(isMarker).toList());
            Collections.rotate(markers, Long.hashCode(nowMillis)); // so that all are checked sooner or later
            for (String marker : markers.subList(0, Math.min(AT_ONCE, markers.size()))) {
                String path = ZnodePath.child(directory, marker);
                async.exists(path, null)
                        .thenAccept(found -> found.filter(stat -> nowMillis - stat.mtime() > OLD_MILLIS)
                                .ifPresent(old -> async.delete(path, old.version())));
            }
        });
    }
}
