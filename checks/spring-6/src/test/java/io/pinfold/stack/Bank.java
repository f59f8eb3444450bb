package io.pinfold.stack;

import io.pinfold.framework.Lease;
import io.pinfold.spring.CurrentLock;
import io.pinfold.spring.LeaderOnly;
import io.pinfold.spring.Leaders;
import io.pinfold.spring.OncePer;
import io.pinfold.spring.OncePerRun;
import io.pinfold.spring.WithLock;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PreUpdate;
import java.util.function.Consumer;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.transaction.annotation.Transactional;

/** An application with Spring Data JPA, Spring Retry and Spring Boot's defaults. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableJpaRepositories(considerNestedRepositories = true)
@EnableRetry
@Import(Bank.Teller.class)
class Bank {
    @Entity(name = "account")
    static class Account {
        @Id
        long id;

        int balance;

        @Convert(converter = Note.Text.class)
        Note note;

        @PreUpdate
        void validate() {
            if (balance < 0) {
                throw new OverdrawnException();
            }
        }
    }

    /** Has no {@code equals}, so Hibernate finds that it has changed at each flush. */
    static class Note {
        static class Text implements AttributeConverter<Note, String> {
            @Override
            public String convertToDatabaseColumn(Note note) {
                return note == null ? null : "note";
            }

            @Override
            public Note convertToEntityAttribute(String text) {
                return text == null ? null : new Note();
            }
        }
    }

    static class OverdrawnException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    interface Accounts extends JpaRepository<Account, Long> {
        @WithLock(value = "accounts", key = "#id")
        default String lockOf(long id) {
            return CurrentLock.lease().orElseThrow().path();
        }

        @WithLock(value = "accounts", key = "#typo")
        default void misspelled(long id) {}

        @OncePer(value = "P100Y", key = "#id")
        default void audit(long id, Consumer<Lease> work) {
            work.accept(OncePerRun.current().orElseThrow().lease());
        }
    }

    /** Lets a test act at the moment when an update is on its way to the database. */
    public static class Updates implements StatementInspector {
        private static final long serialVersionUID = 1L;
        static final ThreadLocal<Runnable> BEFORE_NEXT = ThreadLocal.withInitial(() -> () -> {});

        @Override
        public String inspect(String sql) {
            if (sql.startsWith("update")) {
                Runnable action = BEFORE_NEXT.get();
                BEFORE_NEXT.remove();
                action.run();
            }
            return sql;
        }
    }

    static class Teller {
        private final Leaders leaders;

        Teller(Leaders leaders) {
            this.leaders = leaders;
        }

        @WithLock(value = "accounts", key = "#id")
        @Retryable(retryFor = ConcurrencyFailureException.class, backoff = @Backoff(1))
        @Transactional
        public void locked(long id, Consumer<Lease> work) {
            work.accept(CurrentLock.lease().orElseThrow());
        }

        @OncePer(value = "P100Y", key = "#id")
        @Retryable(retryFor = ConcurrencyFailureException.class, backoff = @Backoff(1))
        @Transactional
        public void job(long id, Consumer<Lease> work) {
            work.accept(OncePerRun.current().orElseThrow().lease());
        }

        @LeaderOnly
        @Retryable(retryFor = ConcurrencyFailureException.class, backoff = @Backoff(1))
        @Transactional
        public void led(Consumer<Lease> work) {
            work.accept(leaders.leadership("leader").orElseThrow());
        }

        @WithLock("reports")
        @Transactional(readOnly = true)
        public void read(Runnable work) {
            work.run();
        }
    }
}
