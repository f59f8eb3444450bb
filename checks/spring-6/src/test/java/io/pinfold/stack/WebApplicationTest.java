package io.pinfold.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.pinfold.framework.Codec;
import io.pinfold.spring.JsonCodecs;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** What the starter makes of Spring Boot's defaults for a web application: open-in-view and the JSON mapper. */
@PinfoldTest
@ExtendWith(OutputCaptureExtension.class)
@Timeout(300)
@Tag("slow")
class WebApplicationTest {
    private static final String NO_OPEN_IN_VIEW = "spring.jpa.open-in-view=false";
    private static final String NAME = "spring.application.name=web";
    private static final String AT_START = "lock-with-open-in-view";
    private static final String AT_CALL = "lock-in-persistence-context";

    @RestController
    record Api(Bank.Teller teller, Bank.Accounts accounts) {
        @GetMapping("/")
        String deposit() {
            Bank.Account account = new Bank.Account();
            account.id = 1;
            accounts.save(account);
            teller.locked(1, lease -> teller.locked(1, again -> {}));
            return "ok";
        }
    }

    @Test
    void defaultOfOpenInViewStopsTheStart(LiveEnsemble ensemble) {
        assertThatThrownBy(() -> start(ensemble).close()).hasMessageContaining("Set spring.jpa.open-in-view=false");
    }

    @Test
    void chosenOpenInViewIsNamedAtTheStartAndOnceForEachMethod(LiveEnsemble ensemble, CapturedOutput log)
            throws IOException {
        try (ConfigurableApplicationContext bank = start(ensemble, "spring.jpa.open-in-view=true")) {
            assertThat(lines(log, AT_START)).singleElement().asString().contains("spring.jpa.open-in-view=false");

            request(bank);
            request(bank);

            assertThat(lines(log, AT_CALL))
                    .singleElement()
                    .asString()
                    .contains("Bank.Teller.locked", "spring.jpa.open-in-view=false");
        }
    }

    @Test
    void withoutOpenInViewOnlyACallerThatHasReadAnEntityIsNamed(LiveEnsemble ensemble, CapturedOutput log)
            throws IOException {
        try (ConfigurableApplicationContext bank = start(ensemble, NO_OPEN_IN_VIEW)) {
            TransactionTemplate transactions = bank.getBean(TransactionTemplate.class);
            Bank.Teller teller = bank.getBean(Bank.Teller.class);
            request(bank);
            transactions.executeWithoutResult(_ -> teller.read(() -> {}));
            assertThat(log.getAll()).doesNotContain(AT_START, AT_CALL);

            transactions.executeWithoutResult(_ -> {
                bank.getBean(Bank.Accounts.class).findAll();
                teller.read(() -> {});
            });

            assertThat(lines(log, AT_CALL))
                    .singleElement()
                    .asString()
                    .contains("Bank.Teller.read", "outermost method", "REQUIRES_NEW", "@Version");
        }
    }

    /** An application whose only locks have no annotation. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class PlainLocks {
        @Autowired
        ApplicationContext context;

        @Autowired
        PlatformTransactionManager manager;

        @GetMapping("/")
        String lock(@RequestParam String where) {
            TransactionTemplate transactions = new TransactionTemplate(manager);
            Runnable lock = ((Locking.Body) () -> Locking.WITH_LOCK.run(context, () -> {}))::runUnchecked;
            try {
                switch (where) {
                    case "request" -> lock.run();
                    case "suspended" -> {
                        transactions.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
                        transactions.executeWithoutResult(_ -> lock.run());
                    }
                    default -> {
                        return afterCompletion(transactions, lock);
                    }
                }
                return "ok";
            } catch (IllegalStateException refusal) {
                return refusal.getMessage();
            }
        }

        private static String afterCompletion(TransactionTemplate transactions, Runnable lock) {
            AtomicReference<String> answer = new AtomicReference<>("the lock was refused");
            transactions.executeWithoutResult(
                    _ -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            lock.run();
                            answer.set("ok");
                        }
                    }));
            return answer.get();
        }
    }

    @Test
    void defaultOfOpenInViewRefusesALockWhoseTransactionWouldUseTheEntitiesOfTheRequest(LiveEnsemble ensemble)
            throws Exception {
        try (ConfigurableApplicationContext shop = start(ensemble, List.of(PlainLocks.class), NAME)) {
            assertThat(List.of(answer(shop, "/?where=request"), answer(shop, "/?where=suspended")))
                    .allSatisfy(refusal -> assertThat(refusal)
                            .contains("/web/locks/stock ", NO_OPEN_IN_VIEW, "pinfold.allow-locks=/web/locks/stock"));

            assertThat(answer(shop, "/?where=listener")).isEqualTo("ok");
            assertThat(shop.getBean(PlainLocks.class).lock("request")).isEqualTo("ok");
            assertThat(shop.getBean(PlainLocks.class).lock("listener")).isEqualTo("ok");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {NO_OPEN_IN_VIEW, "spring.jpa.open-in-view=true", "pinfold.allow-locks=*/stock"})
    void eachRemedyLetsARequestTakeItsLock(String remedy, LiveEnsemble ensemble) throws IOException {
        try (ConfigurableApplicationContext shop = start(ensemble, List.of(PlainLocks.class), NAME, remedy)) {
            assertThat(answer(shop, "/?where=request")).isEqualTo("ok");
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Payment.class))
    interface Event {}

