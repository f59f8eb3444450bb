package io.pinfold.framework;

import io.pinfold.Stat;
import io.pinfold.client.Session;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which object of this process created which ephemeral znode. The server knows only the session, which all recipes of a
 * client share: after a lost reply, two objects could take the same znode for their own.
 *
 * <p>Sessions are compared by identity: all views of a client have the same object. Thread-safe.
 */
final class CreatedZnodes {
    /** By session and {@code czxid}; the values must not refer to a session. */
    private static final Map<Session, Map<Long, Object>> CREATORS = Collections.synchronizedMap(new WeakHashMap<>());

    private CreatedZnodes() {}

    /** {@return whether no other creator has claimed this znode of the session} */
    static boolean claim(Session session, Stat znode, Object creator) {
        Map<Long, Object> creators = CREATORS.computeIfAbsent(session, key -> new ConcurrentHashMap<>());
        return creators.computeIfAbsent(znode.czxid(), key -> creator) == creator;
    }

    /** The creator has no znode of the session any more. */
    static void forget(Session session, Stat znode) {
        Map<Long, Object> creators = CREATORS.get(session);
        if (creators != null) {
            creators.remove(znode.czxid());
        }
    }
}
