package io.pinfold.spring;

import io.pinfold.client.ClientBuilder;
import io.pinfold.client.PinfoldClient;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds clients from the settings of an application. Stateless. */
final class ClientFactory {
    private ClientFactory() {}

    /** {@return a client, which connects in the background: an application starts without its servers} */
    static PinfoldClient create(
            @Nullable String servers,
            PinfoldProperties properties,
            String name,
            Stream<PinfoldClientCustomizer> customizers) {
        if (servers == null) {
            throw new IllegalStateException(
                    "Set pinfold.servers to the addresses of the servers, host:port,host:port, or"
                            + " add the dependency pinfold-embedded: pinfold.embedded.enabled has no effect without it");
        }
        ClientBuilder builder = PinfoldClient.builder(servers)
                .name(name)
                .sessionTimeout(properties.sessionTimeout())
                .operationTimeout(properties.operationTimeout());
        Duration margin = properties.leaseMargin();
        if (margin != null) {
            if (margin.isNegative()) {
                throw new IllegalStateException("pinfold.lease-margin must not be negative, but is " + margin);
            }
            builder.leaseMargin(margin);
        }
        String username = properties.username();
        String password = properties.password();
        if (username != null) {
            if (password == null) {
                throw new IllegalStateException("Set pinfold.password, because pinfold.username is set");
            }
            builder.sasl(username, password::toCharArray);
        }
        customizers.forEach(each -> each.customize(builder));
        return builder.build();
    }
}
