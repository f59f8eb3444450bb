package io.pinfold.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.client.AsyncClient;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SyncedReadTest {
    private final List<String> calls = new ArrayList<>();
    private final CompletableFuture<Void> sync = new CompletableFuture<>();
    private final AsyncClient async = (AsyncClient) Proxy.newProxyInstance(
            AsyncClient.class.getClassLoader(), new Class<?>[] {AsyncClient.class}, (proxy, method, arguments) -> {
                calls.add(method.getName());
                return method.getName().equals("sync") ? sync : CompletableFuture.completedFuture(Optional.empty());
            });

    @Test
    void readIsSentOnlyAfterTheSyncHasSucceeded() {
        var read = SyncedRead.exists(async, "/a");
        assertFalse(read.isDone());
        assertEquals(List.of("sync"), calls);

        sync.complete(null);

        assertEquals(Optional.empty(), read.join());
        assertEquals(List.of("sync", "exists"), calls);
    }

    @Test
    void failedSyncFailsTheRead() {
        var read = SyncedRead.exists(async, "/a");

        sync.completeExceptionally(PinfoldException.of(ErrorCode.CONNECTION_LOSS, "/a"));

        assertTrue(read.isCompletedExceptionally());
        assertEquals(List.of("sync"), calls);
    }
}
