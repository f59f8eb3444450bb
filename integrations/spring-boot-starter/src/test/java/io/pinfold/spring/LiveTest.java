package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.client.Subscription;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import jakarta.annotation.PostConstruct;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.MapPropertySource;

/** When {@link Live} publishes a snapshot, and what the snapshot contains. */
@Tag("slow")
class LiveTest {
    @ConfigurationProperties("backend")
    record Backend(String host, @DefaultValue("80") int port, String id) {}

    @ConfigurationProperties("pool")
    static class Pool {
        final AtomicInteger creations;
        final List<String> ids = new ArrayList<>();
        int size = 1;
        char[] secret = {};
        String token = "";

        @Value("${owner:nobody}")
        String owner;

        Pool(AtomicInteger creations) {
            this.creations = creations;
        }

        public void setSize(int size) {
            this.size = size;
        }

        public List<String> getIds() {
            return ids;
        }

        public void setSecret(char[] secret) {
            this.secret = secret;
        }

        @PostConstruct
        void init() {
            creations.incrementAndGet();
            if (size < 0 || owner.equals("unknown")) {
                throw new IllegalStateException("The pool is invalid");
            }
            token = new String(secret);
            Arrays.fill(secret, '*');
        }
    }

    @Configuration
    @EnableConfigurationProperties(Backend.class)
    static class Shop {
        @Bean
        AtomicInteger creations() {
            return new AtomicInteger();
        }

        @Bean({"pool", "alias"})
        @Primary
        Pool pool() {
            return new Pool(creations());
        }

        @Bean
        @ConfigurationProperties("spare")
        Pool spare() {
            Pool pool = new Pool(new AtomicInteger());
            pool.setSize(7);
            return pool;
        }
    }

    private static SimulatedApplication start(SimulatedEnsemble ensemble, String... settings)
            throws InterruptedException {
        return new SimulatedApplication(ensemble, Shop.class, settings).start();
    }

    @SimulatedTest
    void transactionYieldsOneSnapshotAndLeavesTheOrdinaryRecord(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "backend/host=a");
        List<Backend> calls = new ArrayList<>();
        shop.follow(Backend.class).onChange((old, now) -> calls.addAll(List.of(old, now)));

        shop.change("backend/host=b", "backend/port=2");

