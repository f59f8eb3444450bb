package io.pinfold.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.ConnectionLostException;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.session.SaslExchange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Exceptions of users' code end in the call's future, and the client keeps working. */
class UserCodeInClientTest {
    static Throwable[] anything() {
        return UserCodeTest.anything();
    }

    private static Throwable failure(CompletableFuture<?> call) {
        assertTrue(call.isDone(), "still waiting");
        return assertThrows(CompletionException.class, call::join).getCause();
    }

    @ParameterizedTest
    @MethodSource("anything")
    void retryPolicyThatThrowsFailsItsCallOnly(Throwable thrown) {
        VirtualClient client = new VirtualClient(
                VirtualClient.builder().retry(attempt -> UserCodeTest.throwIt(thrown) == null ? null : null));
        client.cut();
        var read = client.calls.get("/", null);
        var write = client.calls.set("/", null, -1);
        client.environment.pass(500 * VirtualClient.MILLI);

        Throwable lost = assertInstanceOf(ConnectionLostException.class, failure(read));
        assertEquals(List.of(thrown), Arrays.asList(lost.getSuppressed()));
        assertInstanceOf(OutcomeUnknownException.class, failure(write));
        assertEquals("/", client.settled(client.calls.get("/", null)).join().path());
    }

    @ParameterizedTest
    @MethodSource("anything")
    void observerThatThrowsDisturbsNeitherCallsNorOtherObservers(Throwable thrown) {
        List<String> seen = new ArrayList<>();
        VirtualClient client = new VirtualClient(VirtualClient.builder()
                .observer(new ClientObserver() {
                    @Override
                    public void called(Call call) {
                        UserCodeTest.throwIt(thrown);
                    }

                    @Override
                    public void sessionChanged(Session session, SessionState state) {
                        UserCodeTest.throwIt(thrown);
                    }
                })
                .observer(new ClientObserver() {
                    @Override
                    public void called(Call call) {
                        seen.add(call.path());
                    }
                }));

        assertEquals("/", client.settled(client.calls.get("/", null)).join().path());
        assertEquals(List.of("/"), seen);
    }

    @ParameterizedTest
    @MethodSource("anything")
    void providerOfAccessControlThatThrowsFailsTheCreation(Throwable thrown) {
        VirtualClient client = new VirtualClient(VirtualClient.builder().acl(path -> {
            UserCodeTest.throwIt(thrown);
            return List.of();
        }));

        for (var call : List.of(
                client.calls.create("/a", null, CreateOptions.PERSISTENT),
                client.calls.create("/a", null, CreateOptions.PERSISTENT.withGuard()),
                client.calls.multi(List.of(Op.create("/a", null))))) {
            assertInstanceOf(BadArgumentsException.class, failure(client.settled(call)));
        }
        assertEquals(List.of(), client.environment.server.requests);
    }

    @ParameterizedTest
    @MethodSource("anything")
    void ruleThatThrowsFailsTheChange(Throwable thrown) {
        VirtualClient client = new VirtualClient(VirtualClient.builder().rule(change -> {
            UserCodeTest.throwIt(thrown);
            return null;
        }));

        assertInstanceOf(BadArgumentsException.class, failure(client.settled(client.calls.delete("/a", -1))));
        assertEquals(List.of(), client.environment.server.requests);
    }

    @ParameterizedTest
    @MethodSource("anything")
    void supplierOfAPasswordThatThrowsEndsTheLogin(Throwable thrown) throws SaslExchange.Refused {
        DigestMd5Client login = new DigestMd5Client("user", () -> {
            UserCodeTest.throwIt(thrown);
            return new char[0];
        });
        login.begin();
        byte[] challenge = "realm=\"zk-sasl-md5\",nonce=\"n\",charset=utf-8,algorithm=md5-sess,qop=\"auth\""
                .getBytes(java.nio.charset.StandardCharsets.UTF_8);

        SaslExchange.Refused refused = assertThrows(SaslExchange.Refused.class, () -> login.answer(challenge));

        assertTrue(refused.getMessage().contains("the password supplier failed"), refused.getMessage());
    }

    @Test
    void tasksThatAnExecutorDroppedRunElsewhere() {
        ArrayDeque<Runnable> accepted = new ArrayDeque<>();
        AtomicBoolean isShutDown = new AtomicBoolean();
        FallbackExecutor callbacks = new FallbackExecutor(
                task -> {
                    if (isShutDown.get()) {
                        throw new RejectedExecutionException();
                    }
                    accepted.add(task);
                },
                Runnable::run);
        List<String> ran = new ArrayList<>();
        callbacks.execute(() -> ran.add("task"));
        callbacks.runDropped();
        assertEquals(List.of(), ran, "the executor is busy");

        isShutDown.set(true);
        callbacks.runDropped();
        accepted.forEach(Runnable::run); // a task that was dropped after all runs once

        assertEquals(List.of("task"), ran);
    }

    @ParameterizedTest
    @MethodSource("anything")
    void tasksThatAnExecutorRefusesRunElsewhere(Throwable refusal) {
        ArrayDeque<Runnable> fallback = new ArrayDeque<>();
        SerialCallbackExecutor callbacks =
                new SerialCallbackExecutor(new FallbackExecutor(task -> UserCodeTest.throwIt(refusal), fallback::add));
        List<String> ran = new ArrayList<>();

        callbacks.execute(() -> ran.add("first"));
        callbacks.execute(() -> ran.add("second"));
        fallback.remove().run();
        callbacks.execute(() -> ran.add("third"));
        fallback.remove().run();

        assertEquals(List.of("first", "second", "third"), ran);
    }
}
