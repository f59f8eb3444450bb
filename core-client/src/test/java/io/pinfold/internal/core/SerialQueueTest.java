package io.pinfold.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.client.UserCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A serial queue continues after the heap was full. */
class SerialQueueTest {
    private final List<Runnable> turns = new ArrayList<>();
    private final List<String> ran = new ArrayList<>();
    private boolean isFull = true;

    @Test
    void taskRunsAfterOneWhoseFailureCouldNotBeLogged() {
        SerialQueue queue = new SerialQueue(turns::add, 10, Runnable::run);
        queue.execute(this::allocate);
        queue.execute(() -> ran.add("next"));

        assertFalse(UserCode.call(() -> {
                    turns.forEach(Runnable::run);
                    return true;
                })
                .isCompletedExceptionally());
        assertEquals(List.of("next"), ran);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tasksRunOnceAndInOrderAfterTheExecutorHasThrown(boolean keptTheTurn) {
        Executor executor = turn -> {
            if (keptTheTurn || !isFull) {
                turns.add(turn);
            }
            allocate();
        };
        SerialQueue queue = new SerialQueue(executor, 10, Runnable::run);
        assertThrows(OutOfMemoryError.class, () -> queue.execute(() -> ran.add("first")));
        isFull = false;

        queue.execute(() -> ran.add("second"));
        turns.forEach(Runnable::run);

        assertEquals(List.of("first", "second"), ran);
    }

    private void allocate() {
        if (isFull) {
            throw new OutOfMemoryError("planted");
        }
    }
}