        assertThat(calls).containsExactly(new Backend("a", 80, null), new Backend("b", 2, null));
        assertThat(shop.context.getBeansOfType(Backend.class).values()).containsExactly(calls.get(0));
    }

    @SimulatedTest
    void snapshotIsCreatedOncePerChangeAsAtARestart(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "pool/size=2");
        Live<Pool> live = shop.follow(Pool.class);
        Pool first = live.get();

        shop.change("owner=ada");
        assertThat(first.creations).as("the bean and one snapshot").hasValue(2);
        shop.change("pool/size=3", "pool/secret=abc");

        assertThat(first.creations).hasValue(3);
        assertThat(live.get()).extracting("size", "token", "owner").containsExactly(3, "abc", "ada");
        assertThat(first.size).isEqualTo(2);
        assertThat(shop.context.getBean(Pool.class).size).isEqualTo(3);
    }

    @SimulatedTest
    void namedBeanHasThePrefixAndDefaultsOfItsMethod(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "spare/size=2");
        Live<Pool> spare = Live.follow(shop.context, "spare", Pool.class);
        assertThat(spare.get().size).isEqualTo(2);

        shop.delete("spare/size");

        assertThat(spare.get().size).isEqualTo(7);
        assertThat(Live.follow(shop.context, "alias", Pool.class)).isSameAs(shop.follow(Pool.class));
    }

    @SimulatedTest
    void repeatedOverriddenAndUnknownSettingsPublishNothing(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "pool/size=2");
        shop.context
                .getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("arguments", Map.of("pool.secret", "fixed")));
        Live<Pool> live = shop.follow(Pool.class);
        Pool first = live.get();

        shop.change("pool/size=${missing:2}", "pool/secret=other", "pool/colour=red");

        assertThat(live.get()).isSameAs(first);
    }

    @SimulatedTest
    void randomValueStaysUntilAChangeOfItsTextIsAccepted(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "backend/id=${zone:a}-${random.uuid}");
        Live<Backend> live = shop.follow(Backend.class);
        String drawn = shop.context.getBean(Backend.class).id();

        shop.change("zone=b", "backend/port=many");
        shop.change("zone=a", "backend/port=2");
        assertThat(live.get()).isEqualTo(new Backend(null, 2, drawn));

        shop.change("zone=b");
        String second = live.get().id();
        shop.change("backend/port=3");
        assertThat(live.get().id()).startsWith("b-").isEqualTo(second);
    }

    @SimulatedTest
    void randomCollectionsAndArraysAreEqualButNotShared(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "pool/ids=x,${random.uuid}", "pool/secret=${random.value}");
        Pool ordinary = shop.context.getBean(Pool.class);
        Live<Pool> live = shop.follow(Pool.class);

        shop.change("pool/size=2");

        assertThat(live.get().size).isEqualTo(2);
        assertThat(live.get().ids).hasSize(2).isEqualTo(ordinary.ids).isNotSameAs(ordinary.ids);
        assertThat(live.get().token).isNotEmpty().isEqualTo(ordinary.token);
    }

    @SimulatedTest
    void failureOfAnInitMethodHoldsBackOnlyItsOwnSnapshot(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "pool/size=${size:2}");
        Live<Pool> pool = shop.follow(Pool.class);
        Live<Backend> backend = shop.follow(Backend.class);
        Pool valid = pool.get();

        shop.change("size=-1", "backend/port=2");
        assertThat(backend.get().port()).isEqualTo(2);
        assertThat(shop.properties.rejectingBeans()).containsExactly("pool");
        assertThat(shop.properties.hasAcceptedAll()).isFalse();

        shop.delete("size");
        assertThat(pool.get()).isSameAs(valid);
        assertThat(shop.properties.rejectingBeans()).isEmpty();
        assertThat(shop.properties.hasAcceptedAll()).isTrue();
    }

    @SimulatedTest
    void writingASettingAgainRepeatsAFailedCreation(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "pool/size=2");
        Live<Pool> live = shop.follow(Pool.class);
        shop.change("owner=unknown", "pool/size=3");
        shop.change("owner=ada");
        assertThat(live.get().size).isEqualTo(2);

        shop.change("pool/size=3");

        assertThat(live.get().size).isEqualTo(3);
    }

    @SimulatedTest
    void followThrowsWhileTheConfigurationIsInvalid(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "backend/port=1");
        shop.change("backend/port=many");
        assertThatThrownBy(() -> shop.follow(Backend.class)).isInstanceOf(BeansException.class);

        shop.change("backend/port=2");
        assertThat(shop.follow(Backend.class).get().port()).isEqualTo(2);
    }

    @SimulatedTest
    void changeThatIsRevertedDuringTheStartDoesNotStay(SimulatedEnsemble ensemble) throws Exception {
        var shop = new SimulatedApplication(ensemble, Shop.class, "backend/port=1");
        shop.change("backend/port=2");
        Live<Backend> live = shop.follow(Backend.class);
        shop.change("backend/port=1");

        shop.start();

        assertThat(live.get().port()).isEqualTo(1);
    }

    @SimulatedTest(seeds = 3)
    void snapshotsButTheFirstWaitWhileTheTreeIsTorn(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "backend/host=h0", "backend/port=0", "pool/size=0");
        Live<Backend> live = shop.follow(Backend.class);
        List<Backend> published = new ArrayList<>();
        live.onChange((old, now) -> published.add(now));
        var source = (ConfigProperties)
                shop.context.getEnvironment().getPropertySources().get(ConfigProperties.NAME);
        ensemble.faults().delayCallbacks(shop.client, Duration.ofSeconds(2));

        int port = 0;
        while (live.get().host().equals(source.getProperty("backend.host"))) {
            assertThat(++port).as("transactions until a snapshot waits").isLessThan(5000);
            shop.publish("backend/host=h" + port, "backend/port=" + port, "pool/size=" + port);
            ensemble.advance(Duration.ofMillis(100));
        }

        assertThat(source.isTorn()).isTrue();
        assertThat(shop.properties.hasAcceptedAll()).isFalse();
        assertThat(shop.follow(Pool.class).get().size).hasToString((String) source.getProperty("pool.size"));
        ensemble.advance(Duration.ofMinutes(5));
        assertThat(published)
                .allMatch(each -> each.host().equals("h" + each.port()))
                .endsWith(new Backend("h" + port, port, null));
        assertThat(shop.follow(Pool.class).get().size).isEqualTo(port);
        assertThat(shop.properties.hasAcceptedAll()).isTrue();
    }

    @SimulatedTest
    void closedSubscriptionGetsNoCalls(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "backend/port=1");
        List<Integer> ports = new ArrayList<>();
        Subscription subscription = shop.follow(Backend.class).onChange((old, now) -> ports.add(now.port()));

        shop.change("backend/port=2");
        subscription.close();
        shop.change("backend/port=3");

        assertThat(ports).containsExactly(2);
    }

    @SimulatedTest
    void closingContextCreatesNoSnapshotAndDropsPendingCalls(SimulatedEnsemble ensemble) throws Exception {
        var shop = start(ensemble, "backend/port=1");
        Live<Backend> live = shop.follow(Backend.class);
        List<Backend> calls = new ArrayList<>();
        live.onChange((old, now) -> calls.add(now));
        shop.context.getDefaultListableBeanFactory().registerDisposableBean("slow", () -> {
            shop.publish("backend/port=3");
            ensemble.advance(Duration.ofMinutes(1));
        });
        ensemble.faults().delayCallbacks(shop.client, Duration.ofSeconds(2));
        shop.publish("backend/port=2");
        ensemble.until(() -> live.get().port() == 2);
        calls.clear();

        shop.context.close();

        assertThat(shop.context.getEnvironment().getProperty("backend.port")).isEqualTo("3");
        assertThat(live.get().port()).isEqualTo(2);
        assertThat(calls).isEmpty();
    }
}
