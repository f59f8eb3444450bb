package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** After any sequence of transactions and deletions, a snapshot equals a freshly bound bean, and no published one changes. */
@Tag("slow")
@Tag("tunable")
class FreshSnapshotsTest {
    private static final int STEPS = Integer.getInteger("pinfold.live.steps", 150);
    private static final List<String> KEYS = List.of(
            "shop/limit",
            "shop/maxWait",
            "shop/hosts",
            "shop/hosts[0]",
            "shop/routes/north",
            "shop/routes/South",
            "shop/pools/a/size",
            "shop/pools/a/tags",
            "shop/pools/b/unknown",
            "shop/main/size",
            "shop/main/tags",
            "shared/first",
            "shared/second");
    private static final List<String> VALUES =
            List.of("1", "2", "3", "4", "", "5,6", "${shared.first:7}", "${shared.second:}");

    record Pool(Integer size, List<String> tags) {}

    @ConfigurationProperties("shop")
    record Immutable(
            @DefaultValue("10") int limit,
            Duration maxWait,
            List<String> hosts,
            Map<String, Integer> routes,
            Map<String, Pool> pools,
            Pool main) {
        @Override
        public String toString() {
            return Arrays.asList(limit, maxWait, hosts, sorted(routes), sorted(pools), main)
                    .toString();
        }

        private static Map<String, ?> sorted(Map<String, ?> map) {
            return map == null ? null : new TreeMap<>(map);
        }
    }

    /** Its setters accumulate, so binding an old instance again would show. */
    @ConfigurationProperties("shop")
    static class Mutable {
        private final List<String> hosts = new ArrayList<>(List.of("home"));
        private final Map<String, Integer> routes = new TreeMap<>(Map.of("north", 0));
        private int limit = 10;

        public void setLimit(int limit) {
            this.limit += limit;
        }

        public void setHosts(List<String> more) {
            hosts.addAll(more);
        }

        public Map<String, Integer> getRoutes() {
            return routes;
        }

        @Override
        public String toString() {
            return List.of(limit, hosts, routes).toString();
        }
    }

    @EnableConfigurationProperties({Immutable.class, Mutable.class})
    static class Shop {}

    @SimulatedTest(seeds = 3)
    void recordEqualsAFreshOne(SimulatedEnsemble ensemble) throws Exception {
        compare(ensemble, Immutable.class);
    }

    @SimulatedTest(seeds = 3)
    void beanWithSettersEqualsAFreshOne(SimulatedEnsemble ensemble) throws Exception {
        compare(ensemble, Mutable.class);
    }

    private static void compare(SimulatedEnsemble ensemble, Class<?> type) throws InterruptedException {
        var shop = new SimulatedApplication(ensemble, Shop.class, "shop/limit=1").start();
        Live<?> live = shop.follow(type);
        Random random = new Random(ensemble.seed());
        List<String> history = new ArrayList<>();
        IdentityHashMap<Object, String> published = new IdentityHashMap<>();
        boolean isValid = true;
        for (int step = 0; step < STEPS; step++) {
            Object before = live.get();
            published.putIfAbsent(before, before.toString());
            history.add(random.nextInt(isValid ? 4 : 2) == 0 ? delete(shop, random) : change(shop, random));
            try {
                Object fresh = Binder.get(shop.context.getEnvironment()).bindOrCreate("shop", type);
                assertThat(live.get()).as("after %s", history).hasToString(fresh.toString());
                isValid = true;
            } catch (BindException invalid) {
                assertThat(live.get()).as("after %s", history).isSameAs(before);
                assertThat(shop.properties.rejectingBeans())
                        .as("after %s", history)
                        .anyMatch(name -> name.endsWith(type.getName()));
                isValid = false;
            }
            published.forEach((snapshot, text) ->
                    assertThat(snapshot).as("after %s", history).hasToString(text));
        }
        assertThat(published).hasSizeGreaterThan(STEPS / 15);
    }

    private static String change(SimulatedApplication shop, Random random) throws InterruptedException {
        String[] settings = new String[1 + random.nextInt(3)];
        Arrays.setAll(settings, index -> pick(KEYS, random) + '=' + pick(VALUES, random));
        shop.change(settings);
        return Arrays.toString(settings);
    }

    /** Deletes one key, or empties all of them in one transaction. */
    private static String delete(SimulatedApplication shop, Random random) throws InterruptedException {
        if (random.nextInt(4) == 0) {
            shop.change(KEYS.stream().map(key -> key + '=').toArray(String[]::new));
            return "empty all";
        }
        String key = pick(KEYS, random);
        shop.delete(key);
        return "delete " + key;
    }

    private static String pick(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
