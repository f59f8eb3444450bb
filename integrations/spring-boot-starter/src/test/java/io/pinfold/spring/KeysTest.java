package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.pinfold.testing.junit.PinfoldTest;
import java.net.URI;
import java.util.ArrayList;
import java.util.EventObject;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.core.style.ToStringCreator;

/** A key whose text shows the identity of an object is refused, and one that only looks like that is not. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class KeysTest {
    private static final String ENTERED = "cannot cast java.lang.Object@1b6d3586";
    private static final AtomicBoolean WAS_INITIALIZED = new AtomicBoolean();

    static class Orders {
        @WithLock(value = "order", key = "#key")
        public void plain(Object key) {}

        @WithLock(value = "order", key = "'order-' + #key")
        public void joined(Object key) {}

        @WithLock(value = "order", key = "'order_' + #key + '.lock'")
        public void withoutSeparator(Object key) {}

        @WithLock(value = "order", key = "#key.toString()")
        public void converted(Object key) {}

        @WithLock(value = "order", key = "'order-%s'.formatted(#key)")
        public void formatted(Object key) {}

        @WithLock(value = "order", key = "{#key, 'order-' + 1}")
        public void besideAJoinedPart(Object key) {}

        @OncePer(value = "P100Y", key = "#p0")
        public void job(Object event) {}
    }

    static class Order {}

    static class Invoice {
        @Override
        public String toString() {
            return new ToStringCreator(this).append("id", 42).toString();
        }
    }

    /** Its inherited text is the same everywhere. */
    static class OrderId {
        @Override
        public int hashCode() {
            return 123_456_789;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof OrderId;
        }
    }

    record Text(String value) {
        @Override
        public String toString() {
            return value;
        }
    }

    record Comment(String text) {}

    static class WithInitializer {
        static {
            WAS_INITIALIZED.set(true);
        }
    }

    @Test
    void identityIsRefusedInEveryFormOfKey() {
        List<Object> keys = List.of(
                new Order(),
                new Invoice(),
                new EventObject(new Order()),
                new Text(new Order() + " of Ada"),
                new Text("digest=[B@1b6d3586"));

        withOrders(orders -> Stream.<Consumer<Object>>of(
                        orders::plain, orders::joined, orders::withoutSeparator, orders::converted, orders::formatted)
                .forEach(method -> keys.forEach(key -> assertThatIllegalArgumentException()
                        .as("%s", key)
                        .isThrownBy(() -> method.accept(key))
                        .withMessageContaining("#key")
                        .withMessageNotContaining("IGNORE_ARGUMENTS"))));
    }

    @Test
    void refusalOfAnEventAsTheKeyOfAJobNamesTheRemedy() {
        withOrders(orders -> assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.job(new EventObject(new Order())))
                .withMessageContainingAll("Orders.job", "IGNORE_ARGUMENTS"));
    }

    @Test
    void textThatOnlyLooksLikeAnIdentityIsAKey() {
        withOrders(orders -> {
            for (String text :
                    List.of("anna.Berg@facade.de", "acme.Shop@74b7aa6", "INV@20270106", "java.lang.String@1234567")) {
                orders.plain(new Text(text));
                orders.joined(text);
            }
            orders.plain(ENTERED);
            orders.plain(new Comment(ENTERED));
            orders.besideAJoinedPart(ENTERED);
            orders.plain(URI.create("sftp://anna@deadbeef/orders"));
            orders.plain(new EventObject("north"));
            orders.joined(new OrderId());
        });
    }

    @Test
    void keyFromARequestInitializesNoClassAndLoadsOnlyThoseThatExist() {
        List<String> asked = new ArrayList<>();
        ClassLoader loader = new ClassLoader(getClass().getClassLoader()) {
            @Override
            public Class<?> loadClass(String name) throws ClassNotFoundException {
                asked.add(name);
                return super.loadClass(name);
            }
        };
        String existing = WithInitializer.class.getName();

        assertThat(KeyText.showsIdentity(new Text("shop.Missing@1b6d3586"), loader))
                .isFalse();
        assertThat(KeyText.showsIdentity(new Text(existing + "@1b6d3586"), loader))
                .isTrue();

        assertThat(asked).containsExactly(existing);
        assertThat(WAS_INITIALIZED).isFalse();
    }

    private static void withOrders(Consumer<Orders> test) {
        Applications.with(Orders.class).run(context -> test.accept(context.getBean(Orders.class)));
    }
}
