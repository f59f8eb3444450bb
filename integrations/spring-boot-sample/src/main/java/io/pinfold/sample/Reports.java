package io.pinfold.sample;

import io.pinfold.spring.OncePer;
import io.pinfold.spring.OncePerRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Records the stock of each product every ten seconds. */
@Service
class Reports {
    private static final Logger LOG = LoggerFactory.getLogger(Reports.class);

    private final ProductRepository products;

    Reports(ProductRepository products) {
        this.products = products;
    }

    @OncePer(value = "PT10S", name = "stock-report", key = "#product")
    @Transactional
    public void write(String product) {
        long period = OncePerRun.current().orElseThrow().slot();
        if (products.addReport(product, period) == 0) { // an instance crashed between its commit and the end of its run
            LOG.info("The report {} of {} exists", period, product);
        }
    }

    /** A bean of its own, because a call from the same object would bypass the annotation. */
    @Component
    record Schedule(Reports reports, ProductRepository products) {
        @Scheduled(fixedRate = 1_000)
        void writeAll() {
            products.findAll().forEach(product -> reports.write(product.name()));
        }
    }
}
