package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/** After any sequence of changes and deletions, a plain bean equals one that is freshly bound. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
@Tag("tunable")
class FreshBindingTest {
    private static final long SEED = Long.getLong("pinfold.seed", 1);
    private static final int STEPS = Integer.getInteger("pinfold.live.steps", 200);
    private static final List<String> KEYS = List.of(
            "shop/limit",
            "shop/maxWait",
            "shop/address",
            "shop/hosts",
            "shop/ports",
            "shop/ports[0]",
            "shop/routes/north",
            "shop/routes/south",
            "shop/pools/a/size",
            "shop/pools/a/tags",
            "shop/pools/b/size",
            "shop/main/size",
            "shop/main/tags",
            "shop/spare/size",
            "shop/spare/tags",
            "shop/range/from",
            "shop/range/to",
            "backend/host",
            "backend/port");
    private static final List<String> VALUES =
            List.of("1", "2", "3", "", "many", "4,5", "${backend.port:6}", "${backend.port:}", "${backend.host}");

    record Range(Integer from, Integer to) {}

    static class Pool {
        Integer size = 1;
        final Set<String> tags = new TreeSet<>();

        public void setSize(Integer size) {
            this.size = size;
        }

        public Set<String> getTags() {
            return tags;
        }
    }

    @ConfigurationProperties("shop")
    static class Shop {
        int limit = 10;
        Duration maxWait = Duration.ofSeconds(1);
        String address;
        List<String> hosts = new ArrayList<>(List.of("home"));
        final List<Integer> ports = new ArrayList<>();
        Map<String, Integer> routes = new TreeMap<>(Map.of("north", 0));
        final Map<String, Pool> pools = new TreeMap<>();
        final Pool main = new Pool();
        Pool spare;
        Range range;

        public void setLimit(int limit) {
            this.limit = limit;
        }

        public void setMaxWait(Duration maxWait) {
            this.maxWait = maxWait;
        }

        public void setAddress(String address) {
            this.address = address;
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setHosts(List<String> hosts) {
            this.hosts = hosts;
        }

        public List<Integer> getPorts() {
            return ports;
        }

        public Map<String, Integer> getRoutes() {
            return routes;
        }

        public void setRoutes(Map<String, Integer> routes) {
            this.routes = routes;
        }

        public Map<String, Pool> getPools() {
            return pools;
        }

        public Pool getMain() {
            return main;
        }

        public Pool getSpare() {
            return spare;
        }

        public void setSpare(Pool spare) {
            this.spare = spare;
        }

        public Range getRange() {
            return range;
        }

        public void setRange(Range range) {
            this.range = range;
        }
    }

    @Test
    void runningBeanEqualsAFreshOne(PinfoldClient client) {
        Random random = new Random(SEED);
        List<String> history = new ArrayList<>();
        String invalidKey = null;
        int compared = 0;
        try (var application = new LiveApplication(
                client,
                Shop.class,
                "shop.address=${backend.host:none}/api",
                "shop.ports=${backend.port:80}",
                "shop.main.size=2")) {
            for (int step = 0; step < STEPS; step++) {
                boolean isRepair = invalidKey != null && random.nextInt(4) > 0;
                String key = isRepair ? repairable(invalidKey, random) : KEYS.get(random.nextInt(KEYS.size()));
                if (!isRepair && random.nextInt(4) == 0) {
                    String deleted = random.nextInt(5) == 0 ? key.substring(0, key.lastIndexOf('/')) : key;
                    history.add("delete " + deleted);
                    application.delete(deleted);
                } else {
                    String value = isRepair ? "1" : VALUES.get(random.nextInt(VALUES.size()));
                    history.add(key + "=" + value);
                    application.set(key, value);
                }
                Shop fresh = new Shop();
                try {
                    Binder.get(application.context().getEnvironment()).bind("shop", Bindable.ofInstance(fresh));
                } catch (BindException invalid) {
                    invalidKey = invalid.getName().toString().replace('.', '/').replace("max-wait", "maxWait");
                    continue;
                }
                invalidKey = null;
                compared++;
                assertThat(application.bean(Shop.class))
                        .as("seed %d after %s", SEED, history)
                        .usingRecursiveComparison()
                        .isEqualTo(fresh);
            }
        }
        assertThat(compared).as("valid configurations").isGreaterThan(STEPS / 5);
    }

    /** The binder may name a whole map, whose entry has a circular placeholder. */
    private static String repairable(String invalidKey, Random random) {
        List<String> keys =
                KEYS.stream().filter(key -> key.startsWith(invalidKey)).toList();
        return keys.get(random.nextInt(keys.size()));
    }
}
