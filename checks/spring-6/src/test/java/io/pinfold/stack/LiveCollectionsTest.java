package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Collections of a bean that requests read while the configuration changes. */
@PinfoldTest
@ExtendWith(OutputCaptureExtension.class)
@Timeout(180)
@Tag("slow")
class LiveCollectionsTest {
    @ConfigurationProperties("shop")
    static class Shop {
        List<String> plain = new ArrayList<>();
        List<String> guarded = Collections.synchronizedList(new ArrayList<>());
        Set<String> sorted = Collections.synchronizedSet(new TreeSet<>());
        Set<String> concurrent = ConcurrentHashMap.newKeySet();
        List<String> immutable = List.of();
        Map<String, String> routes = new ConcurrentHashMap<>();
        final List<String> fixed = new ArrayList<>();
        Set<String> added = ConcurrentHashMap.newKeySet();

        public List<String> getPlain() {
            return plain;
        }

        public void setPlain(List<String> plain) {
            this.plain = plain;
        }

        public List<String> getGuarded() {
            return guarded;
        }

        public void setGuarded(List<String> guarded) {
            this.guarded = guarded;
        }

        public Set<String> getSorted() {
            return sorted;
        }

        public void setSorted(Set<String> sorted) {
            this.sorted = sorted;
        }

        public Set<String> getConcurrent() {
            return concurrent;
        }

        public void setConcurrent(Set<String> concurrent) {
            this.concurrent = concurrent;
        }

        public Map<String, String> getRoutes() {
            return routes;
        }

        public void setRoutes(Map<String, String> routes) {
            this.routes = routes;
        }

        public List<String> getFixed() {
            return fixed;
        }

        public Set<String> getAdded() {
            return added;
        }

        public void setAdded(Set<String> more) {
            added.addAll(more);
        }

        public List<String> getImmutable() {
            return immutable;
        }

        public void setImmutable(List<String> hosts) {
            immutable = List.copyOf(hosts);
        }

        Map<String, Collection<String>> all() {
            return Map.of(
                    "plain",
                    plain,
                    "guarded",
                    guarded,
                    "sorted",
                    sorted,
                    "concurrent",
                    concurrent,
                    "immutable",
                    immutable,
                    "fixed",
                    fixed,
                    "added",
                    added);
        }
    }

    private static LiveApplication start(PinfoldClient client) {
        return new LiveApplication(
                client,
                Shop.class,
                new Shop()
                        .all().keySet().stream()
                                .map(name -> "shop." + name + "=a,b")
                                .toArray(String[]::new));
    }

    @Test
    void changeOfAnotherSettingDisturbsNoReader(PinfoldClient client) {
        try (LiveApplication application = start(client)) {
            Shop shop = application.bean(Shop.class);
            var readers = shop.all().values().stream().map(Collection::iterator).toList();

            application.set("shop/routes/north", "1");

            assertThat(shop.routes).containsKey("north");
            assertThat(readers)
                    .allSatisfy(reader -> assertThat(reader).toIterable().containsExactly("a", "b"));
            assertThat(shop.all().values()).allSatisfy(each -> assertThat(each).containsExactly("a", "b"));
        }
    }

    @Test
    void everyKindOfCollectionFollowsItsSettingAndKeepsItsClass(PinfoldClient client) {
        try (LiveApplication application = start(client)) {
            Shop shop = application.bean(Shop.class);
            shop.all().forEach((name, before) -> {
                application.set("shop/" + name, "d,c");
                assertThat(shop.all().get(name))
                        .as(name)
                        .containsExactlyInAnyOrder("c", "d")
                        .hasSameClassAs(before);
            });
            assertThat(shop.sorted).containsExactly("c", "d");
        }
    }

