package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.Op;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.env.ConfigurableEnvironment;

@Tag("slow")
class WithheldChangesTest {
    static class NoBeans {}

    @SimulatedTest
    void onlyTheTransactionWithCiphertextWaitsAfterAnOutage(SimulatedEnsemble ensemble) throws Exception {
        var shop = new SimulatedApplication(ensemble, NoBeans.class, "user=a", "password=b", "min=1", "max=1").start();
        ConfigurableEnvironment environment = shop.context.getEnvironment();
        shop.source().withholdEncryptedChanges();

        ensemble.faults().isolate(shop.client);
        shop.publish("min=2");
        shop.publish("user=c", "password={cipher}00");
        shop.publish("max=2");
        ensemble.faults().disconnect(shop.client);
        ensemble.faults().restore(shop.client);
        ensemble.advance(Duration.ofMinutes(1));

        assertThat(Stream.of("user", "password", "min", "max").map(environment::getProperty))
                .containsExactly("a", "b", "2", "2");
    }

    /** The kinds of change of one setting, with its values before and after. Null stands for a missing znode. */
    enum Change {
        CREATE(null, "new"),
        CREATE_ENCRYPTED(null, "{cipher}01"),
        SET("old", "new"),
        ENCRYPT("old", "{cipher}01"),
        ENCRYPT_AGAIN("{cipher}00", "{cipher}01"),
        DECRYPT("{cipher}00", "new"),
        EMPTY("old", ""),
        DELETE("old", null),
        DELETE_ENCRYPTED("{cipher}00", null);

        private final @Nullable String before;
        private final @Nullable String after;

        Change(@Nullable String before, @Nullable String after) {
            this.before = before;
            this.after = after;
        }

        Op of(String key) {
            if (after == null) {
                return Op.delete("/config/" + key);
            }
            byte[] data = Codec.TEXT.encode(after);
            return before == null ? Op.create("/config/" + key, data) : Op.set("/config/" + key, data);
        }

        boolean needsRefresh() {
            return after != null && after.startsWith("{cipher}");
        }

        @Nullable
        String property() {
            return this == EMPTY ? null : after;
        }
    }

    static Stream<Arguments> pairs() {
        return Stream.of(Change.values())
                .flatMap(first -> Stream.of(Change.values())
                        .filter(second -> second.compareTo(first) >= 0)
                        .map(second -> Arguments.of(first, second)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void changesOfOneTransactionApplyTogether(Change first, Change second) throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            String[] settings = Stream.of("a=" + first.before, "b=" + second.before, "other=1")
                    .filter(setting -> !setting.endsWith("=null"))
                    .toArray(String[]::new);
            var shop = new SimulatedApplication(ensemble, NoBeans.class, settings).start();
            ConfigProperties source = shop.source();
            source.withholdEncryptedChanges();

            shop.transact(List.of(first.of("a"), second.of("b")));
            ensemble.advance(Duration.ofSeconds(2));

            if (first.needsRefresh() || second.needsRefresh()) {
                assertThat(Stream.of("a", "b").map(source::getProperty))
                        .as("the properties before the refresh")
                        .containsExactly(first.before, second.before);
                source.resumeAfterRefresh(new ConfigProperties(shop.tree, source.origin(), source.tls()));
            }
            assertThat(Stream.of("a", "b").map(source::getProperty))
                    .containsExactly(first.property(), second.property());
        });
    }
}
