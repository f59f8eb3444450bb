package io.pinfold.sample;

import java.util.List;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.transaction.annotation.Transactional;

/** The orders. Their status changes by conditional updates, because a consumer may overtake the leader. */
interface OrderRepository extends JpaRepository<Order, String> {
    List<Order> findFirst500ByStatus(Order.Status status);

    @Modifying
    @Transactional
    @Query("update CustomerOrder set status = QUEUED where id = :id and status = PLACED")
    void markQueued(String id);

    /** {@return 1, or 0 if the order is already shipped} */
    @Modifying
    @Query("update CustomerOrder set status = SHIPPED where id = :id and status <> SHIPPED")
    int markShipped(String id);
}
