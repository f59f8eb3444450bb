package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.ConfigValue;
import io.pinfold.framework.Codec;
import io.pinfold.groups.Group;
import io.pinfold.internal.lease.ApplicationCodec;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@PinfoldTest
@Timeout(180)
class CodecClassLoaderTest {
    private final ClassLoader original = Thread.currentThread().getContextClassLoader();
    private final ClassLoader application = new ClassLoader(original) {};
    private final List<ClassLoader> seen = new CopyOnWriteArrayList<>();
    private final Codec<String> codec =
            Codec.of(text -> noted(Codec.TEXT.encode(text)), bytes -> noted(Codec.TEXT.decode(bytes)));

    private <T> T noted(T result) {
        seen.add(Thread.currentThread().getContextClassLoader());
        return result;
    }

    @AfterEach
    void restoreTheLoader() {
        Thread.currentThread().setContextClassLoader(original);
    }

    @Test
    void everyRecipeRunsItsCodecWithTheApplicationsLoader(PinfoldClient client) throws Exception {
        Thread.currentThread().setContextClassLoader(application);
        try (AtomicValue<String> value = AtomicValue.at(client, "/value", codec, "");
                ConfigTree config = ConfigTree.at(client, "/config");
                Group<String> group = Group.at(client, "/group", codec);
                WorkQueue<String> queue = WorkQueue.at(client, "/queue", codec)) {
            ConfigValue<String> setting = config.value("key", codec, "");
            config.update("key", codec, "", old -> "set");
            restoreTheLoader();

            value.update(old -> "set");
            group.join("member", "payload");
            assertThat(group.awaitSize(1, Duration.ofMinutes(1))).isPresent();
            queue.put("item");
            assertThat(queue.take().item()).isEqualTo("item");
            await().until(() -> setting.get().equals("set"));
        }

        assertThat(seen).containsOnly(application);
        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(original);
    }

    @Test
    void callerWhoseLoaderFindsMoreClassesKeepsIt() {
        Codec<String> bound = new ApplicationCodec<>(codec);
        Thread.currentThread().setContextClassLoader(application);

        assertThat(bound.decode(bound.encode("text"))).isEqualTo("text");

        assertThat(seen).containsOnly(application);
    }
}
