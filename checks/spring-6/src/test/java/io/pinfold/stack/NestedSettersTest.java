package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.PinfoldTest;
import jakarta.annotation.PostConstruct;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A setter that works on nested objects gets them as they are configured, whatever has happened to them since. */
@PinfoldTest
@ExtendWith(OutputCaptureExtension.class)
@Timeout(180)
@Tag("slow")
class NestedSettersTest {
    static class Login {
        String user;
        String password;
        int attempts;

        public void setUser(String user) {
            this.user = user;
        }

        public void setPassword(String password) {
            this.password = password;
        }
    }

    @ConfigurationProperties("shop")
    static class Inheriting {
        Login login = new Login();
        int attempts;

        public int getAttempts() {
            return attempts;
        }

        public void setAttempts(int attempts) {
            this.attempts = attempts;
        }

        public Login getLogin() {
            return login;
        }

        public void setLogin(Login login) {
            this.login = login;
            login.attempts = attempts;
        }

        @PostConstruct
        void erasePassword() {
            login.password = null;
        }
    }

    @Test
    void setterIsCalledAlthoughAllPropertiesOfItsArgumentWereAltered(PinfoldClient client) {
        try (var application = new LiveApplication(client, Inheriting.class, "shop.login.password=secret")) {
            Inheriting shop = application.bean(Inheriting.class);
            application.set("shop/attempts", "3");
            assertThat(shop.login.attempts).isEqualTo(3);
        }
    }

    static class Connector {
        String header;
    }

    @ConfigurationProperties("shop")
    static class Connecting extends Inheriting {
        final Connector connector = new Connector();

        @Override
        public void setLogin(Login login) {
            super.setLogin(login);
            connector.header = login.user + ":" + login.password;
        }
    }

    @Test
    void setterThatConfiguresAnotherObjectGetsNoErasedPassword(PinfoldClient client) {
        try (var application = new LiveApplication(client, Connecting.class, "shop.login.password=secret")) {
            application.set("shop/login/user", "ann");
            assertThat(application.bean(Connecting.class).connector.header).isEqualTo("ann:secret");
        }
    }

    @ConfigurationProperties("shop")
    static class Publishing extends Inheriting {
        static final AtomicReference<String> PUBLISHED = new AtomicReference<>();

        @Override
        public void setLogin(Login login) {
            this.login = login;
            publish(login);
        }

        private static void publish(Login login) {
            PUBLISHED.set(login.password);
        }
    }

    @Test
    void setterWithAnEffectOutsideTheBeanGetsNoErasedPassword(PinfoldClient client) {
        try (var application = new LiveApplication(client, Publishing.class, "shop.login.password=secret")) {
            application.set("shop/login/user", "ann");
            assertThat(Publishing.PUBLISHED).hasValue("secret");
        }
    }

    @ConfigurationProperties("shop")
    static class Storing extends Inheriting {
        @Override
        public void setLogin(Login login) {
            this.login = Objects.requireNonNull(login, "login");
        }
    }

    @Test
    void alterationIsKeptIfTheSetterOnlyStoresItsArgument(PinfoldClient client) {
        try (var application = new LiveApplication(client, Storing.class, "shop.login.password=secret")) {
            application.set("shop/login/user", "ann");
            Login login = application.bean(Storing.class).login;
            assertThat(login.user).isEqualTo("ann");
            assertThat(login.password).isNull();
        }
    }

    static class Holder<T> {
        T login;

        public T getLogin() {
            return login;
        }

        public void setLogin(T login) {
            this.login = login;
        }
    }

    @ConfigurationProperties("shop")
    static class Overriding extends Holder<Login> {
        String received;

        @Override
        public void setLogin(Login login) {
            super.setLogin(login);
            received = login.password;
        }
    }

    @Test
    void overrideOfAGenericSetterGetsNoErasedPassword(PinfoldClient client) {
        try (var application = new LiveApplication(client, Overriding.class, "shop.login.password=secret")) {
            Overriding shop = application.bean(Overriding.class);
            shop.login.password = null;
            application.set("shop/login/user", "ann");
            assertThat(shop.received).isEqualTo("secret");
        }
    }

    static class Team {
        final List<Login> members = new ArrayList<>();

        public List<Login> getMembers() {
            return members;
        }

        public void setRealm(String realm) {
            members.forEach(member -> member.user += "@" + realm);
        }
    }

    @ConfigurationProperties("shop")
    static class Hashing extends Team {
        Team staff = new Team();

        public Team getStaff() {
            return staff;
        }

        public void setStaff(Team staff) {
            this.staff = staff;
            staff.members.forEach(member -> member.password = "hash of " + member.password);
        }
    }

    @Test
    void setterDoesNotEditTheElementsOfItsArgumentTwice(PinfoldClient client) {
        try (var application = new LiveApplication(client, Hashing.class, "shop.staff.members[0].password=secret")) {
            application.set("shop/realm", "a");
            assertThat(application.bean(Hashing.class).staff.members.get(0).password)
                    .isEqualTo("hash of secret");
        }
    }

    @Test
    void setterDoesNotEditTheElementsOfAnotherPropertyTwice(PinfoldClient client) {
        try (var application = new LiveApplication(client, Hashing.class, "shop.members[0].user=ann", "shop.realm=a")) {
            application.set("shop/realm", "b");
            assertThat(application.bean(Hashing.class).members.get(0).user).isEqualTo("ann@b");
        }
    }
}
