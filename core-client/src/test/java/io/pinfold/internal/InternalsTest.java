package io.pinfold.internal;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Session;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class InternalsTest {
    @Test
    void partsThatDoNotBelongToAPinfoldClientAreRefusedWithTheRemedy() {
        List<Executable> uses = List.of(
                () -> Internals.of(foreign(Session.class)),
                () -> Internals.of(foreign(ClientRuntime.class)),
                () -> Internals.of(foreign(AsyncClient.class)));

        for (Executable use : uses) {
            Exception refusal = assertThrows(IllegalArgumentException.class, use);
            assertTrue(refusal.toString().contains("A RecipeClient must return"), refusal::toString);
        }
    }

    private static <T> T foreign(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            throw new AssertionError(method);
        }));
    }
}