    @Test
    void collectionWithASetterIsReplaced(PinfoldClient client) {
        try (LiveApplication application = start(client)) {
            Shop shop = application.bean(Shop.class);
            for (String name : List.of("plain", "guarded", "concurrent")) {
                Collection<String> saved = shop.all().get(name);
                application.set("shop/" + name, "c");
                assertThat(saved).as(name).containsExactly("a", "b");
            }

            Map<String, String> saved = shop.routes;
            application.set("shop/routes/north", "1");
            application.set("shop/routes/south", "2");
            application.delete("shop/routes/north");

            assertThat(saved).isEmpty();
            assertThat(shop.routes).containsOnlyKeys("south").isInstanceOf(ConcurrentHashMap.class);
        }
    }

    @ConfigurationProperties("shop")
    static class Guarded extends Shop {
        Guarded() {
            routes = Collections.synchronizedMap(new HashMap<>());
        }
    }

    @Test
    void synchronizedCollectionKeepsItsClassAfterADeletion(PinfoldClient client) {
        try (var application = new LiveApplication(client, Guarded.class, "shop.sorted=b,a")) {
            application.set("shop/sorted", "c");
            application.set("shop/routes/north", "1");
            application.delete("shop");

            Shop shop = application.bean(Guarded.class);
            assertThat(shop.sorted).containsExactly("a", "b").hasSameClassAs(new Guarded().sorted);
            assertThat(shop.routes).isEmpty();
            assertThat(shop.routes).hasSameClassAs(new Guarded().routes);
        }
    }

    @ConfigurationProperties("shop")
    @SuppressWarnings("DoubleBraceInitialization")
    static class Anonymous extends Shop {
        Anonymous() {
            plain = new ArrayList<>() {
                {
                    add("default");
                }
            };
            routes = new ConcurrentHashMap<>() {
                {
                    put("default", "0");
                }
            };
        }
    }

    @Test
    void anonymousCollectionFollowsItsSettingAndReturnsToItsDefault(PinfoldClient client) {
        try (var application = new LiveApplication(client, Anonymous.class)) {
            Shop shop = application.bean(Anonymous.class);
            application.set("shop/plain", "a");
            application.set("shop/routes/north", "1");
            assertThat(shop.plain).containsExactly("a");
            assertThat(shop.routes).containsOnlyKeys("default", "north");

            application.delete("shop");
            assertThat(shop.plain).containsExactly("default");
            assertThat(shop.routes).containsOnlyKeys("default").isInstanceOf(ConcurrentHashMap.class);
        }
    }

    /** The binder calls the setters in alphabetical order, and those without a getter last. */
    @ConfigurationProperties("shop")
    static class Dependent {
        final List<String> hosts = new ArrayList<>();
        List<String> paths = new ArrayList<>();
        String base;
        Shop branch = new Shop();
        String summary;

        public String getBase() {
            return base;
        }

        public void setBase(String base) {
            this.base = base;
        }

        public List<String> getHosts() {
            return hosts;
        }

        public List<String> getPaths() {
            return paths;
        }

        public void setPaths(List<String> relative) {
            paths = new ArrayList<>(relative);
            paths.replaceAll(path -> base + path);
        }

        public Shop getBranch() {
            return branch;
        }

        public void setBranch(Shop branch) {
            this.branch = branch;
            summary = base + branch.fixed;
        }

        public void setStandby(String host) {
            hosts.add(host);
        }
    }

    @Test
    void settersMayBuildOnEachOther(PinfoldClient client) {
        try (var application = new LiveApplication(
                client, Dependent.class, "shop.hosts=a", "shop.paths=/x", "shop.standby=b", "shop.branch.fixed=f")) {
            application.set("shop/base", "old");
            application.set("shop/standby", "c");
            application.set("shop/base", "new");

            assertThat(application.bean(Dependent.class).paths).containsExactly("new/x");
            assertThat(application.bean(Dependent.class).summary).isEqualTo("new[f]");
            assertThat(application.bean(Dependent.class).hosts).containsExactly("a", "c");
        }
    }
}
