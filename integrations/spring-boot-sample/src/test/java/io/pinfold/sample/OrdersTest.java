package io.pinfold.sample;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.TestEnsemble;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("slow")
@SpringBootTest
@PinfoldTest
class OrdersTest {
    @Autowired
    PinfoldClient client;

    @Autowired
    Orders orders;

    @Autowired
    TransactionTemplate transactions;

    @Autowired
    JdbcTemplate database;

    @Test
    void orderIsRolledBackIfItsLockIsLost(TestEnsemble ensemble) {
        assertThrows(
                LeaseLostException.class,
                () -> transactions.executeWithoutResult(transaction -> {
                    orders.place(new Order("lost", "tea", 3));
                    expireSession(ensemble);
                }));

        assertEquals(List.of(), statusOf("lost"));
    }

    private void expireSession(TestEnsemble ensemble) {
        Session session = client.session();
        try {
            ensemble.faults().expire(client);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        await().until(() -> session.state() == SessionState.EXPIRED); // the client notices a moment later
    }

    @Test
    void orderIsShippedOnceDespiteALostReply(TestEnsemble ensemble) {
        CompletableFuture<Void> dropped =
                ensemble.faults().dropReplyOf(client, OpType.CREATE).once();

        assertTrue(orders.place(new Order("1", "coffee", 3)));
        assertTrue(orders.place(new Order("1", "coffee", 3)));

        await().until(dropped::isDone);
        await().until(() -> statusOf("1").equals(List.of("SHIPPED")));
        assertEquals(3, database.queryForObject("select shipped from totals where product = 'coffee'", Integer.class));
    }

    @Test
    void requestsFollowTheLimits(@Autowired OrderController controller, @Autowired ConfigTree config) {
        assertEquals(
                "Order 1 to 1000 units\n", controller.place("empty", "tea", 0).getBody());

        config.publish(Map.of(
                "orders/min-units", Codec.INT_TEXT.encode(2000), "orders/max-units", Codec.INT_TEXT.encode(3000)));

        await().untilAsserted(() -> assertEquals(
                "Order 2000 to 3000 units\n",
                controller.place("empty", "tea", 0).getBody()));
    }

    private List<String> statusOf(String id) {
        return database.queryForList("select status from orders where id = ?", String.class, id);
    }
}
