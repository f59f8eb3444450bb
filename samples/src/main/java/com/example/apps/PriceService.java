package com.example.apps;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.ConfigValue;
import io.pinfold.framework.Codec;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * Quotes prices with a discount that operators can change at run time. Every instance sees a change immediately,
 * ignores invalid values, and keeps working with the last valid value while the servers are unreachable.
 *
 * <p>Needs {@code io.pinfold:pinfold-recipes-config}. Run {@code ./pinfold app config} in two terminals.
 */
public final class PriceService {
    private static final String ROOT = "/apps/shop";
    private static final String DISCOUNT = "discount-percent";
    private static final int DEFAULT_DISCOUNT = 0;
    private static final int LIST_PRICE_CENTS = 2000;

    private PriceService() {}

    /**
     * Runs until the process is stopped.
     *
     * @param args optionally, the addresses of the servers
     * @throws InterruptedException if the main thread is interrupted
     */
    public static void main(String[] args) throws InterruptedException {
        PinfoldClient client = connect(args.length > 0 ? args[0] : "127.0.0.1:2181");
        ConfigTree config = ConfigTree.at(client, ROOT);
        ConfigValue<Integer> discount =
                config.value(DISCOUNT, Codec.INT_TEXT, DEFAULT_DISCOUNT, percent -> percent >= 0 && percent <= 90);
        config.awaitReady(Duration.ofSeconds(30)); // Load the settings before the first quote.
        discount.onChange((before, after) -> log("The discount changed from " + before + "% to " + after + "%."));

        // Creates the key if it is missing, so that an operator can set it. An existing value is kept.
        config.update(DISCOUNT, Codec.BYTES, Codec.INT_TEXT.encode(DEFAULT_DISCOUNT), UnaryOperator.identity());
        log("To change the discount, run: ./pinfold set " + ROOT + "/" + DISCOUNT + " 25");

        while (true) { // Stands in for the requests that your service handles.
            log(quote(discount.get())); // Reads from memory.
            discount.problem().ifPresent(problem -> log("Ignoring an invalid discount: " + problem));
            if (!config.freshness().live()) {
                log("The settings may be out of date. Using the last known values.");
            }
            Thread.sleep(2000);
        }
    }

    private static String quote(int discountPercent) {
        BigDecimal price = BigDecimal.valueOf(LIST_PRICE_CENTS * (100L - discountPercent) / 100, 2);
        return "A T-shirt costs $" + price + " (" + discountPercent + "% off).";
    }

    private static PinfoldClient connect(String servers) {
        // The short session timeout makes a takeover quick to watch. The default of 30 s survives longer pauses.
        PinfoldClient client = PinfoldClient.builder(servers)
                .sessionTimeout(Duration.ofSeconds(5))
                .closeAtShutdown()
                .build();
        try {
            client.awaitConnected(Duration.ofSeconds(5));
        } catch (ConnectionLostException e) {
            System.err.println(e.getMessage());
            System.err.println("Is a server running? Start one in another terminal with: ./pinfold server");
            System.exit(69);
        }
        log("Connected to " + servers + ". The PID of this process is "
                + ProcessHandle.current().pid() + ".");
        client.addSessionListener((session, state) -> log("The session is " + state + "."));
        return client;
    }

    private static void log(String message) {
        System.out.printf("%tT  %s%n", System.currentTimeMillis(), message);
    }
}
