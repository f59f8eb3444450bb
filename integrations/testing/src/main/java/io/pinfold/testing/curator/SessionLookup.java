package io.pinfold.testing.curator;

import io.pinfold.client.PinfoldClient;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;

/** Finds the session of a client by the getters of its class, so that this module does not need the class. Stateless. */
final class SessionLookup {
    /** From Curator's client to its handle, to that of ZooKeeper, to the session; each kind of client has the last ones. */
    private static final List<String> GETTERS = List.of("getZookeeperClient", "getZooKeeper", "getSessionId");

    private SessionLookup() {}

    /** {@return the id of the client's session, or 0 if it has none yet} */
    static long idOf(Object client) {
        if (client instanceof PinfoldClient pinfold) {
            return pinfold.session().id();
        }
        Object found = client;
        for (String getter : GETTERS) {
            found = get(found, getter);
        }
        if (found instanceof Long id) {
            return id;
        }
        throw new IllegalArgumentException(client.getClass().getName()
                + " is not a supported client; pass a CuratorFramework, a ZooKeeper, a PinfoldClient or a session ID");
    }

    private static Object get(Object from, String getter) {
        try {
            Method method = from.getClass().getMethod(getter);
            method.trySetAccessible(); // some implementations of CuratorFramework are not public
            return method.invoke(from);
        } catch (NoSuchMethodException e) {
            return from;
        } catch (InvocationTargetException | IllegalAccessException e) {
            throw new IllegalStateException("The client has no session: " + e.getCause(), e);
        }
    }
}
