package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.PinfoldTest;
import jakarta.annotation.PostConstruct;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.Environment;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** A change leaves alone what the application or chance has made of the other settings. */
@PinfoldTest
@ExtendWith(OutputCaptureExtension.class)
@Timeout(180)
@Tag("slow")
class KeptSettingsTest {
    static class Server {
        String url;

        public void setUrl(String url) {
            this.url = url;
        }
    }

    record Identity(String id, List<String> zones) {}

    static class Token {
        private final List<String> scopes;
        final int size;

        @ConstructorBinding
        Token(List<String> scopes, int size) {
            this.scopes = scopes;
            this.size = size;
        }

        public List<String> getScopes() {
            return scopes;
        }
    }

    @ConfigurationProperties(value = "shop", ignoreUnknownFields = false)
    static class Shop implements Validator {
        Server primary = new Server();
        List<Server> servers;
        int[] ports;
        Identity identity;
        Token token;
        String base;
        String id;
        String password;
        String storedHome;
        int limit;
        int inits;

        @PostConstruct
        void init() {
            inits++;
            base += "/";
            storedHome += "/";
            primary.url += "/";
            servers.forEach(server -> server.url += "/");
            Arrays.sort(ports);
            password = null;
        }

        public Server getPrimary() {
            return primary;
        }

        public void setPrimary(Server primary) {
            this.primary = primary;
        }

        public List<Server> getServers() {
            return servers;
        }

        public void setServers(List<Server> servers) {
            this.servers = servers;
        }

        public void setPorts(int[] ports) {
            this.ports = ports;
        }

        public void setIdentity(Identity identity) {
            this.identity = identity;
        }

        public Token getToken() {
            return token;
        }

        public void setToken(Token token) {
            this.token = token;
        }

        public void setBase(String base) {
            this.base = base;
        }

        public void setId(String id) {
            this.id = id;
        }

        public void setPassword(String password) {
            this.password = password;
        }

        public String getHome() {
            throw new AssertionError("A getter may have side effects");
        }

        public void setHome(String home) {
            storedHome = home;
        }

        public void setLimit(int limit) {
            if (inits > 0 && limit == 13) {
                throw new IllegalStateException("Not while the shop is open");
            }
            this.limit = limit;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Shop.class;
        }

        @Override
        public void validate(Object target, Errors errors) {
            if (((Shop) target).password == null || ((Shop) target).limit < 0) {
                errors.reject("invalid");
            }
        }

        String others() {
            return Arrays.asList(
                            base, storedHome, primary.url, servers.get(0).url, ports[0], id, identity, password, inits)
                    .toString();
        }
    }

    private static LiveApplication start(PinfoldClient client) {
        return new LiveApplication(
                client,
                Shop.class,
                "shop.base=${host:base}",
                "shop.home=home",
                "shop.primary.url=primary",
                "shop.servers[0].url=first",
                "shop.ports=2,1",
                "shop.password=secret",
                "instance=${random.uuid}",
                "shop.id=shop-${instance}",
                "shop.identity.id=${random.long}",
                "shop.identity.zones=a",
                "shop.token.scopes=read");
    }

    @Test
    void otherSettingsOutlastChangesRejectionsAndDeletions(PinfoldClient client, CapturedOutput log) {
        try (LiveApplication application = start(client)) {
            Shop shop = application.bean(Shop.class);
            String others = shop.others();

            application.set("shop/limit", "2");
            application.set("shop/primary", ""); // a parent for later keys
            application.delete("shop/primary");
            assertThat(shop.others()).isEqualTo(others);
            assertThat(log.getAll()).doesNotContain("config-rejected");

            List.of("many", "-1", "13").forEach(rejected -> application.set("shop/limit", rejected));
            assertThat(shop.limit).isEqualTo(2);
            application.delete("shop/limit");

            assertThat(shop.limit).isZero();
            assertThat(shop.others()).isEqualTo(others);
        }
    }

    @Test
    void keptPropertyStillFollowsItsOwnSettings(PinfoldClient client) {
        try (LiveApplication application = start(client)) {
            Shop shop = application.bean(Shop.class);

            application.set("host", "other");
            application.set("instance", "${random.own}");
            application.set("random/own", "7");
            application.set("shop/servers[0]/url", "second");
            application.set("shop/identity/zones", "b");
            application.set("shop/token/size", "3");

            assertThat(List.of(shop.base, shop.id, shop.servers.get(0).url))
                    .containsExactly("other", "shop-7", "second");
            assertThat(shop.identity.zones()).containsExactly("b");
            assertThat(shop.identity.id()).isNotNull();
            assertThat(shop.token.size).isEqualTo(3);
            assertThat(shop.token.getScopes()).containsExactly("read");
        }
    }

    @Test
    void whatARejectedChangeHasSetIsNotKept(PinfoldClient client) {
        try (LiveApplication application = start(client)) {
            application.set("shop/base", "right");
            application.set("shop/limit", "13");
            application.set("shop/base", "wrong"); // its setter runs before the one that throws
            application.set("shop/base", "right");
            application.set("shop/limit", "1");

            assertThat(application.bean(Shop.class).base).isEqualTo("right");
        }
    }

    @ConfigurationProperties("shop")
    static class Derived {
        Server server = new Server();
        String base;
        String address;
        boolean isSealed;

        public String getBase() {
            return base;
        }

        public void setBase(String base) {
            this.base = base;
        }

        public Server getServer() {
            return server;
        }

        public void setServer(Server server) {
            if (isSealed) {
                throw new IllegalStateException("The server is in use");
            }
            this.server = server;
            address = base + server.url;
        }
    }

    @ParameterizedTest
    @CsvSource({"${random.uuid}, ''", "host, /altered"})
    void setterThatDerivesAValueGetsTheNestedObjectAsItWasBound(
            String url, String suffix, PinfoldClient client, CapturedOutput log) {
        try (var application = new LiveApplication(client, Derived.class, "shop.base=a:", "shop.server.url=" + url)) {
            Derived shop = application.bean(Derived.class);
            String bound = shop.server.url;
            shop.server.url += suffix;

            application.set("shop/base", "b:");
            assertThat(shop.address).isEqualTo("b:" + bound);

            shop.isSealed = true;
            application.set("shop/base", "c:");
            assertThat(List.of(shop.base, shop.server.url)).containsExactly("c:", bound);
            assertThat(log.getAll()).doesNotContain("config-rejected");
        }
    }

    /** Without a default constructor, its trial object shares the nested object of another class with it. */
    @ConfigurationProperties("shop")
    static class Injected {
        final LiveCollectionsTest.Dependent nested = new LiveCollectionsTest.Dependent();

        @Autowired
        Injected(@SuppressWarnings("unused") Environment environment) {}

        public LiveCollectionsTest.Dependent getNested() {
            return nested;
        }
    }

    @Test
    void trialObjectDoesNotDisturbWhatItSharesWithTheBean(PinfoldClient client) {
        try (var application = new LiveApplication(
                client, Injected.class, "shop.nested.base=base", "shop.nested.hosts=a", "shop.nested.paths=/x")) {
            var nested = application.bean(Injected.class).nested;
            var readers = List.of(nested.hosts.iterator(), nested.paths.iterator());
            nested.setBase("altered");

            application.set("shop/nested/paths", "/y");

            assertThat(nested.paths).containsExactly("altered/y");
            assertThat(readers.stream().map(Iterator::next)).containsExactly("a", "base/x");
        }
    }
}
