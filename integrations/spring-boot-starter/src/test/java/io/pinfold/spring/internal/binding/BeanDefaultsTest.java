package io.pinfold.spring.internal.binding;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Java 26 warns when reflection writes a final field, and a later release will deny it. */
class BeanDefaultsTest {
    static class Mail {
        static class Retry {
            final List<Integer> codes = new ArrayList<>();
            int attempts = 1;
        }

        final List<String> hosts = new ArrayList<>(List.of("constructed"));
        final Map<String, Integer> ports = new LinkedHashMap<>();
        final List<String> fixed = List.of("a", "b");
        final Duration timeout = Duration.ofSeconds(5);
        final Retry retry = new Retry();
        /** Returns what the constructor has put into the fields. */
        final Supplier<List<Object>> constructed = constant(List.of(hosts, ports, fixed, timeout, retry, retry.codes));

        private static <T> Supplier<T> constant(T value) {
            return () -> value;
        }
    }

    @Test
    void finalFieldsKeepTheirObjectsAndGetTheDefaultsOfTheBean() {
        Mail bean = new Mail();
        bean.hosts.set(0, "of the bean method");
        bean.ports.put("smtp", 25);
        bean.retry.attempts = 3;
        bean.retry.codes.add(421);
        BeanDefaults defaults = new BeanDefaults(bean);
        bean.hosts.add("bound");
        bean.retry.attempts = 9;

        Mail fresh = (Mail) defaults.newInstance();

        assertThat(List.of(fresh.hosts, fresh.ports, fresh.fixed, fresh.timeout, fresh.retry, fresh.retry.codes))
                .zipSatisfy(
                        fresh.constructed.get(), (now, first) -> assertThat(now).isSameAs(first));
        assertThat(fresh.hosts).containsExactly("of the bean method");
        assertThat(fresh.ports).containsExactly(Map.entry("smtp", 25));
        assertThat(fresh.retry.attempts).isEqualTo(3);
        assertThat(fresh.retry.codes).containsExactly(421);
    }

    static class WithParameters {
        final List<String> hosts = new ArrayList<>();
        final String region;

        WithParameters(String region) {
            this.region = region;
        }
    }

    static class WithAnotherConstructor {
        final String region;

        WithAnotherConstructor() {
            this("north");
        }

        WithAnotherConstructor(String region) {
            this.region = region;
        }
    }

    static class WithASharedList {
        static final List<String> SHARED = new ArrayList<>(List.of("default"));

        final List<String> hosts = SHARED;
    }

    /** This fails on a JDK that denies such writes. */
    @Test
    void finalFieldsAreStillWrittenIfTheConstructorCannotSupplyThem() {
        WithParameters bypassed = (WithParameters) new BeanDefaults(new WithParameters("south")).newInstance();
        WithAnotherConstructor other =
                (WithAnotherConstructor) new BeanDefaults(new WithAnotherConstructor("south")).newInstance();
        WithASharedList sharing = (WithASharedList) new BeanDefaults(new WithASharedList()).newInstance();

        assertThat(bypassed.region).isEqualTo("south");
        assertThat(bypassed.hosts).isEmpty();
        assertThat(other.region).isEqualTo("south");
        assertThat(sharing.hosts).containsExactly("default").isNotSameAs(WithASharedList.SHARED);
    }
}
