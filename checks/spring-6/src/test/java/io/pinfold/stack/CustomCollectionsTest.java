package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.Environment;

/** Collections with their own order, state or merging rules follow the configuration. */
@PinfoldTest
@ExtendWith(OutputCaptureExtension.class)
@Timeout(180)
@Tag("slow")
class CustomCollectionsTest {
    @ConfigurationProperties("shop")
    static class Merging {
        Set<String> users = new TreeSet<>();
        Map<String, String> roles = new TreeMap<>();
        boolean isSealed;

        public Set<String> getUsers() {
            return users;
        }

        public void setUsers(Set<String> more) {
            Set<String> all = new TreeSet<>(users);
            all.addAll(more);
            users = all;
        }

        public Map<String, String> getRoles() {
            return roles;
        }

        public void setRoles(Map<String, String> more) {
            Map<String, String> all = new TreeMap<>(more);
            all.putAll(roles);
            roles = all;
        }

        public void setZone(String zone) {
            if (isSealed) {
                throw new IllegalStateException("Too late for " + zone);
            }
        }
    }

    @Test
    void mergingSetterKeepsNoRemovedElement(PinfoldClient client) {
        try (var application = new LiveApplication(
                client, Merging.class, "shop.users=ann,bob", "shop.roles.ann=admin", "shop.zone=a")) {
            Merging shop = application.bean(Merging.class);
            application.set("shop/users", "ann");
            assertThat(shop.users).containsExactly("ann");
            application.set("shop/roles/ann", "guest");
            assertThat(shop.roles).containsEntry("ann", "guest");

            shop.isSealed = true;
            application.set("shop/users", "cy");
            assertThat(shop.users).containsExactly("cy");
        }
    }

    @ConfigurationProperties("shop")
    static class Debugging extends Merging {
        boolean debug;
        int bindings;

        public void setDebug(boolean debug) {
            this.debug = debug;
            bindings++;
        }

        @Override
        public void setUsers(Set<String> more) {
            super.setUsers(more);
            if (debug) {
                users.add("tester");
            }
        }
    }

    @Test
    void mergingSetterKeepsNoElementThatItNoLongerAdds(PinfoldClient client) {
        try (var application = new LiveApplication(client, Debugging.class, "shop.users=ann", "shop.debug=true")) {
            application.set("shop/debug", "false");
            assertThat(application.bean(Debugging.class).users).containsExactly("ann");
        }
    }

    @Test
    void knownMergingSetterDoesNotUndoAnAlteration(PinfoldClient client) {
        try (var application = new LiveApplication(client, Merging.class, "shop.users=ann")) {
            Merging shop = application.bean(Merging.class);
            application.set("shop/users", "bob");
            shop.users.add("guest");
            application.set("shop/zone", "a");
            assertThat(shop.users).containsExactly("bob", "guest");
        }
    }

    @Test
    void knownMergingSetterNeedsNoSecondBinding(PinfoldClient client) {
        try (var application = new LiveApplication(client, Debugging.class, "shop.users=ann", "shop.debug=false")) {
            Debugging shop = application.bean(Debugging.class);
            application.set("shop/users", "bob");
            int before = shop.bindings;
            application.set("shop/users", "cy");
            assertThat(shop.users).containsExactly("cy");
            assertThat(shop.bindings).isEqualTo(before + 1);
        }
    }

    @ConfigurationProperties("shop")
    static class Adding {
        List<String> paths = List.of();
        List<String> hosts = new ArrayList<>();
        String ownHost;

        public List<String> getPaths() {
            return paths;
        }

        public void setPaths(List<String> more) {
            paths = Stream.concat(paths.stream(), more.stream()).toList();
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setHosts(List<String> others) {
            hosts = new ArrayList<>(others);
            Stream.ofNullable(ownHost).forEach(hosts::add);
        }

        public void setOwnHost(String ownHost) {
            this.ownHost = ownHost;
        }
    }

    @Test
    void setterThatAppendsToAnImmutableListRunsOnceForEachChange(PinfoldClient client) {
        try (var application = new LiveApplication(client, Adding.class, "shop.paths=a")) {
            application.set("shop/paths", "b");
            assertThat(application.bean(Adding.class).paths).containsExactly("a", "b");
        }
    }

    @Test
    void setterThatAddsAnElementDoesNotRepeatLaterBindings(PinfoldClient client) {
        try (var application = new LiveApplication(client, Adding.class, "shop.own-host=own")) {
            Adding shop = application.bean(Adding.class);
            application.set("shop/hosts", "a");
            application.set("shop/paths", "once");
            assertThat(shop.hosts).containsExactly("a", "own");
            assertThat(shop.paths).containsExactly("once");
        }
    }

    @SuppressWarnings("serial")
    static class Routes extends HashMap<String, String> {
        final String fallback;

        Routes(String fallback) {
            this.fallback = fallback;
        }
    }

    @ConfigurationProperties("shop")
    static class Injected {
        final Routes routes = new Routes("home");

        @Autowired
        Injected(@SuppressWarnings("unused") Environment environment) {}

        public Routes getRoutes() {
            return routes;
        }
    }

    @Test
    void mapWhoseConstructorNeedsArgumentsFollowsInAnInjectedBean(PinfoldClient client) {
        try (var application = new LiveApplication(client, Injected.class, "shop.routes.a=1")) {
            Injected shop = application.bean(Injected.class);
            application.set("shop/routes/b", "2");
            assertThat(shop.routes).containsOnlyKeys("a", "b");
            application.delete("shop/routes/b");
            assertThat(shop.routes).containsOnlyKeys("a");
        }
    }

    record Rule(int rank) {}

    @ConfigurationProperties("shop")
    static class Shop {
        final Map<String, String> roles = new TreeMap<>();
        final Queue<Rule> ranked = new PriorityQueue<>(Comparator.comparingInt(Rule::rank));

        public Map<String, String> getRoles() {
            return roles;
        }

        public Queue<Rule> getRanked() {
            return ranked;
        }
    }

    @Test
    void keysThatDifferOnlyInSpellingAreDistinct(PinfoldClient client) {
        try (var application = new LiveApplication(client, Shop.class)) {
            Shop shop = application.bean(Shop.class);
            application.set("shop/roles/Alice", "admin");
            application.set("shop/roles/alice", "admin");
            assertThat(shop.roles).containsOnlyKeys("Alice", "alice");
        }
    }

    @Test
    void priorityQueueKeepsItsComparator(PinfoldClient client) {
        try (var application = new LiveApplication(client, Shop.class, "shop.ranked[0].rank=1")) {
            Shop shop = application.bean(Shop.class);
            application.set("shop/ranked[0]/rank", "5");
            assertThat(shop.ranked).containsExactly(new Rule(5));
        }
    }
}
