package io.pinfold.config;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.EnsembleExtension;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

@PinfoldTest
class UnknownValueInCallbackTest {
    private final String root = "/" + UUID.randomUUID() + "/config";

    @Test
    void onlyCallbackThreadGetsTheValueOfAnotherProcess(PinfoldClient running) throws Exception {
        ConfigTree first = ConfigTree.at(running, root);
        ConfigValue<Integer> days = first.value("days", Codec.INT_TEXT, 30);
        first.publish(Map.of("days", Codec.TEXT.encode("365")));
        await().until(() -> days.get() == 365);
        first.publish(Map.of("days", Codec.TEXT.encode("400d")));
        await().until(() -> !first.refusals().isEmpty());

        String servers = EnsembleExtension.current().orElseThrow().connectString();
        try (ExecutorService callbacks = Executors.newSingleThreadExecutor();
                PinfoldClient starting =
                        PinfoldClient.builder(servers).callbacks(callbacks).build()) {
            ConfigTree second = ConfigTree.at(starting, root);
            second.awaitReady(Duration.ofMinutes(1));

            CompletableFuture<Integer> read = CompletableFuture.supplyAsync(
                    () -> second.value("days", Codec.INT_TEXT, 30).get(), callbacks);

            assertEquals(365, read.get());
        }
    }
}
