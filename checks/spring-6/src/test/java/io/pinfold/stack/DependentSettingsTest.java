package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.PinfoldTest;
import jakarta.annotation.PostConstruct;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Neither a random value nor a cache hides a change from a property that depends on it. */
@PinfoldTest
@ExtendWith(OutputCaptureExtension.class)
@Timeout(180)
@Tag("slow")
class DependentSettingsTest {
    @ConfigurationProperties("shop")
    static class Delegating {
        final List<String> targets = new ArrayList<>();
        List<String> delegate;
        String name;

        public List<String> getTargets() {
            return targets;
        }

        public void setHost(String host) {
            delegate = new ArrayList<>(List.of(host));
        }

        public void setId(String id) {
            delegate.add(id);
        }

        public void setName(String name) {
            this.name = name;
            delegate.add(name);
        }
    }

    @Test
    void rebuiltDelegateGetsTheSameRandomValues(PinfoldClient client) {
        try (var application = new LiveApplication(
                client,
                Delegating.class,
                "shop.host=a",
                "shop.id=${random.uuid}",
                "shop.name=${unset:${random.uuid}}")) {
            Delegating shop = application.bean(Delegating.class);
            List<String> first = List.copyOf(shop.delegate);
            for (String host : List.of("b", "c")) {
                application.set("shop/host", host);
                assertThat(shop.delegate).containsExactly(host, first.get(1), first.get(2));
            }
        }
    }

    @Test
    void randomChoiceFollowsTheChosenSetting(PinfoldClient client) {
        try (var application = new LiveApplication(
                client,
                Delegating.class,
                "shop.hosts.0=a",
                "shop.host=${shop.hosts.${random.int(1)}}",
                "shop.targets=${shop.host}")) {
            Delegating shop = application.bean(Delegating.class);
            application.set("shop/hosts/0", "b");
            assertThat(shop.delegate).containsExactly("b");
            assertThat(shop.targets).containsExactly("b");
        }
    }

    static class Rule {
        String regex;
        Pattern compiled;
        boolean isStrict;

        public void setStrict(boolean strict) {
            isStrict = strict;
        }

        public void setRegex(String regex) {
            this.regex = regex;
        }

        void compile() {
            compiled = Pattern.compile(regex);
        }
    }

    @ConfigurationProperties("shop")
    static class Lazy {
        List<Rule> rules;
        int cost;
        int total;

        public void setCost(int cost) {
            this.cost = cost;
        }

        public void setRules(List<Rule> rules) {
            this.rules = rules;
            total = cost * rules.size();
        }
    }

    @Test
    void cacheInAnElementIsNoAlteration(PinfoldClient client) {
        try (var application = new LiveApplication(client, Lazy.class, "shop.rules[0].regex=a")) {
            Lazy shop = application.bean(Lazy.class);
            for (int cost = 1; cost <= 2; cost++) {
                shop.rules.forEach(Rule::compile);
                application.set("shop/cost", String.valueOf(cost));
                assertThat(shop.total).isEqualTo(cost);
            }

            shop.rules.get(0).setRegex("altered");
            application.set("shop/cost", "3");
            assertThat(shop.rules.get(0).regex).isEqualTo("altered");
        }
    }

    @Test
    void flagWhoseFieldBeginsWithIsCountsAsAProperty(PinfoldClient client) {
        try (var application = new LiveApplication(client, Lazy.class, "shop.rules[0].strict=true")) {
            Lazy shop = application.bean(Lazy.class);
            shop.rules.get(0).setStrict(false);
            application.set("shop/cost", "1");
            assertThat(shop.rules.get(0).isStrict).isFalse();
        }
    }

    @ConfigurationProperties("shop")
    static class Eager extends Lazy {
        @PostConstruct
        void init() {
            rules.forEach(Rule::compile);
        }
    }

    @Test
    void whatAnInitMethodStoresInAnElementIsKept(PinfoldClient client) {
        try (var application = new LiveApplication(client, Eager.class, "shop.rules[0].regex=a")) {
            Eager shop = application.bean(Eager.class);
            application.set("shop/cost", "1");
            application.set("shop/cost", "2");
            assertThat(shop.rules.get(0).compiled).isNotNull();
        }
    }
}
