package io.pinfold.sample;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderObserver;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.WorkQueue;
import io.pinfold.sample.Shipping.Shipment;
import io.pinfold.spring.JsonCodecs;
import io.pinfold.spring.Leaders;
import io.pinfold.spring.Live;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * An order service. With {@code ./pinfold server} running, start it and place an order:
 *
 * <pre>
 * mvn -q package -DskipTests -pl integrations/spring-boot-sample -am
 * java -jar integrations/spring-boot-sample/target/sample.jar --server.port=8081
 * curl -X PUT 'http://127.0.0.1:8081/orders/1?product=tea&amp;units=3'
 * curl http://127.0.0.1:8081/products
 * </pre>
 *
 * <p>Its H2 database is in memory. Several instances need a database server such as PostgreSQL, which {@code
 * spring.datasource.url} names.
 */
@SpringBootApplication
@EnableScheduling
@EnableConfigurationProperties(OrderLimits.class)
public class SampleApplication {
    /** Starts an instance. */
    public static void main(String[] args) {
        SpringApplication.run(SampleApplication.class, args);
    }

    @Bean
    Live<OrderLimits> liveLimits(ApplicationContext context) {
        return Live.follow(context, OrderLimits.class);
    }

    @Bean
    WorkQueue<Shipment> shipments(PinfoldClient client, JsonCodecs json) {
        return WorkQueue.builder(client, "/sample/shipments", json.of(Shipment.class))
                .maxDeliveries(70) // retries for about an hour
                .build();
    }

    @Bean
    Consumption shippers(WorkQueue<Shipment> shipments, Shipping shipping) {
        return shipments.consume(4, delivery -> shipping.ship(delivery.item()));
    }

    @Bean
    LeaderObserver observer(PinfoldClient client, Leaders leaders) {
        return LeaderObserver.at(client, leaders.path("leader"));
    }

    /** The page that says who leads. */
    @RestController
    record Page(LeaderObserver observer) {
        @GetMapping("/")
        String leader() {
            return observer.leader().map(leader -> leader.id() + " leads").orElse("nobody leads");
        }
    }
}
