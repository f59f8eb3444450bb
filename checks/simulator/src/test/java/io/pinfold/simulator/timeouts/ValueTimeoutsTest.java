package io.pinfold.simulator.timeouts;

import static io.pinfold.simulator.timeouts.Scene.OPERATION_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counters, IDs and settings have no timeout of their own: the operation timeout bounds their time without progress. */
@Tag("slow")
class ValueTimeoutsTest {
    private static final Duration LIMIT = OPERATION_TIMEOUT.plusMillis(100);

    private record Ended(Duration took, boolean isUnknown) {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyChangeOfACounterEndsWithinTheOperationTimeout(boolean isSilent) throws Exception {
        Scene.run(scene -> {
            PinfoldClient client = scene.connectedClient();
            DistributedCounter counter = DistributedCounter.at(client, "/counter");
            counter.incrementAndGet();
            if (isSilent) {
                scene.pauseServer(Duration.ofMinutes(2));
            } else {
                scene.killServer(client);
            }

            List<CompletableFuture<Ended>> calls = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                Duration start = scene.now();
                calls.add(counter.addAsync(1)
                        .handle((value, failure) -> new Ended(
                                scene.now().minus(start),
                                Failures.causeOf(failure) instanceof OutcomeUnknownException)));
                scene.advance(Duration.ofSeconds(i % 3 * 2L));
            }

            for (int i = 0; i < calls.size(); i++) {
                Ended ended = Waiting.forever(calls.get(i));
                assertTrue(ended.took().compareTo(LIMIT) <= 0, ended::toString);
                assertTrue(ended.took().compareTo(OPERATION_TIMEOUT) >= 0, ended::toString);
                assertFalse(i > 1 && ended.isUnknown(), "Only the first transaction can have been sent");
            }
            if (!isSilent) {
                scene.restartServer();
            }
            scene.advance(Duration.ofMinutes(3));
            long unknown =
                    calls.stream().filter(call -> call.join().isUnknown()).count();
            assertTrue(counter.incrementAndGet() <= 2 + unknown, "A change that failed without effect was made");
        });
    }

    @Test
    void changeThatNeedsSeveralSlowRequestsSucceeds() throws Exception {
        Scene.run(scene -> {
            DistributedCounter counter = DistributedCounter.at(scene.connectedClient(), "/counter");
            scene.setFsync(Duration.ofSeconds(5));
            Duration start = scene.now();

            assertEquals(1, counter.incrementAndGet());

            assertTrue(scene.now().minus(start).compareTo(OPERATION_TIMEOUT) > 0, "The server was not slow enough");
        });
    }

    @Test
    void oneConflictAfterALongDelayDoesNotEndTheChangeOfACounter() throws Exception {
        Scene.run(scene -> {
            DistributedCounter counter = DistributedCounter.at(scene.connectedClient(), "/counter");
            DistributedCounter other = DistributedCounter.at(scene.connectedClient(), "/counter");
            other.incrementAndGet();
            scene.setFsync(Duration.ofSeconds(6));
            scene.pauseServer(Duration.ofSeconds(4));

            CompletableFuture<Long> delayed = counter.addAsync(1);
            scene.advance(Duration.ofSeconds(9));
            other.incrementAndGet();

            assertEquals(3, Waiting.forever(delayed));
        });
    }

    @Test
    void oneConflictAfterALongDelayDoesNotEndAnUpdate() throws Exception {
        Scene.run(scene -> {
            PinfoldClient other = scene.connectedClient();
            ConfigTree config = ConfigTree.at(scene.connectedClient(), "/config");
            config.update("limit", Codec.INT_TEXT, 0, limit -> 1);
            List<Integer> seen = new ArrayList<>();

            scene.pauseServer(Duration.ofSeconds(10));
            var updated = config.updateAsync("limit", Codec.INT_TEXT, 0, limit -> {
                if (seen.isEmpty()) {
                    var _ = other.async().set("/config/limit", Codec.INT_TEXT.encode(5), -1);
                    scene.setFsync(Duration.ofSeconds(6));
                }
                seen.add(limit);
                return limit + 1;
            });

            assertEquals(6, Waiting.forever(updated).value());
            assertEquals(List.of(1, 5), seen);
        });
    }
}