    record Payment(Instant paidAt) implements Event {}

    record Receipt(String receiptId) {}

    @Test
    void jsonCodecsUseTheMapperOfTheApplication(LiveEnsemble ensemble) {
        try (ConfigurableApplicationContext bank =
                start(ensemble, NO_OPEN_IN_VIEW, "spring.jackson.property-naming-strategy=SNAKE_CASE")) {
            Codec<Receipt> receipts = bank.getBean(JsonCodecs.class).of(Receipt.class);
            assertThat(receipts.encode(new Receipt("7"))).asString(UTF_8).isEqualTo("{\"receipt_id\":\"7\"}");
            assertThat(receipts.decode("{\"receipt_id\":\"7\",\"added_later\":true}".getBytes(UTF_8)))
                    .isEqualTo(new Receipt("7"));
            assertThatThrownBy(() -> receipts.decode("{".getBytes(UTF_8))).hasMessageContaining("end-of-input");

            Codec<List<Event>> events =
                    bank.getBean(JsonCodecs.class).of(new ParameterizedTypeReference<List<Event>>() {});
            List<Event> payments = List.of(new Payment(Instant.EPOCH));
            assertThat(events.decode(events.encode(payments))).isEqualTo(payments);
        }
    }

    record Parcel(boolean express, int weight, char zone, double price) {}

    @Test
    void missingPrimitiveFieldsGetTheirDefaults(LiveEnsemble ensemble) {
        try (ConfigurableApplicationContext bank =
                start(ensemble, NO_OPEN_IN_VIEW, "spring.jackson.deserialization.fail-on-unknown-properties=true")) {
            Codec<List<Parcel>> parcels =
                    bank.getBean(JsonCodecs.class).of(new ParameterizedTypeReference<List<Parcel>>() {});

            assertThat(parcels.decode("[{}, {\"weight\":3}]".getBytes(UTF_8)))
                    .containsExactly(new Parcel(false, 0, '\0', 0), new Parcel(false, 3, '\0', 0));
            assertThatThrownBy(() -> parcels.decode("[{\"colour\":1}]".getBytes(UTF_8)))
                    .hasMessageContaining("colour");
        }
    }

    private static ConfigurableApplicationContext start(LiveEnsemble ensemble, String... properties) {
        return start(ensemble, List.of(Bank.class, Api.class), properties);
    }

    private static ConfigurableApplicationContext start(
            LiveEnsemble ensemble, List<Class<?>> beans, String... properties) {
        return new SpringApplicationBuilder(beans.toArray(Class<?>[]::new))
                .properties("pinfold.servers=" + ensemble.connectString(), "server.address=127.0.0.1", "server.port=0")
                .properties(properties)
                .run();
    }

    private static void request(ConfigurableApplicationContext bank) throws IOException {
        assertThat(answer(bank, "/")).isEqualTo("ok");
    }

    private static String answer(ConfigurableApplicationContext application, String path) throws IOException {
        URI page =
                URI.create("http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port") + path);
        try (InputStream reply = page.toURL().openStream()) {
            return new String(reply.readAllBytes(), UTF_8);
        }
    }

    private static List<String> lines(CapturedOutput log, String event) {
        return log.getAll()
                .lines()
                .filter(line -> line.contains("WARN") && line.contains(event))
                .toList();
    }
}
