package io.pinfold.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.CreateMode;
import io.pinfold.NoNodeException;
import io.pinfold.framework.BackgroundWork;
import io.pinfold.framework.StalledWork;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** A view of a client in which all paths are relative to a znode. */
class NamespaceTest {
    private final VirtualClient client = VirtualClient.connected();
    private final PinfoldClient whole = new PinfoldClient(client.core);
    private final PinfoldClient tenant = whole.namespace("/tenants").namespace("/seven");

    @Test
    void namespaceIsAddedToRequestPathsAndRemovedFromResults() {
        Created created = client.settled(tenant.async()
                        .create(
                                "/q/item-",
                                null,
                                CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL)
                                        .withGuard()
                                        .withParents()))
                .join();

        assertTrue(created.path().startsWith("/q/_c_"), created.path());
        assertTrue(client.environment.server.znodes.containsKey("/tenants/seven" + created.path()));
        assertEquals(
                created.path(),
                client.settled(tenant.async().get(created.path(), null)).join().path());
        client.settled(tenant.async().deleteGuaranteed(created.path())).join();
        assertEquals("/tenants/seven/q", client.environment.server.znodes.lastKey());
    }

    @Test
    void errorsContainPathsOfTheNamespace() {
        CompletionException thrown = assertThrows(
                CompletionException.class, client.settled(tenant.async().get("/missing", null))::join);

        assertEquals("/missing", ((NoNodeException) thrown.getCause()).path().orElseThrow());
    }

    @Test
    void namespaceSharesTheSessionAndItsCloseDoesNothing() {
        tenant.close();

        assertSame(whole.session(), tenant.session());
        assertEquals(SessionState.CONNECTED, whole.sessionState());
        assertTrue(client.settled(whole.namespace("/").async().exists("/", null))
                .join()
                .isPresent());
        assertThrows(BadArgumentsException.class, () -> whole.namespace("seven"));
        assertThrows(BadArgumentsException.class, () -> whole.namespace("/seven/"));
    }

    @Test
    void viewsWithTheSameRootShareTheirState() {
        Object state = tenant.runtime().shared(Object.class, Object::new);

        assertSame(state, whole.namespace("/tenants/seven").runtime().shared(Object.class, Object::new));
        assertSame(state, tenant.namespace("/").runtime().shared(Object.class, Object::new));
        assertNotSame(state, whole.runtime().shared(Object.class, Object::new));
    }

    @Test
    void stalledWorkIsListedByEachViewThatContainsItsPath() {
        new BackgroundWork(tenant, "/jobs", Runnable::run).stall(new IllegalStateException("stalled"));

        assertEquals(List.of("/jobs"), stalledPaths(tenant));
        assertEquals(List.of("/tenants/seven/jobs"), stalledPaths(whole));
        assertEquals(List.of("/"), stalledPaths(tenant.namespace("/jobs")));
        assertEquals(List.of(), stalledPaths(whole.namespace("/tenants/se")));
    }

    private static List<String> stalledPaths(PinfoldClient view) {
        return StalledWork.of(view).stream().map(StalledWork::path).toList();
    }
}
