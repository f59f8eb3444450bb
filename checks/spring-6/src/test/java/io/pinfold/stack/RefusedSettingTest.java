package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.PinfoldTest;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Bean;

/** An operator deletes a setting that a running bean has refused. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class RefusedSettingTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "auto-commit=false",
                "read-only=true",
                "initialization-fail-timeout=5",
                "connection-init-sql=select 1"
            })
    void deletionLetsTheOtherSettingsApply(String refused, PinfoldClient client) throws SQLException {
        String[] setting = refused.split("=", 2);
        try (var application = new LiveApplication(client, Database.class, "pool.jdbc-url=jdbc:h2:mem:")) {
            HikariDataSource pool = application.bean(HikariDataSource.class);
            pool.getConnection().close();
            application.set("pool/" + setting[0], setting[1]);
            application.set("pool/validation-timeout", "1234"); // the binder sets it after the refused property
            assertThat(pool.getValidationTimeout()).isNotEqualTo(1234);

            application.delete("pool/" + setting[0]);

            assertThat(pool.getValidationTimeout()).isEqualTo(1234);
        }
    }

    static class Database {
        @Bean
        @ConfigurationProperties("pool")
        HikariDataSource pool() {
            return new HikariDataSource();
        }
    }
}
