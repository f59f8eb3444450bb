package io.pinfold.internal;

import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Session;
import io.pinfold.internal.core.CallInternals;
import io.pinfold.internal.core.RuntimeInternals;
import io.pinfold.internal.core.SessionInternals;

/**
 * Gives recipes the parts of a client that its public interfaces do not show. Protections depend on these parts, so a client without
 * them is refused. Stateless.
 */
public final class Internals {
    private Internals() {}

    /**
     * {@return the internal side of a runtime}
     *
     * @param runtime belongs to a client
     */
    public static RuntimeInternals of(ClientRuntime runtime) {
        return require(RuntimeInternals.class, runtime);
    }

    /**
     * {@return the internal side of a session}
     *
     * @param session belongs to a client
     */
    public static SessionInternals of(Session session) {
        return require(SessionInternals.class, session);
    }

    /**
     * {@return the internal side of a client's calls}
     *
     * @param calls belong to a client
     */
    public static CallInternals of(AsyncClient calls) {
        return require(CallInternals.class, calls);
    }

    private static <T> T require(Class<T> type, Object part) {
        if (!type.isInstance(part)) {
            throw new IllegalArgumentException(
                    "Recipes cannot use " + part.getClass().getName()
                            + ", because it is not part of a PinfoldClient. A RecipeClient must return the session, the runtime and"
                            + " the calls of the client that it wraps");
        }
        return type.cast(part);
    }
}
