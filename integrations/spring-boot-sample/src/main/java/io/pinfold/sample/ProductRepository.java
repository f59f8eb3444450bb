package io.pinfold.sample;

import java.util.List;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.NativeQuery;

/** The products, with the totals and reports that are kept for them. */
interface ProductRepository extends JpaRepository<Product, String> {
    record Summary(String name, int stock, int shipped) {}

    @NativeQuery("select name, stock, shipped from products join totals on name = product order by name")
    List<Summary> summaries();

    @Modifying
    @NativeQuery("update totals set shipped = shipped + :units where product = :product")
    void addShipped(String product, int units);

    /** {@return 1, or 0 if the period already has a report} */
    @Modifying
    @NativeQuery("""
            insert into reports select name, :slot, stock from products
            where name = :product and not exists (select 1 from reports where product = :product and slot = :slot)""")
    int addReport(String product, long slot);
}
